package core

import (
	"slices"

	"anabranch.dev/engine/layout"
)

// membership is the part that keeps the list of the cluster's nodes.
//
// Invariants: only group 0 has a list. A list replaces only the version it was derived from,
// so the second of two concurrent changes is refused.
type membership struct{ *txn }

var tabMembers = newTable[Members](groupStageName, "members")

// CodeMembersChanged refuses a list that was not derived from the newest one.
const CodeMembersChanged = "members_changed"

// Members lists the nodes of a cluster. A cluster whose nodes never changed has no list.
type Members struct {
	// ClusterID tells this cluster's list from one restored from another cluster's snapshot.
	ClusterID string   `v:"cluster_id"`
	Version   uint64   `v:"version"` // counts changes from 1
	List      []Member `v:"list"`    // sorted by id
	Gone      []string `v:"gone"`    // ids of removed nodes, oldest first
	// Layout says which nodes hold each group; nil: all do.
	Layout *layout.Layout `v:"layout" since:"feature.ReplicaLayout" rare:"true"`
}

// Member is a node, with its addresses as of the list's last change.
type Member struct {
	ID    string `v:"id"`
	Peer  string `v:"peer"`
	HTTP  string `v:"http"`
	State string `v:"state"`
}

// Clone returns a deep copy.
func (m *Members) Clone() *Members {
	next := *m
	next.List, next.Gone = slices.Clone(m.List), slices.Clone(m.Gone)
	next.Layout = m.Layout.Clone()
	return &next
}

func (m *membership) readMembers() *Members {
	row, _ := m.openGroupCell().Get(tabMembers, "").(*Members)
	return row
}

func (m *membership) replaceMembers(next *Members) (code string) {
	var version uint64
	switch current := m.readMembers(); {
	case m.cfg.Group != 0:
		return "members_elsewhere"
	case next == nil || len(next.List) == 0:
		return "members_missing"
	case current != nil && current.ClusterID == next.ClusterID:
		version = current.Version
	}
	if next.Version != version+1 {
		return CodeMembersChanged
	}
	m.groupCell.Set(tabMembers, "", next.Clone(), 0)
	m.out.Members = true
	return ""
}
