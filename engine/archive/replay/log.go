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
	group       int
	head        Entry
	ended       bool
	rewoundFrom state.Time // in a merge: the wrong time that another group has just taken back, or 0
	next        func() (Entry, error, bool)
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
