package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/spans"
	"anabranch.dev/internal/lib/wait"
)

// Run serves until ctx ends, then stops in order: it transfers its leaderships, stops the
// inputs, archives the rest, stops the groups and closes the node. It returns nil after an orderly stop,
// otherwise the fault that stopped the node. After [ErrStalled] nothing is closed.
func (n *Node) Run(ctx context.Context) error {
	var (
		readers, groups sync.WaitGroup
		mu              sync.Mutex // guards faults
		faults          []error
		stopped         = make(chan struct{}, len(n.replicas.Slots())+6) // room for every call of reportExit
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
	groups.Go(func() { n.disk.Run(groupCtx) })
	groups.Go(func() { n.environment.Run(groupCtx) })
	groups.Go(func() {
		if !n.formation.AwaitFormed(groupCtx) {
			return
		}
		if !n.replicasOpen {
			if err := n.openReplicas(); err != nil {
				reportExit(err)
				return
			}
			n.changes.NotifyAll()
		}
		groups.Go(func() { n.disk.MeasureReplicas(groupCtx) })
		groups.Go(func() { n.lanes.Run(groupCtx) })
		groups.Go(func() { n.prober.AnnounceChanges(groupCtx) })
		groups.Go(func() { n.balancer.AvoidBrokenLinks(groupCtx) })
		groups.Go(func() { n.merger.Run(groupCtx) })
		groups.Go(func() { n.pacer.Run(groupCtx) })
		groups.Go(func() { n.mover.Run(groupCtx) })
		groups.Go(func() { n.index.Run(groupCtx) })
		groups.Go(func() { n.relay.Run(groupCtx) })
		groups.Go(func() { n.summaries.Run(groupCtx) })
		groups.Go(func() { n.alarms.LogChanges(groupCtx) })
		groups.Go(func() { n.activity.Run(groupCtx) })
		groups.Go(func() { n.resources.Run(groupCtx) })
		for _, s := range n.replicas.Slots() {
			groups.Go(func() { reportExit(n.supervisor.RunSlot(groupCtx, s)) })
		}
		loops := []func(context.Context) error{n.prober.Run, n.linkProber.Run, n.runPeerChecks, n.reconciler.Run}
		for _, loop := range loops {
			groups.Go(func() {
				if err := n.disk.RetryWhileFull(groupCtx, loop); err != nil {
					reportExit(err)
				}
			})
		}
	})
	inputCtx, stopInputs := context.WithCancel(ctx)
	defer stopInputs()
	readers.Go(func() {
		if err := n.inputs.Run(inputCtx); err != nil {
			reportExit(err)
		}
	})
	readers.Go(func() { n.switcher.Run(inputCtx) })
	stopArchiver := n.startArchiver(groupCtx, reportExit)
	stopExporter := startExporter(ctx, n.cfg.Spans)
	end := make(chan error, 1)
	go func() {
		select {
		case <-ctx.Done():
			n.balancer.StepDownAll()
			n.prober.SayGoodbye()
		case <-stopped:
		}
		stopInputs()
		readers.Wait()
		stopArchiver()
		stopGroups()
		groups.Wait()
		stopExporter()
		end <- errors.Join(append(faults, n.transport.Close(), n.dir.Close())...)
	}()
	select {
	case err := <-end:
		return err
	case err := <-n.stalled:
		return fmt.Errorf("%w: %w", ErrStalled, err)
	}
}

// startArchiver archives once the node is a member. stop waits for the last uploads, which need the replicas.
func (n *Node) startArchiver(ctx context.Context, reportExit func(error)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		select {
		case <-ctx.Done():
		case <-n.gate.Opened():
		}
		if !n.gate.IsOpen() { // A member uploads its log even if it is stopped before this goroutine first runs.
			return
		}
		if err := n.archiver.Run(ctx, n); err != nil {
			reportExit(err)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// startExporter exports spans until stop is called, so that those of the groups' last deliveries are included.
func startExporter(ctx context.Context, exporter *spans.Exporter) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	if exporter != nil {
		running.Go(func() { exporter.Run(ctx) })
	}
	return func() {
		cancel()
		running.Wait()
	}
}

// runPeerChecks acts on what the other members report: addresses, clocks, digests and
// leaderships. It has its own goroutine, so that a slow check does not delay the probes. An
// error means that the data directory can't be written.
func (n *Node) runPeerChecks(ctx context.Context) error {
	var compared time.Time
	balanced := time.Now()
	for {
		if n.dir.IsAlone() {
			if !wait.Sleep(ctx, roster.ProbeEvery) {
				return nil
			}
			continue
		}
		if err := n.prober.RefreshAddresses(ctx); err != nil {
			return err
		}
		n.balancer.StepDownIfClockOff(ctx)
		if time.Since(compared) >= n.cfg.DigestEvery {
			n.digests.CompareAll(ctx)
			compared = time.Now()
		}
		if time.Since(balanced) >= n.cfg.BalanceEvery {
			n.balancer.SpreadLeaderships(ctx)
			balanced = time.Now()
		}
		if !wait.Sleep(ctx, roster.ProbeEvery) {
			return nil
		}
	}
}
