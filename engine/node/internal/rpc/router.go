package rpc

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Router takes a request to the leader of the group that has its shard, on this node or another.
//
// A request is retried only if it certainly had no effect, or is idempotent. Otherwise a lost
// answer is reported as [connectors.ErrUnknown]. At most Config.MaxRequests requests wait; more
// are refused with [connectors.ErrOverloaded].
type Router struct {
	cfg        *config.Config
	dir        *datadir.Directory
	changes    *wait.Notifier
	gate       *roster.Gate
	placements *replica.Placements
	replicas   *replica.Set
	peers      *roster.Peers
	transport  *Transport

	waiting   atomic.Int64 // requests that wait for a leader or for another node
	forwarded callCounter
}

// NewRouter returns a router without waiting requests.
func NewRouter(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, gate *roster.Gate,
	placements *replica.Placements, replicas *replica.Set, peers *roster.Peers, transport *Transport,
) *Router {
	return &Router{cfg: cfg, dir: dir, changes: changes, gate: gate, placements: placements, replicas: replicas,
		peers: peers, transport: transport}
}

const (
	// LeaderTimeout is how long a request waits for a leader.
	LeaderTimeout = 5 * time.Second
	// frozenRetryEvery is how often a request for a moving shard is retried without news of it.
	frozenRetryEvery = 500 * time.Millisecond
)

// RetryPolicy says whether a request may be sent again after its answer was lost.
type RetryPolicy int

const (
	// Idempotent is for a request that may be served twice.
	Idempotent RetryPolicy = iota
	// AtMostOnce is for one that may not. If its answer is lost, its outcome is unknown.
	AtMostOnce
)

// RouteToGroup has a group's leader answer q: by serve if this node leads, else by a call.
func RouteToGroup[Q state.Visitable, A any, P Visitable[A]](ctx context.Context, rt *Router, id int, method string, retry RetryPolicy, q Q, serve ServeFunc[Q, A]) (*A, error) {
	return RouteToShard[Q, A, P](ctx, rt, core.GroupShard(rt.cfg.Shards, id), method, retry, q, serve)
}

// RouteToShard is RouteToGroup for whichever group has a shard. It waits while the shard
// moves.
func RouteToShard[Q state.Visitable, A any, P Visitable[A]](ctx context.Context, rt *Router, s state.Shard, method string, retry RetryPolicy, q Q, serve ServeFunc[Q, A]) (*A, error) {
	if g := rt.replicas.Group(rt.placements.GroupOf(s)); g != nil && g.Leading() {
		if a, err := serve(ctx, q); !isMisrouted(err) {
			return a, err
		}
	}
	if !rt.gate.IsOpen() {
		return nil, roster.ErrNotFormed
	}
	if rt.waiting.Add(1) > int64(rt.cfg.MaxRequests) {
		rt.waiting.Add(-1)
		return nil, connectors.ErrOverloaded
	}
	defer rt.waiting.Add(-1)
	return RouteUnlimited[Q, A, P](ctx, rt, s, method, retry, q, serve)
}

// RouteUnlimited is RouteToShard without the limit on waiting requests.
func RouteUnlimited[Q state.Visitable, A any, P Visitable[A]](ctx context.Context, rt *Router, s state.Shard, method string, retry RetryPolicy, q Q, serve ServeFunc[Q, A]) (*A, error) {
	bounded, cancel := context.WithTimeout(ctx, LeaderTimeout)
	defer cancel()
	for {
		id := rt.placements.GroupOf(s)
		leader, err := rt.awaitLeader(bounded, id)
		if err != nil {
			return nil, err
		}
		var a *A
		if leader == rt.cfg.ID {
			a, err = serve(ctx, q)
		} else {
			a, err = forwardToLeader[A, P](ctx, rt, id, leader, method, retry, q)
			rt.forwarded.countCall(method, err)
		}
		if again := isMisrouted(err) || errors.Is(err, peer.ErrUnreachable) || retry == Idempotent && errors.Is(err, peer.ErrBroken); !again {
			return a, markUnknownOutcome(err, retry)
		}
		if !rt.AwaitRetry(bounded, s) {
			if !errors.Is(err, core.ErrElsewhere) {
				return nil, fmt.Errorf("%w; last tried %s: %w", rt.explainNoLeader(id), leader, err)
			}
			return nil, fmt.Errorf("%w: group %d: %w", connectors.ErrUnavailable, id, err)
		}
	}
}

// AwaitRetry waits until a request for a shard is worth retrying: for a moving shard, until
// the move ends, but at most frozenRetryEvery, because the local replica may not hear of that.
// It returns false if ctx ended.
func (rt *Router) AwaitRetry(ctx context.Context, s state.Shard) bool {
	if !rt.isFrozen(s) {
		return rt.changes.WaitBriefly(ctx)
	}
	t := time.NewTimer(frozenRetryEvery)
	defer t.Stop()
	for {
		change := rt.changes.NextChange()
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
func (rt *Router) isFrozen(s state.Shard) bool {
	g := rt.replicas.Group(rt.placements.GroupOf(s))
	return g != nil && g.Err() == nil && g.Frozen(s)
}

// isMisrouted reports whether a request reached the wrong node or group, and so had no effect.
func isMisrouted(err error) bool {
	return errors.Is(err, replica.ErrNotLeader) || errors.Is(err, core.ErrElsewhere)
}

// markUnknownOutcome wraps the final error of a request in [connectors.ErrUnknown] if the
// request may have taken effect.
func markUnknownOutcome(err error, retry RetryPolicy) error {
	var remote *remoteError
	switch {
	case err == nil || errors.As(err, &remote):
		return err
	case retry == AtMostOnce && errors.Is(err, peer.ErrBroken) && planted.Is("node: lost answer taken for nothing done"):
		return fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
	case retry == AtMostOnce && (errors.Is(err, peer.ErrBroken) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)) && !errors.Is(err, connectors.ErrUnknown):
		return fmt.Errorf("%w: %w", connectors.ErrUnknown, err)
	}
	return err
}

func (rt *Router) awaitLeader(ctx context.Context, id int) (node string, err error) {
	for {
		if node := rt.LeaderOf(id); node != "" {
			return node, nil
		}
		if !rt.changes.WaitBriefly(ctx) {
			return "", rt.explainNoLeader(id)
		}
	}
}

// AwaitFoundingLevel waits until this node has applied the feature level that the cluster was formed at.
// The caller counts among the waiting requests.
func (rt *Router) AwaitFoundingLevel(ctx context.Context) error {
	if !rt.gate.IsOpen() {
		return roster.ErrNotFormed
	}
	defer rt.waiting.Add(-1)
	if rt.waiting.Add(1) > int64(rt.cfg.MaxRequests) {
		return connectors.ErrOverloaded
	}
	ctx, cancel := context.WithTimeout(ctx, LeaderTimeout)
	defer cancel()
	for founding := rt.dir.Identity().Level; rt.replicas.HighestLevel() < founding; {
		if !rt.changes.WaitBriefly(ctx) {
			return fmt.Errorf("%w: this node has not applied feature level %d yet", connectors.ErrUnavailable, founding)
		}
	}
	return nil
}

// explainNoLeader names the group, and the members whose silence is the likely cause.
func (rt *Router) explainNoLeader(id int) error {
	err := fmt.Errorf("%w: group %d has no leader", connectors.ErrUnavailable, id)
	if rt.replicas.HasSuspended() {
		err = fmt.Errorf("%w, and the disk of node %s is full", err, rt.cfg.ID)
	}
	var silent []string
	for _, m := range rt.peers.ListFreshFirst() {
		if !rt.peers.ViewOf(m.ID).IsFresh() && rt.dir.Layout().Holds(m.ID, id) {
			silent = append(silent, m.ID)
		}
	}
	if len(silent) > 0 {
		return fmt.Errorf("%w: an election needs a majority of the nodes, and there is no response from %s",
			err, strings.Join(silent, ", "))
	}
	return err
}

// LeaderOf returns the node that leads a group, or "". Without a voting replica here it relies
// on what the peers report.
func (rt *Router) LeaderOf(id int) string {
	g := rt.replicas.Group(id)
	if g == nil || !g.IsVoter() {
		return rt.peers.ReportedLeader(id)
	}
	node := peer.NodeOf(g.Leader())
	if node == rt.cfg.ID && !g.Leading() && !g.Halted() {
		return "" // elected, but not serving yet
	}
	if node == "" && !rt.dir.Layout().Wants(rt.cfg.ID, id) {
		return rt.peers.ReportedLeader(id) // a replica need not hear of its own removal
	}
	return node
}

// WithShardLeader is [replica.Set.WithLeader] for the group of a shard. It does not call fn for a
// shard that is moving or has left, so that requests wait outside the log.
func (rt *Router) WithShardLeader(s state.Shard, fn func(g *group.Group) error) error {
	return rt.replicas.WithLeader(rt.placements.GroupOf(s), func(g *group.Group) error {
		if !g.Serves(s) {
			return fmt.Errorf("shard %d is moving or has moved: %w", s, core.ErrElsewhere)
		}
		return fn(g)
	})
}

// MisroutedError returns [core.ErrElsewhere] if a group refused a command because its shard is
// moving or has moved.
func MisroutedError(r connectors.Reply) error {
	if r.Outcome == core.OutcomeRefused && (r.Code == core.CodeOtherGroup || r.Code == core.CodeShardMoving) {
		return fmt.Errorf("%w: %s", core.ErrElsewhere, r.Code)
	}
	return nil
}

// ForEachForwarded calls fn with the number of requests that were passed to other nodes, by call and outcome.
func (rt *Router) ForEachForwarded(fn func(method, outcome string, calls int)) {
	rt.forwarded.forEach(fn)
}
