package rpc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Suppliers says where a group is read when any voting replica will do. It has no state.
//
// While every node has every group, that is always this node, which may run beside older builds.
type Suppliers struct {
	cfg       *config.Config
	dir       *datadir.Directory
	changes   *wait.Notifier
	replicas  *replica.Set
	peers     *roster.Peers
	transport *Transport
	router    *Router
}

// NewSuppliers returns the suppliers of a node.
func NewSuppliers(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, replicas *replica.Set, peers *roster.Peers,
	transport *Transport, router *Router,
) *Suppliers {
	return &Suppliers{cfg: cfg, dir: dir, changes: changes, replicas: replicas, peers: peers, transport: transport,
		router: router}
}

// IsSpread reports whether some node lacks some group, or is about to.
func (sp *Suppliers) IsSpread() bool {
	if sp.replicas.HasSuspended() && sp.replicas.HighestLevel() >= feature.ReplicaLayout {
		return true // from that level on, every node answers for another
	}
	l := sp.dir.Layout()
	if l == nil {
		return false
	}
	members := sp.dir.Identity().Members
	return l.Move != nil || l.Factor > 0 && int(l.Factor) < len(members) ||
		slices.ContainsFunc(members, func(m datadir.Member) bool { return l.CountReplicas(m.ID) < len(l.Groups) })
}

// IsLocal reports whether a group is read on this node.
func (sp *Suppliers) IsLocal(id int) bool {
	g := sp.replicas.Group(id)
	return g != nil && g.Err() == nil && g.IsVoter() || !sp.IsSpread()
}

// RequireLocal returns the replica of a group that is read on this node.
func (sp *Suppliers) RequireLocal(id uint64) (*group.Group, error) {
	g, err := sp.replicas.RequireGroup(id, connectors.ErrUnavailable)
	if err == nil && !sp.IsLocal(int(id)) {
		return nil, fmt.Errorf("%w: group %d has no voting replica on node %s", connectors.ErrUnavailable, id, sp.cfg.ID)
	}
	return g, err
}

// ListNodes returns the nodes to ask for a group, in order: this one, the leader, and the others that answer probes.
func (sp *Suppliers) ListNodes(id int) (nodes []string) {
	if !sp.IsSpread() {
		return []string{sp.cfg.ID}
	}
	leader := sp.router.LeaderOf(id)
	for _, m := range sp.peers.ListFreshFirst() {
		v := sp.peers.ViewOf(m.ID)
		if r := v.ReplicaOf(id); m.ID == leader {
			nodes = slices.Insert(nodes, 0, m.ID)
		} else if v.IsFresh() && r != nil && r.Healthy && r.Votes {
			nodes = append(nodes, m.ID)
		}
	}
	if sp.IsLocal(id) {
		return slices.Insert(nodes, 0, sp.cfg.ID)
	}
	return nodes
}

// TryEach calls ask with a group's nodes until one can supply it. If none is known it waits, as a request for the
// leader does.
func (sp *Suppliers) TryEach(ctx context.Context, id int, ask func(node string) error) error {
	bounded, cancel := context.WithTimeout(ctx, LeaderTimeout)
	defer cancel()
	for {
		var last error
		for _, node := range sp.ListNodes(id) {
			last = ask(node)
			if !sp.MayTryAnother(last) || ctx.Err() != nil {
				return last
			}
		}
		if !sp.changes.WaitBriefly(bounded) {
			return sp.explainNoSupplier(id, last)
		}
	}
}

// MayTryAnother reports whether an error is that of one node, and there may be others.
func (sp *Suppliers) MayTryAnother(err error) bool {
	return (errors.Is(err, connectors.ErrUnavailable) || errors.Is(err, peer.ErrUnreachable) || errors.Is(err, peer.ErrBroken)) && sp.IsSpread()
}

// explainNoSupplier takes the error of the last node that was asked, if any was.
func (sp *Suppliers) explainNoSupplier(id int, last error) error {
	switch {
	case last == nil:
		return sp.router.explainNoLeader(id)
	case errors.Is(last, connectors.ErrUnavailable):
		return last
	}
	return fmt.Errorf("%w: group %d: %w", connectors.ErrUnavailable, id, last)
}

// CallSupplier has a node answer q: by serve if it is this one, else by a call.
func CallSupplier[Q state.Visitable, A any, P Visitable[A]](ctx context.Context, sp *Suppliers, node, method string, q Q, serve ServeFunc[Q, A]) (*A, error) {
	if node == sp.cfg.ID {
		return serve(ctx, q)
	}
	return CallWhileFresh[A, P](ctx, sp, node, method, q)
}

// CallWhileFresh is CallNode that gives up a node which hangs. A call may rightly take long, so the probes decide that.
func CallWhileFresh[A any, P Visitable[A]](ctx context.Context, sp *Suppliers, node, method string, q state.Visitable) (*A, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watchdog sync.WaitGroup
	defer watchdog.Wait()
	defer cancel(nil)
	watchdog.Go(func() {
		for wait.Sleep(ctx, roster.ProbeEvery) {
			if !sp.peers.ViewOf(node).IsFresh() {
				cancel(fmt.Errorf("call %s of node %s: %w: the node does not respond to health checks",
					method, node, peer.ErrBroken))
			}
		}
	})
	a, err := CallNode[A, P](ctx, sp.transport, node, method, q)
	if cause := context.Cause(ctx); err != nil && errors.Is(cause, peer.ErrBroken) {
		return nil, cause
	}
	return a, err
}

// ChooseNode returns the first of [Suppliers.ListNodes], or "" if none is known.
func (sp *Suppliers) ChooseNode(id int) string { return append(sp.ListNodes(id), "")[0] }
