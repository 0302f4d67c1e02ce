package changelog_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core/internal/changelog"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
)

func openPartition() state.Cell {
	return memstate.New([]*state.Table{changelog.TabRun, changelog.TabMark}, codec.New()).Cell(state.CellID{Key: "p"})
}

func TestEventsOfRecordShareRepeatThatRedriveFinds(t *testing.T) {
	cell := openPartition()
	for n, want := range []uint64{0, 0, 1, 1, 2} {
		before, after := uint64(3+n%2), uint64(4-n%2)
		for index := range int64(2) {
			e := operators.Event{ID: fmt.Sprint(after, "/", index), Change: &operators.Change{
				Binlog: &operators.Binlog{Position: "1", Record: after, Before: before, After: after, HasDefaultID: true}}}
			cause := operators.Cause{ID: e.ID, Index: index}
			changelog.Track(cell, e.Change, &cause, 0)
			if got := e.FindRepeat(cause.ID); got != want {
				t.Errorf("record %d: FindRepeat(%s) = %d; want %d", n, cause.ID, got, want)
			}
		}
	}
}

func TestMirrorContinuesTheRun(t *testing.T) {
	cell := openPartition()
	for n, want := range []uint64{0, 0, 1, 1} {
		if n == 2 {
			mirror := openPartition()
			changelog.ImportRun(mirror, changelog.ExportRun(cell, ""))
			cell = mirror
		}
		before, after := uint64(3+n%2), uint64(4-n%2)
		b := &operators.Binlog{Position: "1", Record: after, Before: before, After: after}
		if got := changelog.Track(cell, &operators.Change{Binlog: b}, &operators.Cause{}, 0).Binlog.Repeat; got != want {
			t.Errorf("record %d is repeat %d; want %d", n, got, want)
		}
	}
}

func TestMarksOfEarlierRunsAreDeleted(t *testing.T) {
	cell := openPartition()
	for n := range uint64(150) { // 100 rows at one position, then single rows
		b := &operators.Binlog{Position: operators.RowNumber(max(n, 99)), Record: n, Row: n}
		changelog.Track(cell, &operators.Change{Binlog: b}, &operators.Cause{}, 0)
		if want, isChecked := map[uint64]int{0: 0, 99: 300, 149: 0}[n]; isChecked && cell.Count(changelog.TabMark) != want {
			t.Errorf("marks after record %d = %d; want %d", n, cell.Count(changelog.TabMark), want)
		}
	}
}

func TestOnlyAResumedTransactionGetsALaterTime(t *testing.T) {
	cell := openPartition()
	for _, record := range []struct {
		what, position        string
		committed, sent, want state.Time // seconds
	}{
		{"the file's first transaction", "a 1 ", 100, 100, 100},
		{"one that overlapped the first", "a 2 ", 90, 105, 90},
		{"a later one", "a 3 ", 200, 200, 200},
		{"a long one", "a 4 ", 150, 210, 150},
		{"a compressed one", "a 5 ", 300, 300, 300},
		{"the same, resumed", "a 5 ", 10, 310, 300},
		{"its next record", "a 5 ", 10, 310, 300},
		{"one that was resumed before its first record here", "a 6 ", 10, 400, 300},
		{"a long one in the next file", "b 1 ", 50, 500, 50},
	} {
		b := &operators.Binlog{Position: record.position, Committed: record.committed * state.Second,
			Sent: record.sent * state.Second}
		cause := operators.Cause{Time: b.Committed}
		changelog.Track(cell, &operators.Change{Binlog: b}, &cause, b.Sent)
		if got := cause.Time / state.Second; got != record.want {
			t.Errorf("%s: time = %d; want %d", record.what, got, record.want)
		}
	}
}
