package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
)

// This file has the rules by which [Membership] changes the state of a [datadir.Member].

// Changes of the list of members.
const (
	actionAdd    = "add"
	actionDrain  = "drain"
	actionUndo   = "undo" // a drain
	actionRemove = "remove"
	actionJoined = "joined" // by the leader: a joining node votes everywhere
	actionGone   = "gone"   // by the leader: a leaving node has no replica any more
)

// maxGone is how many removed nodes are remembered, so that they can be told of their removal.
const maxGone = 64

// errUnchanged aborts a change that would have no effect.
var errUnchanged = errors.New("unchanged")

// applyAction edits list as q asks, or returns why that is not allowed.
func (ms *Membership) applyAction(ctx context.Context, list *core.Members, q *membersRequest) error {
	if q.Action == "" {
		return errUnchanged
	}
	at := memberIndex(list, q.Node)
	if q.Action == actionAdd {
		return ms.addMember(ctx, list, at, q)
	}
	if at < 0 {
		if q.Action == actionRemove && slices.Contains(list.Gone, q.Node) || q.Action == actionGone {
			return errUnchanged
		}
		return fmt.Errorf("%w: node %s is not a member", connectors.ErrNotFound, q.Node)
	}
	m := &list.List[at]
	switch q.Action {
	case actionDrain:
		return ms.drainMember(list, m)
	case actionUndo:
		return promoteMember(m, datadir.MemberDraining)
	case actionJoined:
		return promoteMember(m, datadir.MemberJoining)
	case actionRemove:
		return ms.removeMember(list, m, q.Force)
	case actionGone:
		if m.State != datadir.MemberLeaving {
			return errUnchanged
		}
		list.List = slices.Delete(list.List, at, at+1)
		list.Gone = append(list.Gone, q.Node)
		list.Gone = list.Gone[max(0, len(list.Gone)-maxGone):]
		return nil
	}
	return fmt.Errorf("this version does not support the membership change %s", q.Action)
}

// promoteMember makes m a full member if it is in the state from.
func promoteMember(m *core.Member, from string) error {
	switch {
	case m.State == from:
		m.State = datadir.MemberFull
		return nil
	case m.State == datadir.MemberLeaving:
		return fmt.Errorf("node %s is being removed", m.ID)
	}
	return errUnchanged
}

// addMember adds a node as joining. at is its index in list, or -1.
func (ms *Membership) addMember(ctx context.Context, list *core.Members, at int, q *membersRequest) error {
	if at >= 0 {
		switch m := &list.List[at]; {
		case m.State == datadir.MemberLeaving:
			return fmt.Errorf("node %s is being removed; wait until the removal has finished", q.Node)
		case m.State == datadir.MemberJoining && m.Peer != q.Peer:
			return fmt.Errorf("node %s is already joining, at %s; if that address is wrong, remove the node first",
				q.Node, m.Peer)
		}
		return errUnchanged
	}
	for _, m := range ms.dir.Identity().Members {
		if m.Peer == q.Peer {
			return fmt.Errorf("%s is already the address of member %s", q.Peer, m.ID)
		}
	}
	h, err := ms.checkNewcomer(ctx, q)
	if err != nil {
		return err
	}
	list.List = append(list.List, core.Member{ID: q.Node, Peer: q.Peer, HTTP: h.HTTP, State: datadir.MemberJoining})
	slices.SortFunc(list.List, func(a, b core.Member) int { return cmp.Compare(a.ID, b.ID) })
	list.Gone = slices.DeleteFunc(list.Gone, func(node string) bool { return node == q.Node })
	return nil
}

// checkNewcomer makes sure that the node to be added answers, has no data and fits the
// cluster.
func (ms *Membership) checkNewcomer(ctx context.Context, q *membersRequest) (*roster.Hello, error) {
	ctx, cancel := context.WithTimeout(ctx, rpc.ContactTimeout)
	defer cancel()
	h, err := rpc.CallAddress[roster.Hello](ctx, ms.transport, q.Peer, rpc.CallHello, ms.prober.buildHello())
	if err != nil {
		return nil, fmt.Errorf("node %s can't be added: it does not respond: %v", q.Node, err) // not wrapped: callers must not act on the cause
	}
	ours := roster.SettingsOf(ms.cfg)
	id := ms.dir.Identity()
	switch d := ours.ListDifferences(&h.Settings); {
	case h.Node != q.Node:
		return nil, fmt.Errorf("node %s can't be added: a different node, %s, is at %s", q.Node, h.Node, q.Peer)
	case h.ClusterID == id.ClusterID && h.Stage != string(datadir.StageNew):
		return nil, fmt.Errorf("node %s can't be added: it was a member before and still has its data; start it with an empty directory", q.Node)
	case h.Stage != string(datadir.StageNew):
		return nil, fmt.Errorf("node %s can't be added: it belongs to another cluster, or is joining one; "+
			"start it with an empty directory, and list its own and the members' addresses in cluster.join", q.Node)
	case h.Knows < ms.replicas.HighestLevel():
		return nil, fmt.Errorf("node %s can't be added: its build supports only up to feature level %d, "+
			"but the cluster is at %d; upgrade the node", q.Node, h.Knows, ms.replicas.HighestLevel())
	case len(d) > 0:
		return nil, fmt.Errorf("node %s does not fit the cluster: %s", q.Node, strings.Join(d, ", "))
	}
	return h, nil
}

// drainMember marks a member as draining if another one can lead.
func (ms *Membership) drainMember(list *core.Members, m *core.Member) error {
	switch m.State {
	case datadir.MemberDraining:
		return errUnchanged
	case datadir.MemberJoining, datadir.MemberLeaving:
		return fmt.Errorf("node %s is %s: it can't be drained", m.ID, m.State)
	}
	if !slices.ContainsFunc(list.List, func(o core.Member) bool {
		return o.ID != m.ID && o.State == datadir.MemberFull && ms.isHealthyVoter(o.ID)
	}) {
		return fmt.Errorf("node %s can't be drained: no other member could take over as leader", m.ID)
	}
	m.State = datadir.MemberDraining
	return nil
}

// removeMember marks a drained, joining or dead member as leaving if the rest are still a
// quorum.
func (ms *Membership) removeMember(list *core.Members, m *core.Member, force bool) error {
	answers := m.ID == ms.cfg.ID || ms.peers.ViewOf(m.ID).IsFresh()
	switch {
	case m.State == datadir.MemberLeaving:
		return errUnchanged
	case m.State == datadir.MemberFull && answers:
		return fmt.Errorf("node %s is not drained: run `anabranch cluster drain %s` first", m.ID, m.ID)
	case m.State == datadir.MemberFull && !force:
		return fmt.Errorf("node %s does not respond: if it is permanently lost, remove it with --force", m.ID)
	}
	if list.Layout != nil {
		return ms.removeHolder(list, m, answers)
	}
	remain, healthy := 0, 0
	var others []string
	for _, o := range list.List {
		switch {
		case o.ID == m.ID:
		case o.State == datadir.MemberLeaving:
			return fmt.Errorf("node %s is being removed; wait until the removal has finished", o.ID)
		case ms.isHealthyVoter(o.ID):
			remain, healthy = remain+1, healthy+1
		case o.State != datadir.MemberJoining: // one that joins does not count before it votes
			remain++
			others = append(others, o.ID)
		}
	}
	if need := remain/2 + 1; healthy < need {
		return fmt.Errorf("node %s can't be removed: "+
			"%d nodes would remain, with %d reachable and voting in every group, but a quorum needs %d%s",
			m.ID, remain, healthy, need, joinWithPrefix("; unreachable or not voting: ", others))
	}
	m.State = datadir.MemberLeaving
	return nil
}

// removeHolder marks a member of a cluster with a layout as leaving, if its groups can move their
// replicas elsewhere. Several may leave at once, since the replicas move one at a time.
//
// A dead node may leave even if no other can take its replicas yet, because that other may be dead too.
func (ms *Membership) removeHolder(list *core.Members, m *core.Member, answers bool) error {
	if !slices.ContainsFunc(list.List, func(o core.Member) bool {
		return o.ID != m.ID && o.State != datadir.MemberLeaving && ms.isHealthyVoter(o.ID)
	}) {
		return fmt.Errorf("node %s can't be removed: no other member could take its replicas", m.ID)
	}
	for id := range list.Layout.Groups {
		voters := list.Layout.ListStableHolders(id)
		silent := slices.DeleteFunc(slices.Clone(voters), func(node string) bool { return ms.votesIn(node, id) })
		if slices.Contains(voters, m.ID) && 2*len(silent) >= len(voters) {
			return fmt.Errorf("node %s can't be removed: "+
				"group %d needs a majority of %s to move a replica, but has no reachable voting replica on %s",
				m.ID, id, strings.Join(voters, ", "), strings.Join(silent, ", "))
		}
	}
	nodes := ms.listNodes(list)
	nodes[memberIndex(list, m.ID)].Leaving = true
	if why := whyNodeStays(list.Layout, m.ID, nodes); why != "" && answers {
		return fmt.Errorf("node %s can't be removed: %s", m.ID, why)
	}
	m.State = datadir.MemberLeaving
	return nil
}

func joinWithPrefix(before string, list []string) string {
	if len(list) == 0 {
		return ""
	}
	return before + strings.Join(list, ", ")
}
