package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/feature"
)

// LayoutController makes the replicas follow the nodes. On the first group's leader it writes the next version of
// the [layout.Layout] into the member list. Each node's supervisor and each group's leader then do their part.
//
// It stores nothing else, so a new leader continues where the last one stopped.
type LayoutController struct {
	cfg        *config.Config
	dir        *datadir.Directory
	replicas   *replica.Set
	peers      *roster.Peers
	router     *rpc.Router
	membership *Membership
	copies     copyWatch
}

// NewLayoutController returns a controller whose steps the [Reconciler] takes.
func NewLayoutController(
	cfg *config.Config, dir *datadir.Directory, replicas *replica.Set, peers *roster.Peers, router *rpc.Router,
	membership *Membership,
) *LayoutController {
	return &LayoutController{cfg: cfg, dir: dir, replicas: replicas, peers: peers, router: router,
		membership: membership, copies: copyWatch{stallAfter: stallAfter, stalledAt: map[string]time.Time{}}}
}

// takeStep commits the next version of the layout, if one is due.
func (lc *LayoutController) takeStep(ctx context.Context) error {
	id := lc.dir.Identity()
	if due, err := lc.planStep(ctx, id.MemberList()); due == nil || err != nil {
		return err
	}
	list, err := lc.membership.readLatestList(ctx) // only now, so that a cluster at rest pays nothing
	if err != nil {
		return err
	}
	next := list.Clone()
	if next.Layout, err = lc.planStep(ctx, list); next.Layout == nil || err != nil {
		return err
	}
	next.Version++
	if taken, err := lc.membership.proposeList(ctx, next); !taken || err != nil {
		return err
	}
	lc.cfg.Log.Info("layout changed", "version", next.Layout.Version, "factor", formatFactor(int(next.Layout.Factor)), "move", describeMove(next.Layout.Move))
	lc.logHealing(next.Layout.Move, lc.membership.listRepairedNodes(list))
	return lc.peers.AdoptMembers(next)
}

// planStep returns the layout that follows a list's, or nil.
func (lc *LayoutController) planStep(ctx context.Context, list *core.Members) (*layout.Layout, error) {
	l, suspects := list.Layout, lc.copies.listSuspects(time.Now())
	switch {
	case l != nil && l.Move != nil:
		set, err := lc.fetchReplicaSet(ctx, int(l.Move.Group))
		if err != nil {
			return nil, err
		}
		return l.ContinueMoveAround(suspects, lc.copies.isStalled(l), lc.membership.listTargets(list), *set), nil
	case factorOf(l) != lc.cfg.ReplicationFactor && lc.whyFactorWaits(list) == "":
		return l.WithFactor(lc.cfg.ReplicationFactor, lc.cfg.Groups, lc.membership.listNodes(list)), nil
	case l != nil:
		return l.BeginMoveAround(suspects, lc.membership.listTargets(list)), nil
	}
	return nil, nil
}

func factorOf(l *layout.Layout) int {
	if l == nil {
		return 0
	}
	return int(l.Factor)
}

// whyFactorWaits says why this node's replication factor can't be put in force yet, or returns "".
func (lc *LayoutController) whyFactorWaits(list *core.Members) string {
	if lc.replicas.LowestLevel() < feature.ReplicaLayout {
		return "a replication factor needs a higher feature level: run `anabranch cluster upgrade`"
	}
	for _, m := range list.List {
		switch v := lc.peers.ViewOf(m.ID); {
		case list.Layout == nil && (m.State == datadir.MemberJoining || m.State == datadir.MemberLeaving):
			return fmt.Sprintf("node %s is %s", m.ID, m.State)
		case m.ID == lc.cfg.ID:
		case !v.IsFresh() || v.Hello.Holding == nil:
			return fmt.Sprintf("node %s does not respond", m.ID)
		case int(v.Hello.Holding.Factor) != lc.cfg.ReplicationFactor:
			return fmt.Sprintf("node %s is configured with %s", m.ID, formatFactor(int(v.Hello.Holding.Factor)))
		}
	}
	return ""
}

func (lc *LayoutController) fetchReplicaSet(ctx context.Context, id int) (*layout.Configuration, error) {
	return rpc.RouteToGroup(ctx, lc.router, id, callReplicaSet, rpc.Idempotent, &rpc.GroupRequest{Group: uint64(id)}, lc.serveReplicaSet)
}

// serveReplicaSet reads a group's committed configuration linearizably.
func (lc *LayoutController) serveReplicaSet(ctx context.Context, q *rpc.GroupRequest) (*layout.Configuration, error) {
	c := &layout.Configuration{}
	return c, lc.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		if err := g.AwaitConsistency(ctx, connectors.Linearizable); err != nil {
			return err
		}
		members, _ := g.Members()
		for _, m := range members {
			if node := peer.NodeOf(m.Replica); m.Voter {
				c.Voters = append(c.Voters, node)
			} else {
				c.Nonvoters = append(c.Nonvoters, node)
			}
		}
		return nil
	})
}

// DescribeLayout says where the groups live and how far their replicas are in moving. It returns nil
// if every node holds every group and is meant to.
func (lc *LayoutController) DescribeLayout() *connectors.Layout {
	id := lc.dir.Identity()
	list, l := id.MemberList(), id.Layout
	if l == nil && lc.cfg.ReplicationFactor == 0 {
		return nil
	}
	s := &connectors.Layout{Factor: factorOf(l)}
	if s.Factor != lc.cfg.ReplicationFactor {
		s.Waiting = fmt.Sprintf("replication factor %s is not active yet", formatFactor(lc.cfg.ReplicationFactor))
		if why := lc.whyFactorWaits(list); why != "" {
			s.Waiting += ": " + why
		}
	}
	if l == nil {
		return s
	}
	nodes := lc.membership.listRepairedNodes(list)
	for _, g := range list.Layout.Groups {
		s.Holders = append(s.Holders, g.Holders)
	}
	s.MovesLeft, s.Absences = l.CountMoves(nodes), lc.describeAbsences(l, lc.membership.listNodes(list))
	if l.Move != nil {
		s.Move = describeProgress(l.Move, nodes, lc.copies.isStalled(l))
	}
	s.Blocked = explainLackOfRoom(l, nodes)
	for _, n := range nodes {
		if n.Leaving && s.Blocked == "" {
			if why := whyNodeStays(l, n.ID, nodes); why != "" {
				s.Blocked = fmt.Sprintf("node %s can't leave: %s", n.ID, why)
			}
		}
	}
	return s
}

// CountMoves returns how many replicas are still to move to other nodes, the one under way included.
func (lc *LayoutController) CountMoves() int {
	id := lc.dir.Identity()
	if id.Layout == nil {
		return 0
	}
	return id.Layout.CountMoves(lc.membership.listRepairedNodes(id.MemberList()))
}

// whyNodeStays says why a leaving node would keep a replica, or returns "".
func whyNodeStays(l *layout.Layout, node string, nodes []layout.Node) string {
	kept := l.ListKeptGroups(node, nodes)
	if len(kept) == 0 {
		return ""
	}
	var missed []string
	for _, n := range nodes {
		if n.ID != node && (n.Down || slices.Contains(n.Unsound, kept[0])) {
			missed = append(missed, n.ID)
		} else if !l.Holds(n.ID, kept[0]) && slices.Contains(n.Barred, kept[0]) {
			missed = append(missed, n.ID+" (not enough disk space)")
		}
	}
	return fmt.Sprintf("group %d needs the replica on that node%s",
		kept[0], joinWithPrefix(", because the group cannot currently use ", missed))
}

func describeProgress(m *layout.Move, nodes []layout.Node, isStalled bool) *connectors.ReplicaMove {
	s := &connectors.ReplicaMove{Group: int(m.Group), From: m.From, To: m.To, Stage: connectors.MoveRetiring}
	if m.Retiring {
		return s
	}
	s.Stage = connectors.MoveCopying
	if slices.ContainsFunc(nodes, func(n layout.Node) bool { return n.ID == m.To && n.Down }) {
		s.Waiting = fmt.Sprintf("node %s does not respond: the move will be cancelled within seconds", m.To)
	} else if isStalled {
		s.Waiting = fmt.Sprintf("the copy to node %s has stalled: "+
			"check that node's log, disk and connection to the leader of group %d, "+
			"or add another node with 'anabranch cluster add'", m.To, m.Group)
	}
	return s
}

func describeMove(m *layout.Move) string {
	if m == nil {
		return "none"
	}
	words := []string{fmt.Sprintf("group %d", m.Group)}
	if m.From != "" {
		words = append(words, "from", m.From)
	}
	if m.To != "" {
		words = append(words, "to", m.To)
	}
	if m.Retiring {
		words = append(words, "(retiring)")
	}
	return strings.Join(words, " ")
}
