package rpc

import (
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// checkLeaderEvery is how often a forwarded request checks whether its leader was replaced. Most requests end before
// the first check, and so cost no goroutine.
const checkLeaderEvery = 100 * time.Millisecond

var errLeaderReplaced = errors.New("another node leads the group now")

// forwardToLeader calls the leader of a group. A dead host sends no reset, so the call is abandoned once that leader
// is replaced. The error then wraps [peer.ErrUnreachable] if the request was never sent, and otherwise [peer.ErrBroken].
func forwardToLeader[A any, P Visitable[A]](
	ctx context.Context, rt *Router, id int, leader, method string, retry RetryPolicy, q state.Visitable,
) (*A, error) {
	ctx, stop := watchCall(ctx, func() bool { return rt.isReplaced(id, leader, retry) })
	defer stop()
	a, err := CallNode[A, P](ctx, rt.transport, leader, method, q)
	return a, explainAbandonedCall(ctx, leader, method, err)
}

// isReplaced reports whether a request should stop waiting for a leader. A former leader that still runs knows the
// outcome of a request that can't be repeated, so such a request waits until that node fails a health check.
func (rt *Router) isReplaced(id int, leader string, retry RetryPolicy) bool {
	if current := rt.LeaderOf(id); current == "" || current == leader {
		return false
	}
	return retry == Idempotent || !rt.peers.ViewOf(leader).IsFresh()
}

// watchCall returns a context that is cancelled with errLeaderReplaced once isReplaced returns true. stop cancels the
// context too, and waits for a check that is running.
func watchCall(ctx context.Context, isReplaced func() bool) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	ended := make(chan struct{})
	timer := time.AfterFunc(checkLeaderEvery, func() {
		defer close(ended)
		for !isReplaced() {
			if !wait.Sleep(ctx, checkLeaderEvery) {
				return
			}
		}
		cancel(errLeaderReplaced)
	})
	return ctx, func() {
		cancel(nil)
		if !timer.Stop() {
			<-ended
		}
	}
}

// explainAbandonedCall replaces the cancellation error of a call that watchCall has ended.
func explainAbandonedCall(ctx context.Context, leader, method string, err error) error {
	if !errors.Is(err, context.Canceled) || context.Cause(ctx) != errLeaderReplaced {
		return err
	}
	outcome := peer.ErrBroken
	if errors.Is(err, peer.ErrNotConnected) {
		outcome = peer.ErrUnreachable
	}
	return fmt.Errorf("call %s of node %s: %w: %w", method, leader, outcome, errLeaderReplaced)
}
