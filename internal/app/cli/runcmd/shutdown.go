package runcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sync/errgroup"
)

// runUntilStopped runs the nodes and their clients for dev and serve, until ctx ends or
// one of them fails. It stops the clients first, then the nodes, and waits for all.
// stopping is called if ctx has ended.
func runUntilStopped(ctx context.Context, nodes task, clients []task, stopping func()) error {
	outer, stopOuter := context.WithCancel(ctx)
	defer stopOuter()
	inner, stopInner := context.WithCancel(context.WithoutCancel(ctx))
	defer stopInner()

	var nodeGroup errgroup.Group
	nodeGroup.Go(func() error {
		defer stopOuter() // the clients stop when the nodes do
		return nodes(inner)
	})
	clientGroup, clientCtx := errgroup.WithContext(outer)
	for _, c := range clients {
		clientGroup.Go(func() error { return c(clientCtx) })
	}
	<-clientCtx.Done()
	if ctx.Err() != nil {
		stopping()
	}
	err := clientGroup.Wait()
	stopInner()
	return errors.Join(err, nodeGroup.Wait())
}

// task is a long-running part of a process. It returns soon after ctx ends, or when it
// fails.
type task func(ctx context.Context) error

// closers are cleanup functions, called in reverse order.
type closers []func() error

func (c *closers) deferClose(fn func() error) { *c = append(*c, fn) }

func (c *closers) close() error {
	var faults []error
	for _, fn := range slices.Backward(*c) {
		faults = append(faults, fn())
	}
	*c = nil
	return errors.Join(faults...)
}

// closeListener closes a listener that may already be closed.
func closeListener(l net.Listener) error {
	if err := l.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

// summariseDiskFull replaces the many errors that a full disk causes with one.
func summariseDiskFull(dir string, err error) error {
	if err == nil || dir == "" || !strings.Contains(err.Error(), syscall.ENOSPC.Error()) {
		return err
	}
	return fmt.Errorf("data directory %s: %w; free some disk space and restart; no committed decision is lost",
		dir, syscall.ENOSPC)
}
