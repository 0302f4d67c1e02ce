// Package settled detects that a cluster has finished all work for its input.
//
// One sample is not enough. Groups are queried one after another, so each can look idle
// while a message travels between them. Two samples suffice if both find all groups idle
// at the same indexes: no group did anything in between, so all were idle at one moment.
package settled

import "slices"

// Group is what a group's leader reports.
type Group struct {
	Group           int
	Commit, Applied uint64
	OutboxRecords   int // not known to be in Kafka
	LaneMessages    int // not known to be applied in the groups they are for
}

func (g Group) isIdle() bool {
	return g.Applied >= g.Commit && g.OutboxRecords == 0 && g.LaneMessages == 0
}

// Watch compares successive samples of a cluster. The zero value is ready to use.
type Watch struct {
	before []Group // the previous sample, if all groups were idle
}

// AddSample takes the next sample and reports whether the cluster has settled. read says
// whether all input is applied. leaders must hold one report for each of the groups.
func (w *Watch) AddSample(read bool, groups int, leaders []Group) bool {
	now := slices.Clone(leaders)
	slices.SortFunc(now, func(a, b Group) int { return a.Group - b.Group })
	now = slices.CompactFunc(now, func(a, b Group) bool { return a.Group == b.Group })
	if !read || groups == 0 || len(now) != len(leaders) || len(now) != groups || slices.ContainsFunc(now, func(g Group) bool { return !g.isIdle() }) {
		w.before = nil
		return false
	}
	same := slices.Equal(now, w.before)
	w.before = now
	return same
}
