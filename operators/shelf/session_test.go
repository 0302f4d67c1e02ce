package shelf_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/stores"
)

var skus = flag.Int("skus", 600, "SKUs of the large count, five tags each; a multiple of 10")

func newStoreAtLevel4(t *testing.T) *store {
	s := newStore(t, 2)
	rig, err := operatortest.NewRigAt(4, 2, storytest.BuildPlan(t, &stores.Feature{}), s.Now())
	checkError(t, err)
	s.Rig = rig
	return s
}

// Census, tallies, comparison and answers all take several steps. Every tenth SKU is unseen, so
// only the index can know of it.
func TestLargeCountAfterUpgrade(t *testing.T) {
	s := newStoreAtLevel4(t)
	for i := range *skus {
		s.sendEvent("product", &event.Product{SKU: fmt.Sprint("S", i), GTIN: makeGTIN(i)})
		s.sendEvent("stock.counted", &event.StockCounted{SKU: fmt.Sprint("S", i), Location: "M", Quantity: 5})
	}
	checkError(t, s.Raise(5))
	out := s.sendEvent("count.started", &event.CountStarted{Session: "C", Location: "M"})
	for i := 0; i < *skus; i += 10 {
		batch := &event.TagsRead{Reader: "H", Session: "C", Zone: fmt.Sprint("aisle-", i/10), Reads: makeReads(i+1, 6, 10)}
		for item := i + 1; item < i+10; item++ {
			batch.Reads = append(batch.Reads, makeReads(item, 1, 5)...)
		}
		out += s.sendEvent("tags.read", batch)
	}
	out += s.sendEvent("count.ended", &event.CountEnded{Session: "C"}) + s.stepClock(state.Minute)
	tenth := *skus / 10
	if got := strings.Count(out, "discrepancy"); got != 2*tenth || strings.Contains(out, "dead letter") {
		t.Errorf("%d alerts in %.300s; want %d and no dead letter", got, out, 2*tenth)
	}
	var walk []event.Difference
	for q, more := (&shelf.Question{Differences: true, Limit: 50}), true; more; {
		a := askStage[shelf.CountAnswer](s, stores.StageCount, "count", "C", q)
		if a.Count.Status != shelf.StatusDone || a.Count.Tags != int64(50*tenth) || a.Page.TotalItems != int64(*skus) || len(a.Page.Differences) > 50 {
			t.Fatalf("count = %+v with %d items, page of %d", a.Count, a.Page.TotalItems, len(a.Page.Differences))
		}
		walk, q.After, more = append(walk, a.Page.Differences...), a.Page.Next, a.Page.Next != ""
	}
	if len(walk) != 2*tenth {
		t.Fatalf("%d differences; want %d", len(walk), 2*tenth)
	}
	for i, d := range walk {
		want := fmt.Sprintf("aisle-%d: 10 of 5", i)
		if i >= tenth {
			want = ": 0 of 5"
		}
		if got := fmt.Sprintf("%s: %d of %d", d.Zone, d.Found, d.Expected); got != want {
			t.Fatalf("difference %d = %s; want %s", i, got, want)
		}
	}
	if _, err := s.Query(stores.StageShelf, "shelf", "M", &shelf.Question{After: "?"}); operators.CodeOf(err) != shelf.CodeCursorInvalid {
		t.Errorf("page after ? = %v; want %s", err, shelf.CodeCursorInvalid)
	}
}

func TestOldStockWithoutProductIsListedOnceItMoves(t *testing.T) {
	const locations = 300
	s := newStoreAtLevel4(t)
	for i := range locations {
		s.sendEvent("stock.counted", &event.StockCounted{SKU: "A", Location: fmt.Sprint("L", i), Quantity: 5})
	}
	checkError(t, s.Raise(5))
	s.sendEvent("stock.received", &event.StockReceived{SKU: "A", Location: "L0", Quantity: 1})
	s.stepClock(state.Second)
	for i := range locations {
		items := askStage[shelf.ShelfAnswer](s, stores.StageShelf, "shelf", fmt.Sprint("L", i), &shelf.Question{}).Page.Items
		if len(items) != 1 || items[0].SKU != "A" {
			t.Fatalf("items of L%d = %+v; want A", i, items)
		}
	}
}

// The antenna that names the zone's pool sorts after those of all other stores.
func TestZonesAreFoundInSteps(t *testing.T) {
	var rows []int
	for _, readers := range []int{1100, 3300} {
		s := newStore(t, 1)
		for i := range readers {
			s.sendEvent("reader", &event.Reader{Reader: fmt.Sprint("R", i), Location: "other", Role: event.RoleShelf, Zone: "floor"})
		}
		s.sendEvent("reader", &event.Reader{Reader: "Z", Location: "M", Role: event.RoleShelf, Zone: "back", Pool: "reserve"})
		s.sendEvent("product", &event.Product{SKU: "S", GTIN: makeGTIN(1)})
		s.sendEvent("count.started", &event.CountStarted{Session: "C", Location: "M"})
		s.sendEvent("tags.read", &event.TagsRead{Reader: "H", Session: "C", Zone: "back", Reads: makeReads(1, 1, 5)})
		s.sendEvent("count.ended", &event.CountEnded{Session: "C"})
		s.Peak = core.Peak{}
		s.stepClock(state.Minute)
		rows = append(rows, s.Peak.Rows)
		a := askStage[shelf.CountAnswer](s, stores.StageCount, "count", "C", &shelf.Question{})
		if items := a.Page.Items; a.Count.Status != shelf.StatusDone || len(items) != 1 || items[0].Zones[0].Pool != "reserve" {
			t.Errorf("count = %+v of %+v; want it done, with tags in the pool reserve", a.Count, items)
		}
	}
	if t.Log(rows); rows[1] > rows[0] {
		t.Errorf("rows of one message = %v; want no more with three times the readers", rows)
	}
}
