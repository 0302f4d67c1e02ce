package gate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/feature"
	"anabranch.dev/state"
)

func listTags(from, to int) (tags []string) {
	for i := from; i < to; i++ {
		tags = append(tags, fmt.Sprint("A", i))
	}
	return tags
}

// measureRows returns the most rows of a message that follows from an input within a second.
func (s *shop) measureRows(in input) int {
	s.t.Helper()
	s.followOutput(s.Step(max(0, start+in.at-s.Now())))
	s.Peak = core.Peak{}
	s.sendInputs(in)
	s.followOutput(s.Step(second))
	return s.Peak.Rows
}

// Each buyer leaves with their tag, so only the latest sale has a unit for the next.
func TestBestsellerCostsNoMoreAtTheExit(t *testing.T) {
	measure := func(sales int) (rows []int) {
		s := openShop(t, feature.Newest, 1)
		for i, tags := range slices.Collect(slices.Chunk(listTags(0, sales), 50)) {
			at := state.Time(i) * 20 * minute * 50 / state.Time(sales)
			s.sendInputs(sellUnits(at, "S1", 1))
			for j := 1; j < len(tags); j++ {
				s.sendInputs(sellUnits(at+state.Time(j), "S1", 1))
			}
			s.sendInputs(passExit(at+second, tags...))
		}
		rows = append(rows, s.measureRows(sellUnits(21*minute, "S1", 1)), s.measureRows(passExit(21*minute+2*second, "A900000")),
			s.measureRows(passExit(21*minute+10*second, "A900001")), s.measureRows(returnUnit(22*minute, "")))
		if got := s.listStanding(minute); got != "A900001" {
			t.Errorf("after %d sales, %.80q are unsold; want only the tag without a sale", sales, got)
		}
		if s.Forgotten["exit_comparisons"] == 0 {
			t.Errorf("after %d sales, no comparison counts as cut short", sales)
		}
		return rows
	}
	few, many := measure(1_100), measure(3_300)
	t.Log(few, many)
	for i, name := range []string{"a sale", "a sold tag", "an unsold tag", "a return"} {
		if many[i] > 2*few[i] {
			t.Errorf("%s reads %d rows, and %d after three times the sales", name, few[i], many[i])
		}
	}
}

func TestLongIncidentIsReportedInSteps(t *testing.T) {
	measure := func(unsold int) int {
		s := openShop(t, feature.Newest, 1)
		for tags := range slices.Chunk(listTags(0, unsold), 250) {
			s.sendInputs(passExit(0, tags...))
		}
		s.followOutput(s.Step(2 * second))
		rows := s.measureRows(passExit(3*second, "A900000"))
		if got := len(strings.Fields(s.listStanding(minute))); got != unsold+1 || s.alerts != 1 {
			t.Errorf("%d alerts name %d tags; want one with %d", s.alerts, got, unsold+1)
		}
		return rows
	}
	few, many := measure(50), measure(5_000)
	t.Log(few, many)
	if many > 2*few {
		t.Errorf("a further tag reads %d rows, and %d in an incident of a hundred times the tags", few, many)
	}
}

func TestIncidentGoesOnAcrossUpgrade(t *testing.T) {
	s := openShop(t, feature.SteppedScans-1, 1)
	s.sendInputs(passExit(0, "A1", "A2"), passExit(second, "A3"))
	if err := s.Raise(feature.SteppedScans); err != nil {
		t.Fatal(err)
	}
	s.sendInputs(passExit(2*second, "A4"), sellUnits(3*second, "S1", 1, "A1"))
	if got := s.listStanding(minute); got != "A2 A3 A4" || s.alerts != 1 {
		t.Errorf("%d alerts name %q; want one with A2 A3 A4", s.alerts, got)
	}
}
