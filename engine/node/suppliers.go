package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/peer"
	"anabranch.dev/state"
)

// suppliers says where a group is read when any voting replica will do. It has no state.
//
// While every node has every group, that is always this node, which may run beside older builds.
type suppliers struct {
	cfg      *Config
	dir      *directory
	changes  *notifier
	replicas *replicas
	peers    *peers
	router   *router
}

// isSpread reports whether some node lacks some group, or is about to.
func (sp *suppliers) isSpread() bool {
	l := sp.dir.layout()
	if l == nil {
		return false
	}
	members := sp.dir.identity().Members
	return l.Move != nil || l.Factor > 0 && int(l.Factor) < len(members) ||
		slices.ContainsFunc(members, func(m member) bool { return l.CountReplicas(m.ID) < len(l.Groups) })
}

// isLocal reports whether a group is read on this node.
func (sp *suppliers) isLocal(id int) bool {
	g := sp.replicas.group(id)
	return g != nil && g.Err() == nil && g.IsVoter() || !sp.isSpread()
}

// requireLocal returns the replica of a group that is read on this node.
func (sp *suppliers) requireLocal(id uint64) (*group.Group, error) {
	g, err := sp.replicas.requireGroup(id, connectors.ErrUnavailable)
	if err == nil && !sp.isLocal(int(id)) {
		return nil, fmt.Errorf("%w: group %d has no voting replica on node %s", connectors.ErrUnavailable, id, sp.cfg.ID)
	}
	return g, err
}

// listNodes returns the nodes to ask for a group, in order: this one, the leader, and the others that answer probes.
func (sp *suppliers) listNodes(id int) (nodes []string) {
	if !sp.isSpread() {
		return []string{sp.cfg.ID}
	}
	leader := sp.router.leaderOf(id)
	for _, m := range sp.peers.listFreshFirst() {
		v := sp.peers.viewOf(m.ID)
		if r := v.replicaOf(id); m.ID == leader {
			nodes = slices.Insert(nodes, 0, m.ID)
		} else if v.isFresh() && r != nil && r.Healthy && r.Votes {
			nodes = append(nodes, m.ID)
		}
	}
	if sp.isLocal(id) {
		return slices.Insert(nodes, 0, sp.cfg.ID)
	}
	return nodes
}

// tryEach calls ask with a group's nodes until one can supply it. If none is known it waits, as a request for the
// leader does.
func (sp *suppliers) tryEach(ctx context.Context, id int, ask func(node string) error) error {
	bounded, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	for {
		var last error
		for _, node := range sp.listNodes(id) {
			if last = ask(node); !sp.mayTryAnother(last) || ctx.Err() != nil {
				return last
			}
		}
		if !sp.changes.waitBriefly(bounded) {
			return sp.explainNoSupplier(id, last)
		}
	}
}

// mayTryAnother reports whether an error is that of one node, and there may be others.
func (sp *suppliers) mayTryAnother(err error) bool {
	return (errors.Is(err, connectors.ErrUnavailable) || errors.Is(err, peer.ErrUnreachable) || errors.Is(err, peer.ErrBroken)) && sp.isSpread()
}

// explainNoSupplier takes the error of the last node that was asked, if any was.
func (sp *suppliers) explainNoSupplier(id int, last error) error {
	switch {
	case last == nil:
		return sp.router.explainNoLeader(id)
	case errors.Is(last, connectors.ErrUnavailable):
		return last
	}
	return fmt.Errorf("%w: group %d: %w", connectors.ErrUnavailable, id, last)
}

// callSupplier has a node answer q: by serve if it is this one, else by a call.
func callSupplier[Q state.Visitable, A any, P visitable[A]](ctx context.Context, sp *suppliers, node, method string, q Q, serve serveFunc[Q, A]) (*A, error) {
	if node == sp.cfg.ID {
		return serve(ctx, q)
	}
	return callWhileFresh[A, P](ctx, sp, node, method, q)
}

// callWhileFresh is callNode that gives up a node which hangs. A call may rightly take long, so the probes decide that.
func callWhileFresh[A any, P visitable[A]](ctx context.Context, sp *suppliers, node, method string, q state.Visitable) (*A, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watchdog sync.WaitGroup
	defer watchdog.Wait()
	defer cancel(nil)
	watchdog.Go(func() {
		for sleep(ctx, probeEvery) {
			if !sp.peers.viewOf(node).isFresh() {
				cancel(fmt.Errorf("call %s of node %s: %w: it answers no probe", method, node, peer.ErrBroken))
			}
		}
	})
	a, err := callNode[A, P](ctx, sp.router.transport, node, method, q)
	if cause := context.Cause(ctx); err != nil && errors.Is(cause, peer.ErrBroken) {
		return nil, cause
	}
	return a, err
}

// chooseNode returns the first of [suppliers.listNodes], or "" if none is known.
func (sp *suppliers) chooseNode(id int) string { return append(sp.listNodes(id), "")[0] }
