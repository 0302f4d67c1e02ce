package inventory_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// indexedStock is what the list index knows of an SKU.
type indexedStock struct {
	changed state.Time
	tags    []string
	edition uint64
	reads   int // of all shelves
}

func (x *indexedStock) Add(_ string, at state.Time) { x.changed, x.tags, x.reads = at, nil, x.reads+1 }
func (x *indexedStock) Tag(filter, value string)    { x.tags = append(x.tags, filter+"="+value) }
func (*indexedStock) ReadAgain(state.Time)          {}
func (*indexedStock) IsWanted() bool                { return false }
func (*indexedStock) Selects(_, _ string) bool      { return true }
func (*indexedStock) Show(state.Visitable)          {}

func (x *indexedStock) KeepItems(edition uint64, changed state.Time) bool {
	if edition != x.edition {
		x.edition = edition
		return false
	}
	x.changed = max(x.changed, changed)
	return true
}

// follow updates the index, and compares it with a new one.
func (x *indexedStock) follow(t *testing.T, rig *operatortest.Rig, lister operators.Lister) {
	t.Helper()
	var fresh indexedStock
	rig.ReadKey("inventory", sku, func(r operators.Reader) {
		lister.Lists()[0].Read(r, x)
		lister.Lists()[0].Read(r, &fresh)
	})
	if x.changed != fresh.changed || !slices.Equal(x.tags, fresh.tags) {
		t.Fatalf("the index has %s and %d tags; want %s and %d", x.changed, len(x.tags), fresh.changed, len(fresh.tags))
	}
}

func openListedRig(t *testing.T, level uint64) (*operatortest.Rig, operators.Lister) {
	t.Helper()
	p := plan(t)
	rig, err := operatortest.NewRigAt(level, 1, p, start)
	if err != nil {
		t.Fatal(err)
	}
	return rig, p.Stage("inventory").Operator.(operators.Lister)
}

// Events come out of order, shelves are added, and the level rises. Long documents split and join the shelves' row.
func TestSummaryGivesWhatShelvesDo(t *testing.T) {
	for seed := range 4 {
		rig, lister := openListedRig(t, feature.ShelfSummaries-1)
		random, index := rand.New(rand.NewPCG(uint64(seed), 1)), new(indexedStock)
		for n := range 400 {
			if n == 40*seed {
				err := rig.Raise(feature.ShelfSummaries)
				if err != nil {
					t.Fatal(err)
				}
			}
			location, document := fmt.Sprint("store-", random.IntN(2+n/5)), fmt.Sprint(n)
			if n%16 < 3 {
				location = strings.Repeat("x", 512)
			}
			if n%16 == 0 {
				document = fmt.Sprintf("%0512d", n)
			}
			age := state.Time(random.IntN(4)) * state.Second
			switch random.IntN(4) {
			case 0:
				bookEvent(t, rig, "stock.received", &event.StockReceived{SKU: sku, Location: location, Quantity: 2}, age, state.Second)
			case 1:
				sale := &event.GoodsMoved{SKU: sku, Kind: "sale", Document: fmt.Sprint(n), Line: 1, Location: location, Quantity: 1}
				bookEvent(t, rig, "goods.moved", sale, age, state.Second)
			default:
				count := &event.StockCounted{SKU: sku, Location: location, Quantity: random.Int64N(3), Document: document}
				bookEvent(t, rig, "stock.counted", count, age, state.Second)
			}
			if random.IntN(2) == 0 {
				index.follow(t, rig, lister)
			}
		}
	}
}

func TestIndexReadsManyShelvesOnlyForANewOne(t *testing.T) {
	rig, lister := openListedRig(t, feature.ShelfSummaries)
	c, index := &crowd{t: t, rig: rig}, new(indexedStock)
	wantReads := func(after string, want int) {
		t.Helper()
		c.step(state.Second)
		index.follow(t, rig, lister)
		if index.reads != want {
			t.Fatalf("after %s the shelves were read %d times; want %d", after, index.reads, want)
		}
	}
	for n := range 100 {
		c.tell("stock.counted", &event.StockCounted{SKU: sku, Location: fmt.Sprint("store-", n), Quantity: 5})
	}
	c.tell("stock.counted", &event.StockCounted{SKU: sku, Location: "a", Quantity: 5})
	wantReads("the opening", 1)
	c.hold("W-1", 1)
	wantReads("a hold", 1)
	c.tell("goods.moved", &event.GoodsMoved{SKU: sku, Kind: "sale", Document: "1", Line: 1, Location: "store-1", Quantity: 1})
	wantReads("a sale", 1)
	c.tell("stock.counted", &event.StockCounted{SKU: sku, Location: "store-2", Quantity: 5})
	wantReads("a count", 1)
	c.tell("stock.counted", &event.StockCounted{SKU: sku, Location: "new", Quantity: 5})
	wantReads("a new store", 2)
}

// A summary would add to each sale of an SKU whose shelves the index reads as one row anyway.
func TestOnlyManyShelvesGetASummary(t *testing.T) {
	rig, _ := openListedRig(t, feature.ShelfSummaries)
	c := &crowd{t: t, rig: rig}
	for shelves := 1; shelves <= 17; shelves++ {
		count := &event.StockCounted{SKU: sku, Location: fmt.Sprint("store-", shelves), Quantity: 5}
		c.tell("stock.counted", count)
		c.step(state.Second)
		count.Quantity++
		c.tell("stock.counted", count)

		hasSummary := false
		err := rig.Rows("inventory", sku, func(_ *state.Table, _ string, value state.Visitable) {
			accounts, isAccounts := value.(*inventory.Accounts)
			hasSummary = hasSummary || isAccounts && accounts.ListEdition != 0
		})
		want := shelves > 16
		if err != nil || hasSummary != want {
			t.Fatalf("an SKU with %d shelves has a summary = %t, %v; want %t", shelves, hasSummary, err, want)
		}
	}
}
