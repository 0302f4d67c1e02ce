package statistics

import (
	"maps"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// unitCounter sums the units of totals by outcome.
type unitCounter struct {
	daily Daily[Total]
	added operators.In[Total]
}

func (o *unitCounter) Declare(d *operators.Declaration) {
	table := operators.Keeps[Total](d, "sums", operators.MaxRows(10))
	o.added = operators.On(d, "added", func(c operators.Context, e *Total) error {
		Add(c, table, &o.daily, Total{Outcome: e.Outcome}, func(sum *Total) { sum.Units += e.Units })
		return nil
	})
}

func TestAdd(t *testing.T) {
	events := []Total{
		{Outcome: "a", Units: 1}, {Outcome: "b", Units: 2}, {Outcome: "c", Units: 4}, {Outcome: "d", Units: 8},
		{Outcome: "a", Units: 16}, {Outcome: "b", Units: -2},
	}
	for name, test := range map[string]struct {
		daily     Daily[Total]
		want      map[string]int64
		forgotten int
	}{
		"no limit":    {Daily[Total]{}, map[string]int64{"a": 17, "c": 4, "d": 8}, 0},
		"keeps empty": {Daily[Total]{KeepsEmpty: true}, map[string]int64{"a": 17, "b": 0, "c": 4, "d": 8}, 0},
		"overflows":   {Daily[Total]{MaxRows: 2}, map[string]int64{"a": 17, Other: 12}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			o := &unitCounter{daily: test.daily}
			o.daily.RowKey = func(sum *Total) string { return sum.Outcome }
			o.daily.Overflow = func(sum *Total) { sum.Outcome = Other }
			o.daily.OverflowLabel = "outcomes"
			b := topology.New("daily")
			topology.Source(b, "in", topology.Add(b, "units", o).added, func(*Total) string { return "all" })
			plan, err := b.Build()
			check(err)
			rig, err := operatortest.NewRig(plan, 20_000*state.Day)
			check(err)
			for _, e := range events {
				_, err := rig.Tell("added", &e, operatortest.Envelope{})
				check(err)
			}
			got := map[string]int64{}
			check(rig.Rows("units", "all", func(_ *state.Table, _ string, row state.Visitable) {
				if sum, isSum := row.(*Total); isSum {
					got[sum.Outcome] = sum.Units
				}
			}))
			if forgotten := rig.Forgotten["outcomes"]; !maps.Equal(got, test.want) || forgotten != test.forgotten {
				t.Errorf("sums = %v, with %d forgotten; want %v, with %d", got, forgotten, test.want, test.forgotten)
			}
		})
	}
}
