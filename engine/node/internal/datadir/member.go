package datadir

import (
	"cmp"
	"slices"

	"anabranch.dev/engine/core"
)

// Member is a node of the cluster with its last known addresses.
type Member struct {
	ID   string `json:"id" v:"id"`
	Peer string `json:"peer" v:"peer"`
	HTTP string `json:"http" v:"http"`
	// State is one of the states below.
	State string `json:"state,omitempty" v:"state"`
}

// MemberIDs returns the ids of some members, in their order.
func MemberIDs(members []Member) (ids []string) {
	for _, m := range members {
		ids = append(ids, m.ID)
	}
	return ids
}

// The states of a member, in the order in which it passes through them:
//
//	add → joining → full member ⇄ draining → leaving → gone
//
// A joining member, or by force a dead one, may leave without being drained.
const (
	MemberFull     = ""
	MemberJoining  = "joining"  // its replicas are being admitted
	MemberDraining = "draining" // leads nothing
	MemberLeaving  = "leaving"  // leads nothing, and its replicas are being removed
)

// DisplayState returns a member's state as the API shows it.
func DisplayState(state string) string { return cmp.Or(state, "member") }

// FindMember returns a node's entry in Members, or nil if it is no member.
func (id *Identity) FindMember(node string) *Member {
	if i := slices.IndexFunc(id.Members, func(m Member) bool { return m.ID == node }); i >= 0 {
		return &id.Members[i]
	}
	return nil
}

// FounderIDs returns the nodes that formed the cluster.
func (id *Identity) FounderIDs() []string {
	if id.Founders != nil {
		return id.Founders
	}
	return MemberIDs(id.Members)
}

// MemberList returns the members in the form that the first group stores.
func (id *Identity) MemberList() *core.Members {
	m := &core.Members{ClusterID: id.ClusterID, Version: id.Version, Gone: slices.Clone(id.Gone), Layout: id.Layout.Clone()}
	for _, one := range id.Members {
		m.List = append(m.List, core.Member{ID: one.ID, Peer: one.Peer, HTTP: one.HTTP, State: one.State})
	}
	return m
}

// SetMembers adopts a newer list. Known members keep their addresses, because the list has
// only those from the time of the change.
func (id *Identity) SetMembers(m *core.Members) {
	if id.Founders == nil {
		id.Founders = MemberIDs(id.Members)
	}
	var next []Member
	for _, one := range m.List {
		to := Member{ID: one.ID, Peer: one.Peer, HTTP: one.HTTP, State: one.State}
		if old := id.FindMember(one.ID); old != nil {
			to.Peer, to.HTTP = old.Peer, old.HTTP
		}
		next = append(next, to)
	}
	id.Members, id.Gone, id.Version = next, slices.Clone(m.Gone), m.Version
	if id.FindMember(id.Node) == nil {
		id.Stage = StageRemoved
	}
}

// DescribeMembers lists the members with their states, for the log.
func (id *Identity) DescribeMembers() (list []string) {
	for _, m := range id.Members {
		if m.State != "" {
			m.ID += " (" + m.State + ")"
		}
		list = append(list, m.ID)
	}
	return list
}
