package replay

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

var (
	// ErrDiverged means that a replayed state is not the one that the cluster had.
	ErrDiverged = errors.New("the replay differs from what the cluster computed")
	// ErrInconsistent means that the snapshots and logs of the groups are not of one history.
	ErrInconsistent = errors.New("the groups are inconsistent with each other")
)

// Bound says how far a replay may go. The zero value means the end of the logs.
type Bound struct {
	Time    state.Time // the latest moment; 0 for any
	Indexes []uint64   // the last entry of each group; nil for any
}

func (b Bound) admitsEntry(c *cursor) bool {
	return !c.ended && (b.Time == 0 || c.head.Moment <= b.Time) && (b.Indexes == nil || c.head.Index <= b.Indexes[c.group])
}

// Cut is where a replay has stopped.
type Cut struct {
	Groups  []GroupCut
	Entries int // applied since the snapshot
	Digests int // entries since the snapshot whose archived digests were compared
}

// GroupCut is one group's part of a [Cut].
type GroupCut struct {
	Index   uint64 // of the last entry that has taken effect
	LogTime state.Time
	Waits   bool       // its next entry is within the bound, but a cause in another group is not
	Halt    *core.Halt // set if it is halted; the entries from there on count as after the cut
}

// ApplyLogs applies the groups' unbroken logs up to the latest consistent cut within a bound. It may be called again
// with a later one.
//
// An entry waits until the other groups have its causes. Applying an entry never takes a cause away, so the
// order in which the groups take turns does not matter, and no consistent cut is later in any group.
func (r *Replay) ApplyLogs(ctx context.Context, logs []Log, bound Bound) (cut Cut, err error) {
	defer CatchFault(&err)
	if len(logs) != len(r.groups) || bound.Indexes != nil && len(bound.Indexes) != len(logs) {
		return Cut{}, fmt.Errorf("%w: %d logs and %d end positions for %d groups; want one of each per group",
			ErrInconsistent, len(logs), len(bound.Indexes), len(r.groups))
	}
	err = readLogs(logs, r.groups.listRead(), func(cursors []*cursor) error {
		for before := -1; before != r.entries; {
			before = r.entries
			for _, c := range cursors {
				if err := r.advanceGroup(ctx, c, bound); err != nil {
					return err
				}
			}
		}
		cut = Cut{Entries: r.entries, Digests: r.digests}
		for id, g := range r.groups {
			cut.Groups = append(cut.Groups, GroupCut{
				Index: g.applied, LogTime: g.core.LogTime(), Waits: bound.admitsEntry(cursors[id]), Halt: g.core.Halted(),
			})
		}
		return r.checkCut(cut)
	})
	return cut, err
}

// advanceGroup applies a group's entries until one is beyond the bound or lacks a cause.
func (r *Replay) advanceGroup(ctx context.Context, c *cursor, bound Bound) error {
	g := r.groups[c.group]
	for bound.admitsEntry(c) && r.groups.haveCauses(g, c.head.Entry) {
		if err := ctx.Err(); err != nil {
			return err
		}
		r.noteLanes(c.head.Entry)
		if _, err := r.applyEntry(g, c.head); err != nil {
			return err
		}
		if err := c.advance(); err != nil {
			return err
		}
	}
	return nil
}

func (r *Replay) applyEntry(g *group, e Entry) (*core.Output, error) {
	r.entries++
	g.read = e.Index
	if e.Moment >= max(r.last.time, r.last.present) {
		r.last = stampOf(e.Entry)
	}
	out := g.core.Apply(e.Index, e.Entry)
	if r.OnApplied != nil {
		r.OnApplied(g.Config.Group, out)
	}
	if halt := g.core.Halted(); halt != nil {
		g.applied = halt.Index - 1
	} else {
		g.applied = e.Index
	}
	if e.Digest == nil {
		return out, nil
	}
	r.digests++
	return out, r.compareDigest(g, *e.Digest)
}
