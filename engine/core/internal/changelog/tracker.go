package changelog

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A change's id is a hash of its position and its row, so a redelivered change is a duplicate. That is not enough for
// a compressed MySQL transaction, whose statements share one position: in 5→3, 3→5, 5→3, the first and the last record
// are equal. The tracker therefore numbers equal records, and the number becomes part of the id.
//
// A run is the sequence of changes that one Kafka partition has at one position. The tracker stores the current run
// and a cursor in it. A known record extends the run only if the cursor is at the end and the record continues from
// its row's current values. Any other known record is a redelivery. Debezium resumes near the start of a compressed
// transaction, so the cursor returns to that record's first occurrence and follows the run from there.
//
// Invariants:
//   - The first occurrence keeps its plain id, which is also its id at earlier feature levels.
//   - A run that is read again after another position is numbered from the start, and so gets no new id.

// The tables are in the cell of the partition's offset, and move with it.
var (
	TabRun  = state.NewTable("!position", "binlog_run", func() state.Visitable { return new(run) })
	TabMark = state.NewTable("!position", "binlog_mark", func() state.Visitable { return new(mark) })
)

// run is the state of a partition's current run.
type run struct {
	Number    uint64           `v:"number"`     // counts the partition's runs
	Length    uint64           `v:"length"`     // distinct changes so far
	Cursor    uint64           `v:"cursor"`     // index of the last record, from 1
	Last      operators.Binlog `v:"last"`       // the last record
	Committed state.Time       `v:"committed"`  // the latest commit time up to this position
	FileBegan state.Time       `v:"file_began"` // the first commit time seen in this binlog file
	IsResumed bool             `v:"resumed"`    // the connector has restarted within this run's transaction
	Swept     string           `v:"swept"`      // the marks before this key are deleted
	IsMarked  bool             `v:"marked"`     // false until a second record comes: most runs have only one
	HasStale  bool             `v:"stale"`      // marks of earlier runs remain
}

// mark is what a run knows about a row or a change. Its key begins with the run's number:
//
//	r | row                    After and HasIgnored of a database row
//	c | record                 Repeat for the next occurrence of an id
//	s | record, before         Index and Repeat of a change's first occurrence
//	s | record, before, index  the same for a later occurrence
type mark struct {
	Index      uint64 `v:"index"`
	Repeat     uint64 `v:"repeat"`
	After      uint64 `v:"after"`
	HasIgnored bool   `v:"ignored"`
}

const (
	// sweptPerRecord exceeds the three marks that a record adds, so stale marks cannot accumulate.
	sweptPerRecord = 8
	// restartGap is less than a restart of the connector takes.
	restartGap = 2 * state.Second
)

// tracker is the working state for one record.
type tracker struct {
	run
	cell state.Cell
}

// Track must see every event with a [operators.Binlog] in the order of its partition, including ignored and rejected
// events. It corrects the id and time in cause, and returns a corrected copy of the change.
func Track(partition state.Cell, change *operators.Change, cause *operators.Cause, now state.Time) *operators.Change {
	t := tracker{cell: partition}
	if stored, ok := partition.Get(TabRun, "").(*run); ok {
		t.run = *stored
	}
	if cause.Index == 0 { // the other events of a record share the result of the first
		t.trackCommitTime(change.Binlog, now)
		t.addRecord(*change.Binlog)
		t.sweepMarks()
		t.storeRun()
	}
	if t.IsResumed && cause.Time == change.Binlog.Committed {
		cause.Time = max(cause.Time, t.Committed)
	}
	return change.WithRepeat(t.Last.Repeat, cause)
}

func (t *tracker) storeRun() { t.cell.Set(TabRun, "", new(t.run), 0) }

// trackCommitTime notices when Debezium resumes within a compressed transaction, because it then reports the creation
// time of the binlog file as the commit time. An earlier time alone is no proof: transactions may overlap.
func (t *tracker) trackCommitTime(b *operators.Binlog, now state.Time) {
	file, _, _ := strings.Cut(b.Position, " ")
	lastFile, _, _ := strings.Cut(t.Last.Position, " ")
	switch {
	case b.Position == t.Last.Position:
		t.IsResumed = t.IsResumed || b.Committed < t.Last.Committed
	case file != lastFile:
		t.IsResumed, t.FileBegan = false, b.Committed
	default: // the transaction's earlier records may be in other partitions
		isLikeFileTime := b.Committed <= t.FileBegan && t.Committed-b.Committed > maxDisorder
		t.IsResumed = isLikeFileTime && b.Sent-t.Last.Sent > restartGap
	}
	if b.Position < t.Last.Position { // a redelivery, or a restored database
		t.Committed = 0
	}
	t.Committed = max(t.Committed, min(b.Committed, now))
}

func (t *tracker) addRecord(b operators.Binlog) {
	if b.Position != t.Last.Position {
		t.Number++
		t.HasStale = t.HasStale || t.IsMarked
		t.Length, t.Cursor, t.IsMarked, t.Last = 0, 0, false, b
		return
	}
	if !t.IsMarked {
		t.IsMarked = true
		t.extendRun(&t.Last)
	}
	at, isRedelivered := t.findRedelivered(&b)
	if !isRedelivered {
		at = t.extendRun(&b)
	}
	t.Cursor, b.Repeat = at.Index, at.Repeat
	t.Last = b
}

// findRedelivered returns the occurrence of which a record is a copy.
func (t *tracker) findRedelivered(b *operators.Binlog) (at mark, isRedelivered bool) {
	first, isKnown := t.readMark(t.formatKey("s", b.Record, b.Before))
	switch {
	case !isKnown:
		return mark{}, false
	case b.Number != 0 && b.Number <= t.Last.Number: // the numbers rise within one delivery
		return first, true
	case t.Cursor == t.Length:
		return first, !t.continuesRow(b)
	}
	if next, isNext := t.readMark(t.formatKey("s", b.Record, b.Before, t.Cursor+1)); isNext {
		return next, true
	}
	return first, true
}

// continuesRow reports whether a known record at the end of the run is a further change of its row.
func (t *tracker) continuesRow(b *operators.Binlog) bool {
	row, _ := t.readMark(t.formatKey("r", b.Row))
	switch {
	case b.After == row.After, b.Before != 0 && b.Before != row.After:
		return false
	case b.Number != 0:
		return true
	}
	// Without transaction metadata, a row that returns to its first values looks like a redelivery. Applying such a
	// cycle twice is harmless for state, and for movements that cancel out. The following may not cancel out.
	isPrompt := b.Sent-t.Last.Sent <= restartGap
	switch {
	case b.IsIgnored:
		return isPrompt
	case !b.IsMovement:
		return true
	case b.Before == 0:
		return false
	case row.HasIgnored:
		return b.Before != operators.NoRow && isPrompt
	}
	return true
}

// extendRun appends a change to the run.
func (t *tracker) extendRun(b *operators.Binlog) mark {
	t.Length++
	t.Cursor = t.Length
	key := t.formatKey("c", b.Record)
	count, _ := t.readMark(key)
	t.cell.Set(TabMark, key, &mark{Repeat: count.Repeat + 1}, 0)

	at := mark{Index: t.Length, Repeat: count.Repeat}
	key = t.formatKey("s", b.Record, b.Before)
	if _, isKnown := t.readMark(key); isKnown {
		key += operators.RowNumber(at.Index)
	}
	t.cell.Set(TabMark, key, new(at), 0)

	// If the run began within a transaction, a redelivery may bring earlier changes. They must not set the row back.
	key = t.formatKey("r", b.Row)
	if row, isKnown := t.readMark(key); !isKnown || b.Before == 0 || b.Before == row.After {
		t.cell.Set(TabMark, key, &mark{After: b.After, HasIgnored: row.HasIgnored || b.IsIgnored}, 0)
	}
	return at
}

// sweepMarks deletes a few marks of earlier runs.
func (t *tracker) sweepMarks() {
	if !t.HasStale {
		return
	}
	var stale []string
	current := operators.RowNumber(t.Number)
	t.cell.Scan(TabMark, "", t.Swept, func(key string, _ state.Visitable) bool {
		if key >= current {
			return false
		}
		stale = append(stale, key)
		return len(stale) < sweptPerRecord
	})
	for _, key := range stale {
		t.cell.Delete(TabMark, key)
		t.Swept = key
	}
	t.HasStale = len(stale) == sweptPerRecord
}

func (t *tracker) formatKey(kind string, parts ...uint64) string {
	key := operators.RowNumber(t.Number) + kind
	for _, part := range parts {
		key += operators.RowNumber(part)
	}
	return key
}

func (t *tracker) readMark(key string) (m mark, isKnown bool) {
	if stored, ok := t.cell.Get(TabMark, key).(*mark); ok {
		return *stored, true
	}
	return mark{}, false
}
