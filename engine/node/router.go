package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/state"
)

// router takes a request to the leader of the group that has its shard, on this node or another.
//
// A request is retried only if it certainly had no effect, or is idempotent. Otherwise a lost
// answer is reported as [connectors.ErrUnknown]. At most Config.MaxRequests requests wait; more
// are refused with [connectors.ErrOverloaded].
type router struct {
	cfg        *Config
	dir        *directory
	changes    *notifier
	gate       *gate
	placements *placements
	replicas   *replicas
	peers      *peers
	transport  *transport

	waiting   atomic.Int64 // requests that wait for a leader or for another node
	forwarded callCounter
}

const (
	// leaderTimeout is how long a request waits for a leader.
	leaderTimeout = 5 * time.Second
	// frozenRetryEvery is how often a request for a moving shard is retried without news of it.
	frozenRetryEvery = 500 * time.Millisecond
)

// retryPolicy says whether a request may be sent again after its answer was lost.
type retryPolicy int

const (
	idempotent retryPolicy = iota
	atMostOnce
)

// routeToGroup has a group's leader answer q: by serve if this node leads, else by a call.
func routeToGroup[Q state.Visitable, A any, P visitable[A]](ctx context.Context, rt *router, id int, method string, retry retryPolicy, q Q, serve serveFunc[Q, A]) (*A, error) {
	return routeToShard[Q, A, P](ctx, rt, core.GroupShard(rt.cfg.Shards, id), method, retry, q, serve)
}

// routeToShard is routeToGroup for whichever group has a shard. It waits while the shard
// moves.
func routeToShard[Q state.Visitable, A any, P visitable[A]](ctx context.Context, rt *router, s state.Shard, method string, retry retryPolicy, q Q, serve serveFunc[Q, A]) (*A, error) {
	if g := rt.replicas.group(rt.placements.groupOf(s)); g != nil && g.Leading() {
		if a, err := serve(ctx, q); !isMisrouted(err) {
			return a, err
		}
	}
	if !rt.gate.isOpen() {
		return nil, errNotFormed
	}
	if rt.waiting.Add(1) > int64(rt.cfg.MaxRequests) {
		rt.waiting.Add(-1)
		return nil, connectors.ErrOverloaded
	}
	defer rt.waiting.Add(-1)
	return routeUnlimited[Q, A, P](ctx, rt, s, method, retry, q, serve)
}

// routeUnlimited is routeToShard without the limit on waiting requests.
func routeUnlimited[Q state.Visitable, A any, P visitable[A]](ctx context.Context, rt *router, s state.Shard, method string, retry retryPolicy, q Q, serve serveFunc[Q, A]) (*A, error) {
	bounded, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	for {
		id := rt.placements.groupOf(s)
		leader, err := rt.awaitLeader(bounded, id)
		if err != nil {
			return nil, err
		}
		var a *A
		if leader == rt.cfg.ID {
			a, err = serve(ctx, q)
		} else {
			a, err = callNode[A, P](ctx, rt.transport, leader, method, q)
			rt.forwarded.countCall(method, err)
		}
		if again := isMisrouted(err) || errors.Is(err, peer.ErrUnreachable) || retry == idempotent && errors.Is(err, peer.ErrBroken); !again {
			return a, markUnknownOutcome(err, retry)
		}
		if !rt.awaitRetry(bounded, s) {
			if !errors.Is(err, core.ErrElsewhere) {
				return nil, fmt.Errorf("%w; last tried %s: %w", rt.explainNoLeader(id), leader, err)
			}
			return nil, fmt.Errorf("%w: group %d: %w", connectors.ErrUnavailable, id, err)
		}
	}
}

// awaitRetry waits until a request for a shard is worth retrying: for a moving shard, until
// the move ends, but at most frozenRetryEvery, because the local replica may not hear of that.
// It returns false if ctx ended.
func (rt *router) awaitRetry(ctx context.Context, s state.Shard) bool {
	if !rt.isFrozen(s) {
		return rt.changes.waitBriefly(ctx)
	}
	t := time.NewTimer(frozenRetryEvery)
	defer t.Stop()
	for {
		change := rt.changes.nextChange()
		if !rt.isFrozen(s) {
			return ctx.Err() == nil
		}
		select {
		case <-ctx.Done():
			return false
		case <-t.C:
			return true
		case <-change:
		}
	}
}

// isFrozen reports whether the local replica knows a shard to be moving.
func (rt *router) isFrozen(s state.Shard) bool {
	g := rt.replicas.group(rt.placements.groupOf(s))
	return g != nil && g.Err() == nil && g.Frozen(s)
}

// isMisrouted reports whether a request reached the wrong node or group, and so had no effect.
func isMisrouted(err error) bool {
	return errors.Is(err, errNotLeader) || errors.Is(err, core.ErrElsewhere)
}

// markUnknownOutcome wraps the final error of a request in [connectors.ErrUnknown] if the
// request may have taken effect.
func markUnknownOutcome(err error, retry retryPolicy) error {
	var remote *remoteError
	switch {
	case err == nil || errors.As(err, &remote):
		return err
	case retry == atMostOnce && errors.Is(err, peer.ErrBroken) && planted.Is("node: lost answer taken for nothing done"):
		return fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
	case retry == atMostOnce && (errors.Is(err, peer.ErrBroken) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)) && !errors.Is(err, connectors.ErrUnknown):
		return fmt.Errorf("%w: %w", connectors.ErrUnknown, err)
	}
	return err
}

func (rt *router) awaitLeader(ctx context.Context, id int) (node string, err error) {
	for {
		if node := rt.leaderOf(id); node != "" {
			return node, nil
		}
		if !rt.changes.waitBriefly(ctx) {
			return "", rt.explainNoLeader(id)
		}
	}
}

// explainNoLeader names the group, and the members whose silence is the likely cause.
func (rt *router) explainNoLeader(id int) error {
	err := fmt.Errorf("%w: group %d has no leader", connectors.ErrUnavailable, id)
	var silent []string
	for _, m := range rt.peers.listFreshFirst() {
		if !rt.peers.viewOf(m.ID).isFresh() && rt.dir.layout().Holds(m.ID, id) {
			silent = append(silent, m.ID)
		}
	}
	if len(silent) > 0 {
		return fmt.Errorf("%w: it takes a majority of the nodes, and there is no answer from %s", err, strings.Join(silent, ", "))
	}
	return err
}

// leaderOf returns the node that leads a group, or "". Without a voting replica here it relies
// on what the peers report.
func (rt *router) leaderOf(id int) string {
	g := rt.replicas.group(id)
	if g == nil || !g.IsVoter() {
		return rt.peers.reportedLeader(id)
	}
	node := peer.NodeOf(g.Leader())
	if node == rt.cfg.ID && !g.Leading() && !g.Halted() {
		return "" // elected, but not serving yet
	}
	if node == "" && !rt.dir.layout().Wants(rt.cfg.ID, id) {
		return rt.peers.reportedLeader(id) // a replica need not hear of its own removal
	}
	return node
}

// withShardLeader is [replicas.withLeader] for the group of a shard. It does not call fn for a
// shard that is moving or has left, so that requests wait outside the log.
func (rt *router) withShardLeader(s state.Shard, fn func(g *group.Group) error) error {
	return rt.replicas.withLeader(rt.placements.groupOf(s), func(g *group.Group) error {
		if !g.Serves(s) {
			return fmt.Errorf("shard %d is on the move, or has moved: %w", s, core.ErrElsewhere)
		}
		return fn(g)
	})
}

// misroutedError returns [core.ErrElsewhere] if a group refused a command because its shard is
// moving or has moved.
func misroutedError(r connectors.Reply) error {
	if r.Outcome == core.OutcomeRefused && (r.Code == core.CodeOtherGroup || r.Code == core.CodeShardMoving) {
		return fmt.Errorf("%w: %s", core.ErrElsewhere, r.Code)
	}
	return nil
}

// callCounter counts forwarded requests by call name and outcome.
type callCounter struct {
	mu    sync.Mutex // guards calls
	calls map[[2]string]int
}

func (c *callCounter) countCall(method string, err error) {
	outcome := "ok"
	switch {
	case errors.Is(err, errNotLeader):
		outcome = "not_leader"
	case errors.Is(err, peer.ErrUnreachable):
		outcome = "unreachable"
	case errors.Is(err, peer.ErrBroken):
		outcome = "broken"
	case err != nil:
		outcome = "error"
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls == nil {
		c.calls = map[[2]string]int{}
	}
	c.calls[[2]string{method, outcome}]++
}

func (c *callCounter) forEach(fn func(method, outcome string, calls int)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for k, calls := range c.calls {
		fn(k[0], k[1], calls)
	}
}
