package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
)

// Membership decides changes of the member list; the [Reconciler] carries them out.
//
// The list is a row of the first group, and each change is a compare-and-swap on its version,
// so all changes have one order. Every change is idempotent. Each node works from its copy in
// node.json, which may lag; a decision that needs the latest list asks the first group's leader.
type Membership struct {
	cfg       *config.Config
	dir       *datadir.Directory
	replicas  *replica.Set
	peers     *roster.Peers
	transport *rpc.Transport
	router    *rpc.Router
	prober    *Prober
}

// NewMembership returns the membership of a node.
func NewMembership(
	cfg *config.Config, dir *datadir.Directory, replicas *replica.Set, peers *roster.Peers, transport *rpc.Transport,
	router *rpc.Router, prober *Prober,
) *Membership {
	return &Membership{cfg: cfg, dir: dir, replicas: replicas, peers: peers, transport: transport, router: router,
		prober: prober}
}

// maxChangeTries bounds the attempts at a change that keeps losing to concurrent ones.
const maxChangeTries = 10

// AddNode makes the empty node at a peer address a joining member.
func (ms *Membership) AddNode(ctx context.Context, node, peer string) (connectors.Membership, error) {
	return ms.requestChange(ctx, &membersRequest{Action: actionAdd, Node: node, Peer: peer})
}

// DrainNode keeps a member from leading or, with undo, lets it lead again.
func (ms *Membership) DrainNode(ctx context.Context, node string, undo bool) (connectors.Membership, error) {
	q := &membersRequest{Action: actionDrain, Node: node}
	if undo {
		q.Action = actionUndo
	}
	return ms.requestChange(ctx, q)
}

// RemoveNode begins the removal of a drained or joining member or, with force, of one that does not answer.
func (ms *Membership) RemoveNode(ctx context.Context, node string, force bool) (connectors.Membership, error) {
	return ms.requestChange(ctx, &membersRequest{Action: actionRemove, Node: node, Force: force})
}

// requestChange has the first group's leader change the list.
func (ms *Membership) requestChange(ctx context.Context, q *membersRequest) (connectors.Membership, error) {
	a, err := rpc.RouteToGroup(ctx, ms.router, 0, callMembers, rpc.AtMostOnce, q, ms.serveChange)
	if err != nil {
		return connectors.Membership{}, err
	}
	m := connectors.Membership{Node: q.Node, State: "removed", Members: len(a.Members.List), Version: a.Members.Version}
	if i := memberIndex(&a.Members, q.Node); i >= 0 {
		m.State = datadir.DisplayState(a.Members.List[i].State)
	}
	return m, ms.peers.AdoptMembers(&a.Members)
}

// refreshList fetches the list from the first group's leader.
func (ms *Membership) refreshList(ctx context.Context) error {
	q := &membersRequest{}
	a, err := rpc.RouteToGroup(ctx, ms.router, 0, callMembers, rpc.Idempotent, q, ms.serveChange)
	if err != nil {
		return err
	}
	return ms.peers.AdoptMembers(&a.Members)
}

// ConfirmWanted reports whether a node belongs in a group, before its replica is added or removed.
// For an unknown node, and under a layout, an outdated list could undo a move, so it is refreshed first.
func (ms *Membership) ConfirmWanted(ctx context.Context, node string, group int) (bool, error) {
	if id := ms.dir.Identity(); id.FindMember(node) == nil || id.Layout != nil {
		if err := ms.refreshList(ctx); err != nil {
			return false, fmt.Errorf("check whether node %s belongs in group %d: %w", node, group, err)
		}
	}
	return ms.dir.WantsReplica(node, group), nil
}

// serveChange changes the list on the first group's leader and returns the result.
func (ms *Membership) serveChange(ctx context.Context, q *membersRequest) (*membersAnswer, error) {
	for range maxChangeTries {
		now, err := ms.readLatestList(ctx)
		if err != nil {
			return nil, err
		}
		next := now.Clone()
		if err := ms.applyAction(ctx, next, q); errors.Is(err, errUnchanged) {
			return &membersAnswer{Members: *now}, ms.peers.AdoptMembers(now)
		} else if err != nil {
			return nil, err
		}
		next.Version++
		taken, err := ms.proposeList(ctx, next)
		if err != nil {
			return nil, err
		}
		if taken {
			return &membersAnswer{Members: *next}, ms.peers.AdoptMembers(next)
		}
	}
	return nil, fmt.Errorf("%w: other membership changes keep conflicting with this change", connectors.ErrUnavailable)
}

// readLatestList reads the list linearizably. Before the first change there is no row, and the
// founding list holds.
func (ms *Membership) readLatestList(ctx context.Context) (list *core.Members, err error) {
	err = ms.replicas.WithLeader(0, func(g *group.Group) error {
		if err := g.AwaitConsistency(ctx, connectors.Linearizable); err != nil {
			return err
		}
		list, err = g.Nodes()
		return err
	})
	if id := ms.dir.Identity(); err == nil && (list == nil || list.ClusterID != id.ClusterID) {
		list = id.MemberList()
		if list.Version > 0 {
			err = fmt.Errorf("this node's data directory has version %d of the member list, "+
				"but the state of group 0 has no member list", list.Version)
		}
	}
	return list, err
}

// proposeList commits a list. It returns false if another change came first.
func (ms *Membership) proposeList(ctx context.Context, next *core.Members) (taken bool, err error) {
	err = ms.replicas.WithLeader(0, func(g *group.Group) error {
		r, err := g.SubmitControl(ctx, core.Control{Kind: core.ControlMembers, Members: next})
		if err == nil && r.Outcome != core.OutcomeApplied && r.Code != core.CodeMembersChanged {
			err = fmt.Errorf("the membership change was rejected: %s", r.Code)
		}
		taken = r.Outcome == core.OutcomeApplied
		return err
	})
	return taken, err
}

// isHealthyVoter reports whether a member answers and votes in every group that it has fully received.
func (ms *Membership) isHealthyVoter(node string) bool {
	if node != ms.cfg.ID && !ms.peers.ViewOf(node).IsPresent() {
		return false
	}
	l := ms.dir.Layout()
	for id := range ms.cfg.Groups {
		if l.Wants(node, id) && !l.IsArriving(node, id) && !ms.votesIn(node, id) {
			return false
		}
	}
	return true
}

// votesIn reports whether a member answers and has a healthy voting replica of a group.
func (ms *Membership) votesIn(node string, id int) bool {
	if node == ms.cfg.ID {
		g := ms.replicas.Group(id)
		return g != nil && g.Err() == nil && g.IsVoter()
	}
	v := ms.peers.ViewOf(node)
	r := v.ReplicaOf(id)
	return v.IsFresh() && r != nil && r.Healthy && r.Votes
}

func memberIndex(m *core.Members, node string) int {
	return slices.IndexFunc(m.List, func(one core.Member) bool { return one.ID == node })
}

// membersRequest asks for a change of the member list or, without an action, for the list.
type membersRequest struct {
	Action string `v:"action"`
	Node   string `v:"node"`
	Peer   string `v:"peer"`
	Force  bool   `v:"force"`
}

type membersAnswer struct {
	Members core.Members `v:"members"`
}
