package replay

import (
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// maxSkew is how far the clocks of two leaders may differ and still have their entries put in order.
const maxSkew = state.Minute

// mergeLogs visits the entries of one timeline in the order of their moments, until visit returns false.
func mergeLogs(logs []Log, after []uint64, visit func(group int, e Entry) (more bool, err error)) error {
	return readLogs(logs, after, func(cursors []*cursor) error {
		for c := findEarliest(cursors); c != nil; c = findEarliest(cursors) {
			more, err := visit(c.group, c.head)
			if !more || err != nil {
				return err
			}
			noteRewind(c, cursors)
			if err := c.advance(); err != nil {
				return err
			}
		}
		return nil
	})
}

// findEarliest returns the cursor whose entry is next, or nil at the end.
func findEarliest(cursors []*cursor) (earliest *cursor) {
	for _, c := range cursors {
		if !c.ended && (earliest == nil || c.rankHead() < earliest.rankHead()) {
			earliest = c
		}
	}
	// A shard's inputs in its old group precede those in its new one, whatever the clocks of the two have said.
	for range cursors {
		old := findOldGroup(earliest, cursors)
		if old == nil {
			break
		}
		earliest = old
	}
	return earliest
}

// findOldGroup returns the cursor of a group that has yet to freeze a shard which the entry at c imports, or nil.
func findOldGroup(c *cursor, cursors []*cursor) *cursor {
	if c == nil {
		return nil
	}
	for _, it := range c.head.Entry.Items {
		if it.Import == nil || it.Import.From >= uint64(len(cursors)) {
			continue
		}
		if old := cursors[it.Import.From]; !old.ended && old.head.Index <= it.Import.Move {
			return old
		}
	}
	return nil
}

// rankHead returns the moment by which an entry is merged. One that takes lane messages follows their sending, so a
// command follows the record that it was a reply to even if its leader's clock was behind.
func (c *cursor) rankHead() state.Time {
	if c.awaitsRewind() {
		return 0
	}
	rank := c.head.Moment
	for i := range c.head.Entry.Items {
		if l := c.head.Entry.Items[i].Lane; l != nil && l.Reached < c.head.Moment+maxSkew {
			rank = max(rank, l.Reached+1)
		}
	}
	return rank
}

func (c *cursor) awaitsRewind() bool {
	return c.rewoundFrom != 0 && max(c.head.Moment-c.rewoundFrom, c.rewoundFrom-c.head.Moment) <= maxSkew
}

// noteRewind lets the other groups hurry to their own rewinds when the entry at c sets log time back.
// Their wrong times would otherwise put them behind all that this group does from now on.
func noteRewind(c *cursor, cursors []*cursor) {
	isRewind := func(it core.Item) bool { return it.Control != nil && it.Control.Kind == core.ControlRewind }
	switch {
	case slices.ContainsFunc(c.head.Entry.Items, isRewind):
		for _, other := range cursors {
			other.rewoundFrom = c.head.Moment
		}
	case !c.awaitsRewind():
		c.rewoundFrom = 0
	}
}
