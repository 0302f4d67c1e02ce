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
)

func passDock(at state.Time, tags ...string) input { return readTags(at, "S2", dock, tags...) }

func receiveUnits(at state.Time, document, sku string, units int64) input {
	return input{at, "stock.received", &event.StockReceived{SKU: sku, Location: "S2", Quantity: units, Document: document}}
}

func receiveTransfer(at state.Time, units int64) input {
	return input{at, "stock.received", &event.StockReceived{SKU: "A", Location: "S2", Quantity: units, Document: "R", Transfer: "T"}}
}

func TestDeliveries(t *testing.T) {
	runScenarios(t, 61*minute, []scenario{
		{"complete", "S2/D=3", 0, true, []input{receiveUnits(0, "D", "A", 2), receiveUnits(0, "D", "B", 1),
			receiveUnits(0, "D", "untagged", 9), passDock(10*minute, "A1", "A2", "B1", "X1")}},
		{"mispicked", "S2/D:A-1 S2/D:B+1", 1, true, []input{passDock(0, "A1", "B1"), passDock(second, "A1"), receiveUnits(10*minute, "D", "A", 2)}},
		{"too many", "S2/D:A+1", 1, true, []input{receiveUnits(0, "D", "A", 1), passDock(minute, "A1", "A2")}},
		{"the rest follows", "S2/D=2", 1, true, []input{receiveUnits(0, "D", "A", 2), passDock(minute, "A1"), passDock(hour, "A2")}},
		{"the next one is its own", "S2/D:A-1 S2/E=2", 1, true, []input{receiveUnits(0, "D", "A", 2), passDock(minute, "A1"),
			receiveUnits(3*hour, "E", "A", 2), passDock(3*hour, "A3", "A4")}},
		{"no goods", "S2/D:A-2", 1, false, []input{receiveUnits(0, "D", "A", 2)}},
		{"no document", "S2/:A+1", 1, false, []input{passDock(0, "A1")}},
		{"lost on the way", "S1/T=2 S2/T:A-1", 1, true, []input{transferUnits(0, "S2", 2), readTags(minute, "S1", dock, "A1", "A2"),
			passDock(day, "A1"), receiveTransfer(day+hour, 2)}},
	})
}

func TestLargeDelivery(t *testing.T) {
	s := openShop(t, 5, 1)
	var tags []string
	for i := range 9000 { // more than a call has effects
		tags = append(tags, fmt.Sprint("A", i))
	}
	for batch := range slices.Chunk(tags, 1000) {
		s.sendInputs(passDock(0, batch...))
	}
	s.sendInputs(receiveUnits(10*minute, "D", "A", 9000))
	if got := s.listStanding(2 * minute); got != "S2/D=9000" {
		t.Errorf("%q; want 9000 confirmed", got)
	}
}

// The tags fill three loads. The last one begins a fourth, which has nothing of the document and so waits for its own.
func TestLongDocumentIsComparedInSteps(t *testing.T) {
	const first, last = 1_000, 7_000
	s := openShop(t, feature.Newest, 1)
	readItem := func(item, serial int) event.EpochRead {
		return event.EpochRead{EPC: fmt.Sprintf("urn:epc:id:sgtin:0614141.0%05d.%d", item, serial), Antenna: dock, Count: 1}
	}
	reads := []event.EpochRead{readItem(4_000, 2)}
	for item := first; item <= last; item++ {
		sku := fmt.Sprint("P", item)
		s.sendInputs(input{0, "product", &event.Product{SKU: sku, GTIN: event.AppendCheckDigit(fmt.Sprintf("00614141%05d", item))}})
		if item < last-1 {
			s.sendInputs(receiveUnits(0, "D", sku, 1))
		}
		if item != first {
			reads = append(reads, readItem(item, 1))
		}
	}
	for some := range slices.Chunk(reads, 250) {
		s.sendInputs(input{0, "tags.read", &event.TagsRead{Reader: "S2", Reads: some}})
	}
	s.Peak = core.Peak{}
	if got, want := s.listStanding(2*minute), "S2/D:P1000-1 S2/D:P4000+1 S2/D:P6999+1"; got != want || s.alerts != 1 {
		t.Errorf("%.200q after %d alerts; want %q after one", got, s.alerts, want)
	}
	if got := s.listStanding(hour); !strings.HasPrefix(got, "S2/:P7000+1 S2/D:") || s.alerts != 2 {
		t.Errorf("%.200q after %d alerts; want P7000 without a document in a second one", got, s.alerts)
	}
	s.checkBudget()
}

func TestManyShipmentsCostTheDockNoMore(t *testing.T) {
	measure := func(parcels int) int {
		s := openShop(t, feature.Newest, 1)
		for i := range parcels {
			s.sendInputs(captureStep(fmt.Sprint("S", i), event.StepShipped))
		}
		s.sendInputs(declareError(captureStep(fmt.Sprint("S", parcels-1), event.StepShipped)))
		for tags := range slices.Chunk(listTags(0, parcels), 250) {
			s.sendInputs(readTags(second, "S1", dock, tags...))
		}
		s.Peak = core.Peak{}
		if got := s.listStanding(2 * hour); got != "S1/:A+1" || s.Forgotten["shipment_times"] != parcels-256 {
			t.Errorf("%d parcels: %q, with %v forgotten; want only the void one as surplus, and the times beyond 256", parcels, got, s.Forgotten)
		}
		return s.Peak.Rows
	}
	few, many := measure(300), measure(6_000)
	t.Log(few, many)
	if many > 2*few {
		t.Errorf("a message reads %d rows, and %d with twenty times the shipments", few, many)
	}
}

func TestLateDocumentIsMatchedInSteps(t *testing.T) {
	measure := func(days int) int {
		s := openShop(t, feature.Newest, 1)
		s.sendInputs(passDock(0, "A9000"))
		for i, tag := range listTags(0, 24*days) {
			at := state.Time(i+1) * hour
			s.sendInputs(receiveUnits(at, tag, "A", 1), passDock(at, tag))
		}
		s.followOutput(s.Step(2 * hour))
		s.sendInputs(receiveUnits(0, "late", "A", 1))
		s.Peak = core.Peak{}
		s.followOutput(s.Step(2 * minute))
		// The first load's alert may be too old to be looked up.
		if got := s.joinStanding(); strings.Contains(got, ":") || !strings.Contains(got, "S2/late=1") {
			t.Errorf("after %d days: %q; want all confirmed", days, got)
		}
		return s.Peak.Rows
	}
	few, many := measure(4), measure(28)
	t.Log(few, many)
	if many > 2*few {
		t.Errorf("a message reads %d rows, and %d if the document is seven times as late", few, many)
	}
}

func TestStepsDoNotChangeAMatch(t *testing.T) {
	setWindow := func(at, window state.Time) input {
		rules := event.DefaultStockPolicy()
		rules.Gates.DockWindow = window
		return input{at, "policy.published", &event.PolicyPublished{Name: "stock", Stock: rules}}
	}
	runScenarios(t, 0, []scenario{
		{"the door was offline", "S2/:A+1 S2/:A+1 S2/D:B+1", 4, false, []input{receiveUnits(26*hour, "D", "A", 1), passDock(30*hour, "X1"),
			passDock(0, "A1"), passDock(15*hour, "A2"), passDock(28*hour, "A3", "B1")}},
		{"the window was cut", "S2/:A+1 S2/D=1 S2/E:A-1", 2, false, []input{setWindow(0, 2*day), receiveUnits(0, "D", "A", 1),
			passDock(30*minute, "A1"), setWindow(2*hour, hour), receiveUnits(10*hour, "E", "A", 1), passDock(hour, "A2")}},
	})
}

func TestTransferIsBookedOnceAndByPolicy(t *testing.T) {
	sent, seen, received := transferUnits(0, "S2", 3), passDock(hour, "A1", "A2"), receiveTransfer(2*hour, 3)
	for i, c := range []struct {
		book   bool
		want   int64
		inputs []input
	}{
		{false, 0, []input{sent, seen}},
		{true, 2, []input{sent, seen}},
		{true, 2, []input{seen, sent}},
		{true, 3, []input{sent, seen, received}},
		{true, 3, []input{sent, received, seen}},
		{true, 3, []input{received, seen, sent}},
		{true, 3, []input{sent, seen, passDock(2*hour, "A3", "A4")}},
	} {
		s, rules := openShop(t, 5, 2), event.DefaultStockPolicy()
		rules.Gates.BookTransfers = c.book
		s.sendInputs(input{0, "policy.published", &event.PolicyPublished{Name: "stock", Stock: rules}})
		s.sendInputs(c.inputs...)
		s.followOutput(s.Step(hour))
		if got := s.onHand["S2A"]; got != c.want {
			t.Errorf("case %d: %d on hand; want %d", i, got, c.want)
		}
	}
}
