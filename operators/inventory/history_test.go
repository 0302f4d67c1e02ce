package inventory_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/movementtest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func askHistory(rig *operatortest.Rig, q *journal.Question) (*journal.Answer, error) {
	found, err := rig.Query("inventory", "history", sku, q)
	a, _ := found.(*journal.Answer)
	return a, err
}

func TestMovementsExplainTheStock(t *testing.T) {
	p := plan(t)
	rapid.Check(t, func(t *rapid.T) {
		m, stock := newMachine(t, p), event.DefaultStockPolicy()
		stock.PublishMovements = true
		m.apply(told{"policy.published", &event.PolicyPublished{Name: "stock", Stock: stock}, start})
		t.Repeat(m.actions())
		m.checkHistories()

		effects, err := m.rig.Step(journal.Kept + 7*state.Day)
		if err != nil {
			t.Fatal(err)
		}
		m.effects(effects)
		m.checkHistories()
	})
}

func (m *machine) checkHistories() {
	ask := func(q *journal.Question) (*journal.Answer, error) { return askHistory(m.rig, q) }
	for location, p := range m.stock() {
		at := hold.Place{Location: location, Pool: p.Pool}
		records := slices.DeleteFunc(slices.Clone(m.moved), func(r *event.StockMoved) bool { return r.Location != location })
		if err := movementtest.CheckShelf(at, records, ask); err != nil {
			m.t.Fatal(err)
		}
		s := m.ask("history", &journal.Question{Prefix: at.Key()}).(*journal.Answer).Shelf
		free := s.OnHand - s.Withheld - s.SafetyStock - s.Blocked
		for _, h := range s.ReservedFor {
			free -= h.Quantity
		}
		if max(0, free) != p.ATP || s.Blocked < 0 || (s.Blocked > 0) != (len(s.BlockedBy) > 0) {
			m.t.Fatalf("statement = %+v; want it to explain an ATP of %d", s, p.ATP)
		}
	}
}

// A quiet shelf's history begins with the upgrade, outlasts any number of its neighbour's movements, and ends with time.
func TestHistorySaysWhatItLacks(t *testing.T) {
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	rig, err := operatortest.NewRigAt(feature.ShelfHistory-1, 1, plan(t), start)
	check(rig, err)
	receive := func(location string, units int64) {
		check(rig.Tell("stock.received", &event.StockReceived{SKU: sku, Location: location, Quantity: units}, operatortest.Envelope{}))
	}
	want := func(movements int, opening int64, older string) {
		t.Helper()
		a, err := askHistory(rig, &journal.Question{Limit: 20})
		check(a, err)
		if h := a.Shelf.History; len(h.Movements) != movements || h.Opening != opening || h.Older != older {
			t.Fatalf("history = %+v; want %d movements after %d, and older ones %s", h, movements, opening, older)
		}
	}
	receive("a", 5)
	check(nil, rig.Raise(feature.ShelfHistory))
	want(0, 5, journal.OlderUnrecorded)
	receive("a", 2)
	for range 200 {
		receive("b", 1)
	}
	check(rig.Step(journal.Kept - state.Hour))
	want(1, 5, journal.OlderUnrecorded)
	check(rig.Step(7 * state.Day))
	want(0, 7, journal.OlderDropped)
	receive("a", 1)
	want(1, 7, journal.OlderDropped)
}
