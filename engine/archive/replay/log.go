package replay

import (
	"fmt"
	"iter"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Entry is one archived entry of a group. Raft's own are left out, so indexes may leap.
type Entry struct {
	Index  uint64
	Moment state.Time // when it counts as written
	Entry  *core.Entry
	Digest *state.Digest // the sum over all shards after it, if that was archived
}

// Log yields a group's entries after an index, in order, each decoded anew. An error ends it. It is called
// several times, and must yield the same each time.
type Log func(after uint64) iter.Seq2[Entry, error]

// cursor reads a log one entry ahead.
type cursor struct {
	group int
	head  Entry
	ended bool
	next  func() (Entry, error, bool)
}

// readLogs calls read with a cursor on each log. after has an index for each of them.
func readLogs(logs []Log, after []uint64, read func([]*cursor) error) error {
	cursors := make([]*cursor, len(logs))
	for id, log := range logs {
		next, stop := iter.Pull2(log(after[id]))
		defer stop()
		cursors[id] = &cursor{group: id, next: next}
		if err := cursors[id].advance(); err != nil {
			return err
		}
	}
	return read(cursors)
}

func (c *cursor) advance() error {
	head, err, more := c.next()
	if err != nil {
		return fmt.Errorf("read the log of group %d: %w", c.group, err)
	}
	c.head, c.ended = head, !more
	return nil
}

// mergeLogs visits the entries of one timeline in the order of their moments, until visit returns false.
func mergeLogs(logs []Log, after []uint64, visit func(group int, e Entry) (more bool, err error)) error {
	return readLogs(logs, after, func(cursors []*cursor) error {
		for c := findEarliest(cursors); c != nil; c = findEarliest(cursors) {
			more, err := visit(c.group, c.head)
			if !more || err != nil {
				return err
			}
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
		if !c.ended && (earliest == nil || c.head.Moment < earliest.head.Moment) {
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
