package simload

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/movementtest"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
)

// Amid crashes and moves, the delivered movements of each shelf sum to its stock, and its history is their tail.
func TestMovementsSumToTheShelves(t *testing.T) {
	tier.Require(t, tier.CI)
	plan, err := planWithEveryLevel()
	if err != nil {
		t.Fatal(err)
	}
	seeds, kinds := uint64(2), map[string]int{}
	if tier.IsFull() {
		seeds = 30
	}
	for seed := uint64(1); seed <= seeds; seed++ {
		w := &publishingShop{Orders: newOrders(plan, 60), silent: slices.Concat(looseGoods, guardedGoods), kinds: kinds}
		cfg := sim.Config{Seed: seed, Groups: []int{2, 4, 1}[seed%3], Calm: true, Without: []string{sim.Upgrades}}
		if _, err := sim.Run(cfg, w, w.checkMovements); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	t.Log(kinds)
	for _, kind := range []string{"receipt", "sale", "shipment", "void", "return", "withheld"} {
		if kinds[kind] == 0 {
			t.Errorf("never happened: %s", kind)
		}
	}
}

// publishingShop opens once the topic of movements is on for all its SKUs. It finds that out by withholding
// units of an empty shelf.
type publishingShop struct {
	*Orders
	silent    []string // SKUs that have published no movement yet
	nextProbe state.Time
	kinds     map[string]int
}

func (w *publishingShop) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	if len(w.silent) == 0 {
		return w.Orders.Produce(r, now, emit)
	}
	if w.nextProbe == 0 {
		stock := event.DefaultStockPolicy()
		stock.PublishMovements = true
		w.n++
		e := w.newEvent("policy.published", now, &event.PolicyPublished{Name: policy.NameStock, Author: "shop", Stock: stock})
		emit(sim.Input{Command: &e, Key: policy.NameStock})
	}
	if now >= w.nextProbe {
		w.nextProbe = now + state.Second/2
		for _, sku := range w.silent {
			w.sendEvent(emit, retail.TopicStock, "stock.withheld", now, &event.StockWithheld{SKU: sku, Location: "probe", Quantity: 1}, 0)
		}
	}
	return true
}

func (w *publishingShop) Delivered(rec *operators.Record, r *rand.Rand, now state.Time, emit func(sim.Input)) {
	if moved, ok := rec.Payload.Value.(*event.StockMoved); ok {
		w.silent = slices.DeleteFunc(w.silent, func(sku string) bool { return sku == moved.SKU })
	}
	w.Orders.Delivered(rec, r, now, emit)
}

func (w *publishingShop) checkMovements(f *sim.Final) []error {
	errs, records := w.Check(f), map[shelfKey][]*event.StockMoved{}
	for _, rec := range f.Records {
		if moved, ok := rec.Payload.Value.(*event.StockMoved); ok {
			shelf := shelfKey{moved.SKU, moved.Location}
			records[shelf] = append(records[shelf], moved)
			w.kinds[moved.Kind]++
		}
	}
	for shelf := range w.shelves {
		owner := f.Groups[f.GroupOf(f.ShardOf(ordering.StageInventory, shelf.sku))].Core
		ask := func(q *journal.Question) (*journal.Answer, error) {
			found, err := owner.Query(ordering.StageInventory, "history", shelf.sku, q)
			a, _ := found.(*journal.Answer)
			return a, err
		}
		at := hold.Place{Location: shelf.location, Pool: inventory.DefaultPool}
		if err := movementtest.CheckShelf(at, records[shelf], ask); err != nil {
			errs = append(errs, fmt.Errorf("%s at %s: %w", shelf.sku, shelf.location, err))
		}
	}
	return errs
}
