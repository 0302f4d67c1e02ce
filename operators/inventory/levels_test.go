package inventory_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// Level 5 has a row for each movement, document and ended claim. Level 6 packs some of them, and
// must book and answer alike: when they overflow, when they expire, and after a raise. Deficits, which
// they settle differently, are kept away by a reserve.
func TestLevelsBookAlike(t *testing.T) {
	const steps = 3000
	for seed, raiseAt := range []int{0, 0, steps / 10, steps / 2} {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		old, raised := newRigAt(t, 5), newRigAt(t, 5)
		stockReserve(t, old)
		stockReserve(t, raised)
		for step := range steps {
			if step == raiseAt {
				if err := raised.Raise(6); err != nil {
					t.Fatal(err)
				}
			}
			pause := state.Minute / 2
			if step%250 == 249 { // well clear of the moments of expiry, which differ by hours
				pause = []state.Time{3 * state.Day, 3 * state.Day, 40 * state.Day}[random.IntN(3)]
			}
			kind, e := randomStockEvent(random)
			age := state.Time(random.IntN(20)) * state.Minute
			want, got := bookEvent(t, old, kind, e, age, pause), bookEvent(t, raised, kind, e, age, pause)
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, step %d, %s %+v:\n got %s\nwant %s", seed, step, kind, e, got, want)
			}
		}
	}
}

func newRigAt(t *testing.T, level uint64) *operatortest.Rig {
	t.Helper()
	rig, err := operatortest.NewRigAt(level, 1, plan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	return rig
}

// reserve is withheld at each store, so that claims still compete for a few units.
const reserve = 1000

func stockReserve(t *testing.T, rig *operatortest.Rig) {
	t.Helper()
	for n := range 3 {
		location := fmt.Sprint("store-", n)
		bookEvent(t, rig, "stock.counted", &event.StockCounted{SKU: sku, Location: location, Quantity: reserve}, state.Hour, 0)
		bookEvent(t, rig, "stock.withheld", &event.StockWithheld{SKU: sku, Location: location, Quantity: reserve}, 0, 0)
	}
}

// randomStockEvent draws names from small sets, so that many events are repeats.
func randomStockEvent(random *rand.Rand) (kind string, e state.Visitable) {
	location, units := fmt.Sprint("store-", random.IntN(3)), 1+random.Int64N(3)
	document, order := fmt.Sprint(random.IntN(300)), fmt.Sprint(random.IntN(30))
	parts := []event.HoldPart{{Line: 1, Location: location, Pool: "store", Quantity: units}}
	switch random.IntN(10) {
	case 0:
		return "stock.counted", &event.StockCounted{SKU: sku, Location: location, Quantity: reserve + random.Int64N(12), Document: document}
	case 1, 2:
		return "stock.received", &event.StockReceived{SKU: sku, Location: location, Quantity: 2 * units, Document: document}
	case 3, 4:
		return "hold.asked", &event.HoldRequested{Order: order, Attempt: 1, Round: 1, Final: true, Resource: sku, Parts: parts}
	case 5:
		return "hold.released", &event.HoldReleased{Order: order, Attempt: 1, Round: 1, Resource: sku, Number: random.Int64N(3)}
	case 6, 7:
		return "hold.settled", &event.HoldSettled{Order: order, Attempt: 1, Resource: sku, Document: document[:1], Parts: parts}
	}
	return "goods.moved", &event.GoodsMoved{SKU: sku, Kind: inventory.KindSale, Location: location, Quantity: units, Document: document}
}

// bookEvent sends an event, lets time pass, and describes all that came of it and the books.
func bookEvent(t *testing.T, rig *operatortest.Rig, kind string, e state.Visitable, age, pause state.Time) (seen []string) {
	t.Helper()
	told, err := rig.Tell(kind, e, operatortest.Envelope{Time: rig.Now() - age})
	if err != nil {
		t.Fatal(err)
	}
	later, err := rig.Step(pause)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range append(told.Records, later.Records...) {
		if told, ok := r.Payload.Value.(*event.AlertRegistered); ok {
			told.Stock = nil // from level 6 it repeats the alert
		}
		seen = append(seen, fmt.Sprintf("%s %s %+v", r.Type, r.Key, r.Payload.Value))
	}
	books, err := rig.Query("inventory", "ledger", sku, &inventory.LedgerQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	return append(seen, fmt.Sprintf("duplicate=%t %+v", told.Duplicate, books))
}

// A sale that was stamped ahead of log time passes the age limit of events for a little longer.
func TestDocumentOutlastsTheAgeLimit(t *testing.T) {
	rig := newRigAt(t, 6)
	sale := &event.GoodsMoved{SKU: sku, Kind: inventory.KindSale, Location: "a", Quantity: 1, Document: "T1"}
	first := bookEvent(t, rig, "goods.moved", sale, 0, inventory.DocumentsKept+5*state.Minute)
	again := bookEvent(t, rig, "goods.moved", sale, 0, state.Minute)
	if want := first[len(first)-1:]; !reflect.DeepEqual(again, want) {
		t.Errorf("after the repeat: %s; want only %s", again, want)
	}
}

// Level 5 keeps found units beside later deliveries. After a raise the next addition settles them.
func TestDeficitOfLevel5(t *testing.T) {
	rig := newRigAt(t, 5)
	receive := func(wantOnHand, wantDeficit int64) {
		t.Helper()
		bookEvent(t, rig, "stock.received", &event.StockReceived{SKU: sku, Location: "a", Quantity: 10}, 0, state.Minute)
		if p := readPlace(t, rig); p.OnHand != wantOnHand || p.Deficit != wantDeficit {
			t.Fatalf("stock = %+v; want %d on hand and a deficit of %d", p, wantOnHand, wantDeficit)
		}
	}
	bookEvent(t, rig, "goods.moved", &event.GoodsMoved{SKU: sku, Kind: inventory.KindSale, Location: "a", Quantity: 3}, 0, state.Minute)
	receive(10, 3)
	if err := rig.Raise(6); err != nil {
		t.Fatal(err)
	}
	receive(17, 0)
}

// The engine goes on numbering the levels of old shelves, and has no row for those of new ones.
func TestLevelsAreNumberedThroughARaise(t *testing.T) {
	const oldShelves, shelves = 20, 40
	rig, numbers := newRigAt(t, 6), map[string]uint64{}
	receive := func(shelves int, pause state.Time) {
		t.Helper()
		var all []*operators.Record
		for n := range shelves {
			told, err := rig.Tell("stock.received", &event.StockReceived{SKU: sku, Location: fmt.Sprint("store-", n), Quantity: 1}, operatortest.Envelope{})
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, told.Records...)
		}
		later, err := rig.Step(pause)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range append(all, later.Records...) {
			if r.Type != "stock.level" {
				continue
			}
			numbers[r.Key]++
			if r.Number != numbers[r.Key] {
				t.Fatalf("the level of %s has the number %d; want %d", r.Key, r.Number, numbers[r.Key])
			}
		}
	}
	receive(oldShelves, state.Minute)
	if err := rig.Raise(feature.ShelfNumbers); err != nil {
		t.Fatal(err)
	}
	receive(shelves, state.Minute)
	receive(shelves, state.Minute)
	if old, added := numbers[sku+"/store-0/store"], numbers[sku+"/store-39/store"]; old != 3 || added != 2 {
		t.Errorf("an old shelf has %d levels, and a new one %d; want 3 and 2", old, added)
	}
	counting := 0
	if err := rig.Rows("inventory", sku, func(_ *state.Table, _ string, row state.Visitable) {
		if s, isShelf := row.(*inventory.Shelf); isShelf && s.LevelNumber > 0 {
			counting++
		}
	}); err != nil || counting != shelves-oldShelves {
		t.Errorf("%d shelves keep their own number, %v; want %d", counting, err, shelves-oldShelves)
	}
}
