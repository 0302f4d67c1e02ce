package node

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
)

// membership decides changes of the member list; the [reconciler] carries them out.
//
// The list is a row of the first group, and each change is a compare-and-swap on its version,
// so all changes have one order. Every change is idempotent. Each node works from its copy in
// node.json, which may lag; a decision that needs the latest list asks the first group's leader.
type membership struct {
	cfg       *Config
	dir       *directory
	replicas  *replicas
	peers     *peers
	transport *transport
	router    *router
	prober    *prober
}

// ErrRemoved means that the node is no longer a member of the cluster.
var ErrRemoved = errors.New("node was removed from the cluster")

// maxChangeTries bounds the attempts at a change that keeps losing to concurrent ones.
const maxChangeTries = 10

// requestChange has the first group's leader change the list.
func (ms *membership) requestChange(ctx context.Context, q *membersRequest) (connectors.Membership, error) {
	a, err := routeToGroup(ctx, ms.router, 0, callMembers, atMostOnce, q, ms.serveChange)
	if err != nil {
		return connectors.Membership{}, err
	}
	m := connectors.Membership{Node: q.Node, State: "removed", Members: len(a.Members.List), Version: a.Members.Version}
	if i := memberIndex(&a.Members, q.Node); i >= 0 {
		m.State = displayState(a.Members.List[i].State)
	}
	return m, ms.peers.adoptMembers(&a.Members)
}

// refreshList fetches the list from the first group's leader.
func (ms *membership) refreshList(ctx context.Context) error {
	q := &membersRequest{}
	a, err := routeToGroup(ctx, ms.router, 0, callMembers, idempotent, q, ms.serveChange)
	if err != nil {
		return err
	}
	return ms.peers.adoptMembers(&a.Members)
}

// confirmWanted reports whether a node belongs in a group, before its replica is added or removed.
// For an unknown node, and under a layout, an outdated list could undo a move, so it is refreshed first.
func (ms *membership) confirmWanted(ctx context.Context, node string, group int) (bool, error) {
	if id := ms.dir.identity(); id.findMember(node) == nil || id.Layout != nil {
		if err := ms.refreshList(ctx); err != nil {
			return false, fmt.Errorf("whether node %s belongs in group %d: %w", node, group, err)
		}
	}
	return ms.dir.wantsReplica(node, group), nil
}

// serveChange changes the list on the first group's leader and returns the result.
func (ms *membership) serveChange(ctx context.Context, q *membersRequest) (*membersAnswer, error) {
	for range maxChangeTries {
		now, err := ms.readLatestList(ctx)
		if err != nil {
			return nil, err
		}
		next := now.Clone()
		if err := ms.applyAction(ctx, next, q); errors.Is(err, errUnchanged) {
			return &membersAnswer{Members: *now}, ms.peers.adoptMembers(now)
		} else if err != nil {
			return nil, err
		}
		next.Version++
		taken, err := ms.proposeList(ctx, next)
		if err != nil {
			return nil, err
		}
		if taken {
			return &membersAnswer{Members: *next}, ms.peers.adoptMembers(next)
		}
	}
	return nil, fmt.Errorf("%w: the members change all the time", connectors.ErrUnavailable)
}

// readLatestList reads the list linearizably. Before the first change there is no row, and the
// founding list holds.
func (ms *membership) readLatestList(ctx context.Context) (list *core.Members, err error) {
	err = ms.replicas.withLeader(0, func(g *group.Group) error {
		if err := g.AwaitConsistency(ctx, connectors.Linearizable); err != nil {
			return err
		}
		list, err = g.Nodes()
		return err
	})
	if id := ms.dir.identity(); err == nil && (list == nil || list.ClusterID != id.ClusterID) {
		if list = id.memberList(); list.Version > 0 {
			err = fmt.Errorf("members are at change %d, the first group knows of none", list.Version)
		}
	}
	return list, err
}

// proposeList commits a list. It returns false if another change came first.
func (ms *membership) proposeList(ctx context.Context, next *core.Members) (taken bool, err error) {
	err = ms.replicas.withLeader(0, func(g *group.Group) error {
		r, err := g.SubmitControl(ctx, core.Control{Kind: core.ControlMembers, Members: next})
		if err == nil && r.Outcome != core.OutcomeApplied && r.Code != core.CodeMembersChanged {
			err = fmt.Errorf("change of members refused: %s", r.Code)
		}
		taken = r.Outcome == core.OutcomeApplied
		return err
	})
	return taken, err
}

// isHealthyVoter reports whether a member answers and votes in every group that it has fully received.
func (ms *membership) isHealthyVoter(node string) bool {
	if v := ms.peers.viewOf(node); node != ms.cfg.ID && (!v.isFresh() || v.hello.Stage != string(stageFormed)) {
		return false
	}
	l := ms.dir.layout()
	for id := range ms.cfg.Groups {
		if l.Wants(node, id) && !l.IsArriving(node, id) && !ms.votesIn(node, id) {
			return false
		}
	}
	return true
}

// votesIn reports whether a member answers and has a healthy voting replica of a group.
func (ms *membership) votesIn(node string, id int) bool {
	if node == ms.cfg.ID {
		g := ms.replicas.group(id)
		return g != nil && g.Err() == nil && g.IsVoter()
	}
	v := ms.peers.viewOf(node)
	r := v.replicaOf(id)
	return v.isFresh() && r != nil && r.Healthy && r.Votes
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
