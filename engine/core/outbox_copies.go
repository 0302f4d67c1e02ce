package core

import (
	"fmt"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// outboxCopies is the part that keeps output records after their delivery, so that a mirror of Kafka can be given
// the records that it lacks. It stores nothing unless a resend window is set.
//
// Each block of the outbox is copied into a queue in the group shard. Acknowledgements trim that queue, and the
// passing of time does not: while Kafka is down, the window must stay where delivery stopped. A mirror lags behind the
// delivery of a record and not behind its emission, so the window counts from the acknowledgement.
//
// Invariant: no copy outlives [maxCopyAge] by more than the few entries that it takes to delete the backlog.
type outboxCopies struct {
	*txn
	head    copiesHead
	changed bool // head has changed in this entry
}

var (
	tabCopiesHead = newTable[copiesHead]("!copies", "head")
	tabCopy       = newTable[outboxBlock]("!copies", "block", allowLargeRows) // row key: number in the queue
	stageCopies   = stageID(tabCopy.Stage)
)

// copiesHead describes the queue, which holds the blocks First to Next-1.
type copiesHead struct {
	Window state.Time `v:"window"`
	First  uint64     `v:"first"`
	Next   uint64     `v:"next"`
	Oldest state.Time `v:"oldest"` // log time of the first block
	// Marks are about [marksPerWindow] acknowledgements within the window, and the last one before it. The list is never
	// changed in place, because the store shares it.
	Marks []deliveryMark `v:"marks"`
}

// deliveryMark says that the records emitted before a log time were acknowledged by another time.
type deliveryMark struct {
	Before state.Time `v:"before"`
	By     state.Time `v:"by"`
}

const (
	// maxCopyAge is shorter than the time between an erasure and its second sweep, which so removes the copies too.
	//
	// Limit (retention): Copies of output records for `kafka.resend_window`, however long Kafka is down.
	// Beyond: `cluster switch-kafka` cannot resend the records, and reports that it could not check them.
	maxCopyAge = 12 * state.Hour
	// copiesPerStep bounds the blocks that one entry, or one acknowledgement, deletes beyond its own share.
	copiesPerStep = 16
	// marksPerWindow bounds by how much the copies exceed the window.
	marksPerWindow = 16
)

func loadOutboxCopies(t *txn) *outboxCopies {
	c := &outboxCopies{txn: t}
	t.store.Look(copiesCellID(t.groupShard), func(cell state.Cell) {
		c.head = rowOr(cell, tabCopiesHead, "", copiesHead{})
	})
	return c
}

func copiesCellID(groupShard state.Shard) state.CellID {
	return state.CellID{Shard: groupShard, Stage: stageCopies}
}

func (c *outboxCopies) isEmpty() bool { return c.head.First == c.head.Next }

func (c *outboxCopies) setWindow(window state.Time) (code string) {
	if c.level < feature.KafkaFailover {
		return "control_unknown"
	}
	c.head.Window, c.changed = window, true
	return ""
}

// addBlock copies records that were just emitted.
func (c *outboxCopies) addBlock(records []*operators.Record) {
	if c.head.Window == 0 {
		return
	}
	if c.isEmpty() {
		c.head.Oldest = records[0].Time
	}
	c.store.Cell(copiesCellID(c.groupShard)).Set(tabCopy, packing.NumberKey(c.head.Next), &outboxBlock{records}, 0)
	c.head.Next++
	c.changed = true
}

// trimBehind follows the acknowledgement of some records, of which the last was emitted at a log time.
func (c *outboxCopies) trimBehind(delivered state.Time, records int) {
	if c.isEmpty() {
		return
	}
	marks, now := c.head.Marks, c.Present()
	if n := len(marks); n > 0 && marks[n-1].By > now { // log time was set back
		marks = nil
	}
	if n := len(marks); n == 0 || now-marks[n-1].By >= c.head.Window/marksPerWindow {
		marks, c.changed = append(slices.Clip(marks), deliveryMark{delivered, now}), true
	}
	for len(marks) > 1 && marks[1].By <= now-c.head.Window {
		marks, c.changed = marks[1:], true
	}
	c.head.Marks = marks
	switch {
	case c.head.Window == 0: // it was turned off
		c.deleteBefore(delivered, records+copiesPerStep)
	case marks[0].By <= now-c.head.Window:
		c.deleteBefore(marks[0].Before, records+copiesPerStep)
	}
}

// deleteBefore deletes up to limit blocks that were emitted before a log time. It also deletes those from before log
// time was set back, whose age is not known.
func (c *outboxCopies) deleteBefore(horizon state.Time, limit int) {
	for ; limit > 0 && !c.isEmpty() && (c.head.Oldest < horizon || c.head.Oldest > c.logTime); limit-- {
		cell := c.store.Cell(copiesCellID(c.groupShard))
		cell.Delete(tabCopy, packing.NumberKey(c.head.First))
		c.head.First++
		c.changed = true
		if next, ok := cell.Get(tabCopy, packing.NumberKey(c.head.First)).(*outboxBlock); ok {
			c.head.Oldest = next.Records[0].Time
		}
	}
}

// nextDue returns the log time from which the oldest block is too old, or 0.
func (c *outboxCopies) nextDue() state.Time {
	if c.isEmpty() {
		return 0
	}
	if c.head.Oldest > c.logTime {
		return c.logTime
	}
	return c.head.Oldest + maxCopyAge + 1
}

func (c *outboxCopies) flushEntry() {
	c.deleteBefore(c.logTime-maxCopyAge, copiesPerStep)
	if c.changed {
		c.changed = false
		c.store.Cell(copiesCellID(c.groupShard)).Set(tabCopiesHead, "", new(c.head), 0)
	}
}

// ResendWindowOf returns for how long a group keeps copies of delivered records.
func ResendWindowOf(c *Core) state.Time { return c.outbox.copies.head.Window }

// ResendHorizonOf returns the log time by which the records that have left the resend window were delivered, or 0.
func ResendHorizonOf(c *Core) state.Time {
	if marks := c.outbox.copies.head.Marks; len(marks) > 0 {
		return marks[0].By
	}
	return 0
}

// VisitCopies visits a group's copies of output records in order of emission, with their payloads decoded. The last
// copies may be of records that are still pending. It ends at the first error of fn.
func VisitCopies(cfg *Config, r state.Reader, fn func(*operators.Record) error) (err error) {
	cell := copiesCellID(GroupShard(cfg.Shards, cfg.Group))
	row, err := r.Get(cell, tabCopiesHead, "")
	head, ok := row.(*copiesHead)
	if !ok {
		return err
	}
	scanErr := r.Scan(cell, tabCopy, "", packing.NumberKey(head.First), func(_ string, block state.Visitable) bool {
		for _, stored := range block.(*outboxBlock).Records {
			record := new(*stored)
			if err = decodeRecord(cfg, record); err == nil {
				err = fn(record)
			}
			if err != nil {
				return false
			}
		}
		return true
	})
	if err != nil {
		return err
	}
	return scanErr
}

func decodeRecord(cfg *Config, r *operators.Record) error {
	if r.Payload.Value != nil {
		return nil
	}
	r.Payload.Value = NewPayload(cfg.Plan, r)
	if r.Payload.Value == nil {
		return fmt.Errorf("record %s: the topology no longer has the type %s", r.ID, r.Type)
	}
	if err := cfg.Codec.Decode(r.Payload.Raw, r.Payload.Value); err != nil {
		return fmt.Errorf("decode record %s: %w", r.ID, err)
	}
	return nil
}
