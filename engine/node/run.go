package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Run serves until ctx ends, then stops in order: it transfers its leaderships, stops the
// inputs, stops the groups and closes the node. It returns nil after an orderly stop,
// otherwise the fault that stopped the node. After [ErrStalled] nothing is closed.
func (n *Node) Run(ctx context.Context) error {
	var (
		readers, groups sync.WaitGroup
		mu              sync.Mutex // guards faults
		faults          []error
		stopped         = make(chan struct{}, len(n.replicas.slots)+4) // room for every call of reportExit
	)
	reportExit := func(err error) {
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			faults = append(faults, err)
		}
		stopped <- struct{}{}
	}
	groupCtx, stopGroups := context.WithCancel(context.WithoutCancel(ctx))
	defer stopGroups()
	groups.Go(func() {
		if !n.formation.awaitFormed(groupCtx) {
			return
		}
		if !n.replicasOpen {
			if err := n.openReplicas(); err != nil {
				reportExit(err)
				return
			}
			n.changes.notifyAll()
		}
		groups.Go(func() { n.lanes.run(groupCtx) })
		groups.Go(func() { n.prober.announceChanges(groupCtx) })
		groups.Go(func() { n.merger.run(groupCtx) })
		groups.Go(func() { n.pacer.run(groupCtx) })
		groups.Go(func() { n.mover.run(groupCtx) })
		groups.Go(func() { n.index.Run(groupCtx) })
		groups.Go(func() { n.relay.run(groupCtx) })
		groups.Go(func() { n.summaries.run(groupCtx) })
		groups.Go(func() { n.alarms.logChanges(groupCtx) })
		groups.Go(func() { n.activity.run(groupCtx) })
		for _, s := range n.replicas.slots {
			groups.Go(func() { reportExit(n.supervisor.runSlot(groupCtx, s)) })
		}
		for _, loop := range []func(context.Context) error{n.prober.run, n.runPeerChecks, n.reconciler.run} {
			groups.Go(func() {
				if err := loop(groupCtx); err != nil {
					reportExit(err)
				}
			})
		}
	})
	inputCtx, stopInputs := context.WithCancel(ctx)
	defer stopInputs()
	readers.Go(func() {
		if err := n.inputs.run(inputCtx); err != nil {
			reportExit(err)
		}
	})
	end := make(chan error, 1)
	go func() {
		select {
		case <-ctx.Done():
			n.balancer.stepDownAll()
			n.prober.sayGoodbye()
		case <-stopped:
		}
		stopInputs()
		readers.Wait()
		stopGroups()
		groups.Wait()
		end <- errors.Join(append(faults, n.transport.close(), n.dir.close())...)
	}()
	select {
	case err := <-end:
		return err
	case err := <-n.stalled:
		return fmt.Errorf("%w: %w", ErrStalled, err)
	}
}

// runPeerChecks acts on what the other members report: addresses, clocks, digests and
// leaderships. It has its own goroutine, so that a slow check does not delay the probes. An
// error means that the data directory can't be written.
func (n *Node) runPeerChecks(ctx context.Context) error {
	var compared time.Time
	balanced := time.Now()
	for {
		if n.dir.isAlone() {
			if !sleep(ctx, probeEvery) {
				return nil
			}
			continue
		}
		if err := n.prober.refreshAddresses(ctx); err != nil {
			return err
		}
		n.balancer.stepDownIfClockOff(ctx)
		if time.Since(compared) >= n.cfg.digestEvery {
			n.digests.compareAll(ctx)
			compared = time.Now()
		}
		if time.Since(balanced) >= n.cfg.balanceEvery {
			n.balancer.spreadLeaderships(ctx)
			balanced = time.Now()
		}
		if !sleep(ctx, probeEvery) {
			return nil
		}
	}
}
