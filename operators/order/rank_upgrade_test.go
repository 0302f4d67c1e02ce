package order_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// shelfStory has orders for one SKU at the store "shop". The store "mall" is dearer, and has the SKU only if asked to.
type shelfStory struct {
	t   *testing.T
	rig *operatortest.Rig
}

func newShelfStory(t *testing.T, plan *topology.Plan, level uint64, groups int, onHand int64) *shelfStory {
	t.Helper()
	rig, err := operatortest.NewRigAt(level, groups, plan, start)
	if err != nil {
		t.Fatal(err)
	}
	if level >= feature.ShortfallRanks {
		if err := rig.MarkNewCluster(); err != nil {
			t.Fatal(err)
		}
	}
	tell(t, rig, "location", &event.Location{Location: "shop"})
	tell(t, rig, "location", &event.Location{Location: "mall", ShippingCost: 9 * state.One})
	tell(t, rig, "stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Quantity: onHand})
	return &shelfStory{t, rig}
}

func (s *shelfStory) upgrade() {
	s.t.Helper()
	if err := s.rig.Raise(feature.ShortfallRanks); err != nil {
		s.t.Fatal(err)
	}
}

// deliver delivers the oldest message between groups, and reports whether there was one.
func (s *shelfStory) deliver() bool {
	s.t.Helper()
	_, isDelivered, err := s.rig.Deliver(func(int) int { return 0 })
	if err != nil {
		s.t.Fatal(err)
	}
	return isDelivered
}

func (s *shelfStory) stockMall(units int64) {
	tell(s.t, s.rig, "stock.counted", &event.StockCounted{SKU: "A", Location: "mall", Quantity: units})
}

func (s *shelfStory) place(number string, isPickup bool) {
	order := newOrder(number, event.Line{SKU: "A", Quantity: 1})
	if isPickup {
		order.Pickup = &event.Pickup{Location: "shop"}
	}
	tell(s.t, s.rig, "order.placed", order)
}

func (s *shelfStory) report(eventType, number string) {
	tell(s.t, s.rig, eventType, &event.OrderProgress{Order: number})
}

// loseUnits returns the orders that lose a unit, in the order of their releases. No stock level may show more units reserved than on hand.
func (s *shelfStory) loseUnits(units int64) (losers []string) {
	s.t.Helper()
	effects := tell(s.t, s.rig, "stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -units})
	later, err := s.rig.Step(state.Second)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range slices.Concat(effects.Records, later.Records) {
		if r.Type == "allocation.released" {
			losers = append(losers, r.Key)
		}
		if level, ok := r.Payload.Value.(*event.StockLevel); ok && level.Outcome() == event.Oversold {
			s.t.Errorf("a stock level is oversold: %+v", level)
		}
	}
	return losers
}

func TestDeliveryAfterUpgradeLosesBeforeNewerPickup(t *testing.T) {
	s := newShelfStory(t, buildPlan(t), feature.ShortfallRanks-1, 1, 2)
	s.upgrade()
	s.stockMall(1)
	s.place("delivery", false)
	s.place("pickup", true)
	if losers := s.loseUnits(1); !slices.Equal(losers, []string{"delivery"}) {
		t.Fatalf("the shortfall takes from %v; want delivery", losers)
	}
}

func TestOldReadyPickupOutlastsNewPickedDelivery(t *testing.T) {
	s := newShelfStory(t, buildPlan(t), feature.ShortfallRanks-1, 1, 2)
	s.place("pickup", true)
	s.report("order.ready", "pickup")
	s.upgrade()
	s.place("delivery", false)
	s.report("order.ready", "delivery")
	if losers := s.loseUnits(1); !slices.Equal(losers, []string{"delivery"}) {
		t.Fatalf("the shortfall takes from %v; want delivery", losers)
	}
}

// The order that loses more gets the only replacement, although a cart's rank is known sooner.
func TestOldDeliveryIsSourcedAgainBeforeCart(t *testing.T) {
	s := newShelfStory(t, buildPlan(t), feature.ShortfallRanks-1, 1, 3)
	s.place("pickup", true)
	s.place("delivery", false)
	tell(t, s.rig, "reservation.placed", &event.ReservationPlaced{Reservation: "cart", Owner: "web",
		Channel: "own_online", Expires: start + state.Day, Lines: []event.Line{{Line: 1, SKU: "A", Quantity: 1}}})
	s.stockMall(1)
	s.upgrade()
	var replaced []string
	for _, r := range tell(t, s.rig, "stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -2}).Records {
		if e, ok := r.Payload.Value.(*event.AllocationDecided); ok && len(e.Lines[0].Parts) > 0 {
			replaced = append(replaced, r.Key)
		}
	}
	if !slices.Equal(replaced, []string{"delivery"}) {
		t.Fatalf("%v get a replacement; want delivery", replaced)
	}
}

// Wherever the upgrade falls among the orders and their reports, shortfalls take from the same orders as in a new cluster.
func TestUpgradeDoesNotChangeWhoLoses(t *testing.T) {
	const orders, steps = 8, 20
	plan := buildPlan(t)
	for seed := range uint64(60) {
		groups := 1 + int(seed%3)
		play := func(level uint64) (losers [][]string) {
			random := rand.New(rand.NewPCG(seed, 1))
			s := newShelfStory(t, plan, level, groups, orders)
			upgradeAfter, placed := random.IntN(steps), 0
			for step := range steps {
				if placed == 0 || placed < orders && (random.IntN(2) == 0 || steps-step <= orders-placed) {
					s.place(fmt.Sprint("O", placed), random.IntN(2) == 0)
					placed++
				} else {
					report := []string{"order.picking", "order.ready"}[random.IntN(2)]
					s.report(report, fmt.Sprint("O", random.IntN(placed)))
				}
				if step == upgradeAfter && level < feature.ShortfallRanks {
					s.upgrade()
				}
			}
			s.stockMall(random.Int64N(4))
			for left := int64(orders); left > 0; {
				units := min(left, 1+random.Int64N(2))
				losers = append(losers, s.loseUnits(units))
				left -= units
			}
			return losers
		}
		got, want := play(feature.ShortfallRanks-1), play(feature.ShortfallRanks)
		if !slices.EqualFunc(got, want, slices.Equal) || len(slices.Concat(want...)) != orders {
			t.Errorf("seed %d: the losers are %v after an upgrade, and %v in a new cluster", seed, got, want)
		}
	}
}

// A pickup that is being decided during the upgrade gets its rank, whichever of its messages are under way.
func TestPickupDecidedDuringUpgradeOutlastsDelivery(t *testing.T) {
	plan := buildPlan(t)
	for name := range 4 { // some of these orders are in another group than the SKU
		for delivered, isUnderWay := 0, true; isUnderWay; delivered++ {
			s := newShelfStory(t, plan, feature.ShortfallRanks-1, 3, 2)
			tell(t, s.rig, "stock.counted", &event.StockCounted{SKU: "B", Location: "shop", Quantity: 1})
			s.place("delivery", false)
			s.stockMall(1)
			pickup := newOrder(fmt.Sprint("P", name), event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: "B", Quantity: 1})
			pickup.Pickup = &event.Pickup{Location: "shop"}
			s.rig.Slow(true)
			tell(t, s.rig, "order.placed", pickup)
			for range delivered {
				isUnderWay = s.deliver()
			}
			s.upgrade()
			for s.deliver() {
			}
			s.rig.Slow(false)
			if losers := s.loseUnits(1); !slices.Equal(losers, []string{"delivery"}) {
				t.Fatalf("%s after %d messages: the shortfall takes from %v; want delivery", pickup.Order, delivered, losers)
			}
		}
	}
}

// newOldDeliveries returns an upgraded cluster in which four deliveries from before the upgrade hold all units.
func newOldDeliveries(plan *topology.Plan, seed uint64) (n *network, orders []*event.OrderPlaced) {
	n = newNetwork(plan, seed)
	n.FoundedAt = feature.ShortfallRanks // the claims get no flag, like old claims
	n.Tell("location", &event.Location{Location: "shop"})
	n.Tell("stock.counted", &event.StockCounted{SKU: "A", Location: "shop", Quantity: 4})
	n.Settle()
	for i := range 4 {
		orders = append(orders, newOrder(fmt.Sprint("O", i), event.Line{SKU: "A", Quantity: 1}))
		n.Tell("order.placed", orders[i])
		n.Settle()
	}
	n.FoundedAt = 0
	return n, orders
}

func TestOrdersChangeWhileShortfallAwaitsRanks(t *testing.T) {
	plan := retailPlan(t)
	for seed := range uint64(200) {
		n, orders := newOldDeliveries(plan, seed)
		n.Tell("stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -3})
		for i, order := range orders {
			for range n.Rand.IntN(4) {
				n.Step()
			}
			switch n.Rand.IntN(4) {
			case 0:
				n.Tell("order.cancelled", &event.OrderCancelled{Order: order.Order})
			case 1:
				n.Tell("order.ready", &event.OrderProgress{Order: order.Order})
			case 2:
				n.Tell("stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: 1, Document: fmt.Sprint(i)})
			}
		}
		n.Settle()
		n.verify(t, seed, orders...)
	}
}

func TestLostRankRequestIsRepeated(t *testing.T) {
	n, orders := newOldDeliveries(retailPlan(t), 1)
	n.Lost = []string{"rank.asked"}
	n.Tell("stock.adjusted", &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -1})
	n.Settle()
	if l := n.line(t, "O3", 1); l.Reserved() != 1 {
		t.Fatalf("the newest order has lost its unit without being asked: %+v", l)
	}
	n.Lost = nil
	n.Now += state.Minute
	n.Settle()
	n.verify(t, 1, orders...)
	if l := n.line(t, "O3", 1); l.Reserved() != 0 {
		t.Fatalf("the newest order has kept its unit: %+v", l)
	}
}

// An old delivery becomes a pickup at the same store. It keeps its units during that decision, and its rank protects them.
func TestOldOrderIsRankedWhileItIsSourcedAgain(t *testing.T) {
	plan := buildPlan(t)
	for seed := range uint64(40) {
		random, other := rand.New(rand.NewPCG(seed, 1)), fmt.Sprint("B", seed)
		s := newShelfStory(t, plan, feature.ShortfallRanks-1, 4, 2)
		tell(t, s.rig, "stock.counted", &event.StockCounted{SKU: other, Location: "shop", Quantity: 1})
		s.place("delivery", false)
		order := newOrder("pickup", event.Line{SKU: "A", Quantity: 1}, event.Line{SKU: other, Quantity: 1})
		tell(t, s.rig, "order.placed", order)
		s.stockMall(1)
		s.upgrade()

		s.rig.Slow(true)
		var records []*operators.Record
		// deliverUntil delivers messages in random order, until an order has a record of a type.
		deliverUntil := func(key, recordType string) {
			for !slices.ContainsFunc(records, func(r *operators.Record) bool { return r.Key == key && r.Type == recordType }) {
				effects, isDelivered, err := s.rig.Deliver(random.IntN)
				if err != nil || !isDelivered {
					t.Fatalf("seed %d: %s gets no %s (error: %v)", seed, key, recordType, err)
				}
				records = append(records, effects.Records...)
			}
		}
		edited := *order
		edited.Pickup, edited.Edit = &event.Pickup{Location: "shop"}, true
		records = tell(t, s.rig, "order.placed", &edited).Records
		deliverUntil("pickup", "order.changed")
		loss := &event.StockAdjusted{SKU: "A", Location: "shop", Quantity: -1}
		records = append(records, tell(t, s.rig, "stock.adjusted", loss).Records...)
		deliverUntil("delivery", "allocation.released")
	}
}
