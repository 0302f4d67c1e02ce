package pebblestate

import (
	"slices"
	"testing"

	"anabranch.dev/state"
)

// deepItem notes the steps that it is asked for.
type deepItem struct {
	item
	steps []int
}

func (d *deepItem) WarmStep(n int) { d.steps = append(d.steps, n) }

func TestWarmLoadsOnlyOpenColdCells(t *testing.T) {
	s := start(t, Options{Dir: t.TempDir()})
	defer func() {
		if err := s.end(); err != nil {
			t.Error(err)
		}
	}()
	open, closed, absent := state.CellID{Key: "open"}, state.CellID{Key: "closed"}, state.CellID{Shard: 9, Key: "absent"}
	s.Cell(closed).Set(testTables[0], "", &item{}, 0)
	s.Commit(1)
	row := &deepItem{}
	s.Cell(open).Set(testTables[0], "", row, 0)
	ids := []state.CellID{absent, open, closed, open}

	s.Warm(ids)
	if row.steps != nil {
		t.Errorf("steps of a cell in use = %v; want none", row.steps)
	}
	for range coldUses + 1 {
		s.Cell(state.CellID{Key: "other"})
	}
	before := s.counts
	s.Warm(ids)
	if !slices.Equal(row.steps, []int{1, 2, 3}) {
		t.Errorf("steps of a cold cell that is named twice = %v; want [1 2 3]", row.steps)
	}
	if s.counts != before || s.cells.findCell(hashCell(closed), closed) != nil {
		t.Errorf("counts = %+v; want %+v, and no cell opened", s.counts, before)
	}
}

func TestWarmLoadsTheCellsThatHaveFollowedTwice(t *testing.T) {
	s := start(t, Options{Dir: t.TempDir()})
	defer func() {
		if err := s.end(); err != nil {
			t.Error(err)
		}
	}()
	ids := []state.CellID{{Key: "named"}, {Shard: 3, Key: "second"}, {Shard: 1, Key: "third"}, {Key: "fourth"}}
	rows := make([]deepItem, len(ids))
	listWarmed := func() (keys []string) {
		for range coldUses + 1 {
			s.Cell(state.CellID{Key: "other"})
		}
		s.Warm(ids[:1])
		for i := range rows {
			if rows[i].steps != nil {
				keys = append(keys, ids[i].Key)
			}
			rows[i].steps = nil
		}
		return keys
	}
	s.Warm(nil)
	for _, want := range [][]string{{"named"}, {"named", "second", "third"}} {
		for i, id := range ids {
			s.Cell(id).Set(testTables[0], "", &rows[i], 0)
		}
		if got := listWarmed(); !slices.Equal(got, want) {
			t.Errorf("warmed cells = %v; want %v", got, want)
		}
	}
	s.Cell(ids[0])
	if got := listWarmed(); len(got) != 1 {
		t.Errorf("warmed cells after another follower = %v; want only the named one", got)
	}
}
