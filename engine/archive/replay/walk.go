package replay

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
)

// NewFirstGroup is [New] for the first group alone. Its log has all that the others have sent it.
// Such a replay is only for [Replay.WalkLogs].
func NewFirstGroup(first Group) (r *Replay, err error) {
	defer CatchFault(&err)
	r = &Replay{lanes: map[lane]bool{}}
	return r, r.addGroup(first)
}

// WalkLogs visits the entries of all groups, each after its causes, and otherwise in the order of their moments.
// visit must pass each to [Replay.ApplyEntry]. The result has the entries that still wait when their causes' logs have ended.
func (r *Replay) WalkLogs(ctx context.Context, logs []Log, visit func(group int, e Entry) error) (waiting []Entry, err error) {
	defer CatchFault(&err)
	byMoment := func(a, b *cursor) int {
		return cmp.Or(cmp.Compare(a.head.Moment, b.head.Moment), cmp.Compare(a.group, b.group))
	}
	hasEnded := func(c *cursor) bool { return c.ended }
	hasCauses := func(c *cursor) bool { return r.groups.haveCauses(r.groups[c.group], c.head.Entry) }
	err = readLogs(logs, r.groups.listRead(), func(cursors []*cursor) error {
		r.walked = slices.Clone(cursors)
		for ctx.Err() == nil {
			cursors = slices.DeleteFunc(cursors, hasEnded)
			slices.SortFunc(cursors, byMoment)
			next := slices.IndexFunc(cursors, hasCauses)
			if next < 0 {
				break
			}
			if err := visit(cursors[next].group, cursors[next].head); err != nil {
				return err
			}
			if err := cursors[next].advance(); err != nil {
				return err
			}
		}
		for _, c := range cursors {
			waiting = append(waiting, c.head)
		}
		return ctx.Err()
	})
	if err == nil && len(waiting) == len(logs) {
		err = fmt.Errorf("%w: their archived logs do not match: at %s, every group is waiting for another group; "+
			"run 'anabranch archive verify'", ErrInconsistent, waiting[0].Moment)
	}
	return waiting, err
}

// ApplyEntry applies the entry that [Replay.WalkLogs] visits, and compares its digest if it has one.
func (r *Replay) ApplyEntry(group int, e Entry) (*core.Output, error) {
	return r.applyEntry(r.groups[group], e)
}

// PeekEntry returns the entry of a group that [Replay.WalkLogs] visits now or next, or nil at the end of its log.
func (r *Replay) PeekEntry(group int) *core.Entry {
	if c := r.walked[group]; !c.ended {
		return c.head.Entry
	}
	return nil
}
