package gate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/stores"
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

// passCrowd has any number of tags leave at one time.
func (s *shop) passCrowd(at state.Time, count int) {
	for tags := range slices.Chunk(listTags(0, count), 250) {
		s.sendInputs(passExit(at, tags...))
	}
}

func (s *shop) checkBudget() {
	s.t.Helper()
	s.t.Log(s.Peak)
	if err := s.Peak.CheckBudget(); err != nil {
		s.t.Error(err)
	}
}

// The tags are read late, so all sales must be passed before the shipment is found, or none.
func TestBestsellerCostsNoMoreAtTheExit(t *testing.T) {
	measure := func(sales int) (rows []int) {
		s := openShop(t, feature.Newest, 1)
		s.sendInputs(placeOrder(0), shipOrder(minute))
		for i := range state.Time(sales) {
			s.sendInputs(sellUnits(7*minute+i*state.Millisecond, "S1", 1))
		}
		rows = append(rows, s.measureRows(passExit(30*second, "A1")), s.measureRows(passExit(40*second, "A2")))
		if got := s.listStanding(minute); got != "A2" || s.alerts != 1 {
			t.Errorf("after %d sales, %d alerts name %q; want one with A2", sales, s.alerts, got)
		}
		return rows
	}
	few, many := measure(260), measure(26_000)
	t.Log(few, many)
	for i, name := range []string{"a shipped tag", "an unsold tag"} {
		if many[i] > 2*few[i] {
			t.Errorf("%s reads %d rows, and %d after a hundred times the sales", name, few[i], many[i])
		}
	}
}

func TestCrowdCostsALateTagOrSaleNoMore(t *testing.T) {
	measure := func(tags int) []int {
		s := openShop(t, feature.Newest, 1)
		s.sendInputs(sellUnits(0, "S1", int64(tags)))
		s.passCrowd(minute, tags)
		rows := []int{s.measureRows(passExit(30*second, "A900000")), s.measureRows(sellUnits(second, "S1", 1))}
		if got := s.listStanding(minute); got != "" || s.alerts != 1 {
			t.Errorf("among %d tags, %.80q are unsold after %d alerts; want none after one", tags, got, s.alerts)
		}
		return rows
	}
	few, many := measure(260), measure(26_000)
	t.Log(few, many)
	for i, name := range []string{"a late tag", "a late sale"} {
		if many[i] > 2*few[i] {
			t.Errorf("%s reads %d rows, and %d among a hundred times the tags", name, few[i], many[i])
		}
	}
}

// A9000 is the parcel and A9001 is stolen. The shipment is told late.
func TestShipmentCoversTheNearestTagInACrowd(t *testing.T) {
	crowd := []input{sellUnits(20*minute, "S1", 300), passExit(21*minute, listTags(0, 300)...), passExit(hour, "A9000")}
	order := []input{{0, "stock.counted", &event.StockCounted{SKU: "A", Location: "S1", Quantity: 1_000}}, placeOrder(0)}
	shipment := shipOrder(hour + 10*second)
	runScenarios(t, 0, []scenario{
		{"before a theft", "A9001", 2, false, slices.Concat(order, crowd,
			[]input{passExit(5*hour, "A9001"), passExit(6*hour, "X1"), shipment})},
		{"after a theft", "A9001", 2, false, slices.Concat(order, []input{passExit(10*minute, "A9001")}, crowd,
			[]input{passExit(2*hour, "X1"), shipment})},
	})
}

func TestOneStepEndsManyShortSearches(t *testing.T) {
	const buyers, steps = 200, 20
	s := openShop(t, feature.Newest, 1)
	countSearches := func() (n int) {
		if err := s.Rows(stores.StageGate, "S1", func(table *state.Table, _ string, _ state.Visitable) {
			if strings.Contains(table.String(), "searches") {
				n++
			}
		}); err != nil {
			t.Fatal(err)
		}
		return n
	}
	s.sendInputs(sellUnits(7*minute-second, "S1", buyers))
	for i := range state.Time(300) {
		s.sendInputs(sellUnits(7*minute+i*state.Millisecond, "S1", 1))
	}
	s.sendInputs(passExit(8*minute, "X1"), passExit(30*second, "A9000"))
	s.passCrowd(8*minute, buyers)
	before := countSearches()
	s.followOutput(s.Step(steps * state.Millisecond))
	if after := countSearches(); before != buyers+1 || after != 0 {
		t.Errorf("%d searches wait, and %d after %d steps; want %d and none", before, after, steps, buyers+1)
	}
	if got := s.listStanding(minute); got != "A9000" {
		t.Errorf("%.80q are unsold; want A9000", got)
	}
}

func TestOnlyThievesAlertInACrowd(t *testing.T) {
	const buyers, end = 1_200, 20 * minute
	var inputs []input
	for i, tag := range listTags(0, buyers) {
		at := state.Time(i) * end / buyers
		inputs = append(inputs, sellUnits(at, "S1", 1), passExit(at+second/2, tag))
	}
	runScenariosAt(t, feature.Newest, second, []scenario{
		{"without a sale", "A9000", 1, false, slices.Concat(inputs, []input{passExit(end, "A9000")})},
		{"with the next buyer's", "A9000", 1, false, slices.Concat(inputs, []input{sellUnits(end+minute, "S1", 1),
			passExit(end+50*second, "A9000"), passExit(end+70*second, "A9001")})},
		{"paid, and told late", "A9000", 2, false, slices.Concat(inputs, []input{passExit(end, "A9000"),
			passExit(end+minute, "A9001"), passExit(end+2*minute, "X1"), sellUnits(end+50*second, "S1", 1)})},
	})
}

func TestLateSaleWithdrawsAlertsInSteps(t *testing.T) {
	const tags = 5_000
	s := openShop(t, feature.Newest, 1)
	s.passCrowd(minute, tags)
	s.followOutput(s.Step(minute))
	s.Peak = core.Peak{}
	s.sendInputs(sellUnits(0, "S1", tags))
	if got := s.listStanding(minute); got != "" || s.alerts != 1 {
		t.Errorf("after %d alerts, %.80q are unsold; want none after one", s.alerts, got)
	}
	if s.Forgotten["ranked_passages"] != 0 {
		t.Errorf("forgotten: %v; want nothing, since the tags come likeliest first", s.Forgotten)
	}
	s.checkBudget()
}

func TestLargeOfferCountsWhatItDoesNotRank(t *testing.T) {
	s := openShop(t, feature.Newest, 1)
	s.passCrowd(0, 300)
	s.sendInputs(passExit(2*hour, "X1"), sellUnits(minute, "S1", 100))
	if got, n := len(strings.Fields(s.listStanding(minute))), s.Forgotten["ranked_passages"]; got != 200 || n != 1 {
		t.Errorf("%d tags are unsold, and %d steps were not ranked; want 200 and 1", got, n)
	}
}

// The late tag takes a buyer's sale, who takes a later buyer's, and so on for two hours.
func TestLongChainGoesOnInSteps(t *testing.T) {
	judge := func(level uint64) (*shop, string) {
		s := openShop(t, level, 1)
		for i, tag := range listTags(0, 720) {
			at := state.Time(i) * 10 * second
			s.sendInputs(sellUnits(at, "S1", 1))
			if i >= 6 {
				s.sendInputs(passExit(at+second, tag))
			}
		}
		s.sendInputs(passExit(121*minute, listTags(0, 6)...))
		s.Peak = core.Peak{}
		s.sendInputs(passExit(65*second, "A9000"))
		return s, s.listStanding(hour)
	}
	_, want := judge(feature.SteppedScans - 1)
	s, got := judge(feature.SteppedScans)
	if got != want || s.alerts != 1 {
		t.Errorf("%d alerts name %q; want one with %q, as in one call", s.alerts, got, want)
	}
	s.checkBudget()
}

// A1 is carried in and returned, while the buyer of A9000 is still in the store.
func TestReturnInACrowd(t *testing.T) {
	for _, c := range []struct {
		name      string
		crowd     state.Time
		want      string
		forgotten int
	}{
		{"of yesterday", 2 * minute, "A1", 0},
		{"of the last minutes", day - 10*minute, "", 1},
	} {
		s := openShop(t, feature.Newest, 1)
		s.sendInputs(sellUnits(0, "S1", 1), passExit(minute, "A1"), sellUnits(c.crowd, "S1", 2_500))
		for tags := range slices.Chunk(listTags(2, 2_502), 250) {
			s.sendInputs(passExit(c.crowd+second, tags...))
		}
		s.Peak = core.Peak{}
		s.sendInputs(passExit(day, "A1"), sellUnits(day+30*second, "S1", 1), returnUnit(day+minute, ""),
			passExit(day+2*minute, "A9000"), passExit(day+5*minute, "A1"))
		if got, n := s.listStanding(hour), s.Forgotten["exit_comparisons"]; got != c.want || n != c.forgotten {
			t.Errorf("%s: %.80q are unsold, and %d comparisons forgotten; want %q and %d", c.name, got, n, c.want, c.forgotten)
		}
		s.checkBudget()
	}
}

func TestReturnLeavesTheSaleOfAWaitingTag(t *testing.T) {
	s := openShop(t, feature.Newest, 1)
	for i := range state.Time(300) {
		s.sendInputs(sellUnits(i*state.Millisecond, "S1", 1))
	}
	s.passCrowd(second, 300)
	s.sendInputs(sellUnits(10*second, "S1", 1), passExit(20*second, "A9000"), returnUnit(20*second, ""))
	if got, n := s.listStanding(hour), s.Forgotten["exit_comparisons"]; got != "" || n != 1 {
		t.Errorf("%.80q are unsold, and %d comparisons forgotten; want none and 1", got, n)
	}
}

func TestLongIncidentIsReportedInSteps(t *testing.T) {
	measure := func(unsold int) int {
		s := openShop(t, feature.Newest, 1)
		s.passCrowd(0, unsold)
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
