package hold_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// oneRow is a context with the row of [Tombstones].
type oneRow struct {
	operators.Context
	row state.Visitable
	now state.Time
}

func (c *oneRow) Level() uint8                                       { return feature.Tombstones }
func (c *oneRow) LogTime() state.Time                                { return c.now }
func (c *oneRow) Row(*state.Table, string) state.Visitable           { return c.row }
func (c *oneRow) SetRow(_ *state.Table, _ string, v state.Visitable) { c.row = v }

func TestTombstonesMakeRoomAndRollBack(t *testing.T) {
	var few hold.Tombstones
	c := &oneRow{now: state.Day}
	for i := range hold.MaxTombstones {
		before := c.row
		few.Add(c, "undone", state.Day)
		if c.row = before; !few.Add(c, fmt.Sprint(i), state.Time(1+i%2)*state.Day) || few.Has(c, "undone", state.Day) {
			t.Fatalf("tombstone %d was refused, or one that was rolled back is there", i)
		}
	}
	if few.Add(c, "more", state.Day) {
		t.Error("a full list took another")
	}
	full := c.row.(*hold.TombstoneList).Packed
	kept := string(full)
	if c.now += state.Day + hold.TombstoneGrace; !few.Add(c, "more", state.Day) || string(full) != kept {
		t.Error("expired tombstones made no room, or the replaced row has changed")
	}
	for i := range hold.MaxTombstones {
		if got := few.Has(c, fmt.Sprint(i), state.Time(1+i%2)*state.Day); got != (i%2 == 1) {
			t.Errorf("Has(%d) = %t", i, got)
		}
	}
}
