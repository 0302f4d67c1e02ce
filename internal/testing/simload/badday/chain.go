package badday

import (
	"slices"
	"time"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// The locations are named after what they do with an order.
const (
	warehouse    = "warehouse" // it serves well too
	storeServes  = "serves"
	storeIgnores = "ignores" // it takes no returns either
	storePicks   = "picks"   // and never ships
	storeRejects = "rejects"
	storeCloses  = "closes" // during the day, with its work undone
	storeClosed  = "closed"
	storeLate    = "late" // it ships when it has lost the order
)

const (
	skuBulky    = "sofa"  // the store that serves well has none, so it is shipped there
	skuScarce   = "vase"  // it sells out, and the warehouse gets more unannounced
	skuAwaited  = "lamp"  // its supplier delivers
	skuOverdue  = "clock" // its supplier does not
	skuFee      = "fee"
	skuDiscount = "voucher"

	plenty   = 500
	currency = "EUR"
)

var (
	stores     = []string{storeServes, storeIgnores, storePicks, storeRejects, storeCloses, storeClosed, storeLate}
	plainGoods = []string{"cup", "pot", "tea", "tray"}
	rareGoods  = []string{skuScarce, skuAwaited, skuOverdue} // ordered singly, so that no line is ever split
)

// choosePolicy changes every third seed, so that each policy meets each number of groups.
func choosePolicy(seed uint64) event.DeadlinesPolicy {
	p := event.DeadlinesPolicy{Enabled: true, CollectWithin: 15 * state.Second, Grace: 15 * state.Second, Lead: 40 * state.Second}
	p.SourceAgain = []string{"", event.SourceAlways, event.SourceNever}[(seed+seed/3)%3] // the first is a new cluster's default
	if p.SourceAgain != "" {
		p.AcceptWithin, p.ReadyWithin, p.ShipWithin = 15*state.Second, 30*state.Second, 35*state.Second
	}
	return p
}

func (s *shop) publishPolicies() {
	// Bad stores must go on getting orders.
	allocation := *policy.Default(policy.NameAllocation).Allocation
	allocation.ConfidenceFloor, allocation.ConfidenceWeight, allocation.AcceptanceFloor, allocation.RejectionCost = 0, 0, 0, 0
	allocation.PartialOrders, allocation.ReturnDays, allocation.OrderTimeout = true, 1, state.Minute
	allocation.PickupPreparation, allocation.PickupWindow = 0, pickupWindow
	allocation.ReservationTTL = 7 * state.Day

	// With these weights, a customer's behaviour is what they have spent.
	value := *policy.Default(policy.NameValue).Value
	value.HalfLifeDays, value.Worth = 730, event.EngagementWorth{Spent: state.One}

	credit, coupons := event.DefaultCreditPolicy(), event.DefaultCouponsPolicy()
	credit.Enabled, coupons.Enabled = true, true
	for _, p := range []*event.PolicyPublished{
		{Name: policy.NameAllocation, Allocation: &allocation},
		{Name: policy.NameDeadlines, Deadlines: &s.deadlines},
		{Name: policy.NameValue, Value: &value},
		{Name: policy.NameCredit, Credit: credit},
		{Name: policy.NameCoupons, Coupons: coupons},
	} {
		s.emit(sim.Input{Key: p.Name, Command: new(s.newEvent("policy.published", p))})
	}
}

func (s *shop) describeChain() {
	for _, name := range append([]string{warehouse}, stores...) {
		l := event.Location{Location: name, Kind: "store", Channel: "own_store", TakesReturns: name != storeIgnores, Pools: []string{"store"},
			Lat: 48*state.One + state.Decimal(s.rand.Int64N(4e6)), Lon: 8*state.One + state.Decimal(s.rand.Int64N(4e6))}
		if name == warehouse {
			l.Kind, l.Lat, l.Lon = "warehouse", 50*state.One, 10*state.One
		}
		s.locations[name] = l
		s.send(retail.TopicReference, "location", &l)
	}
	s.closeStore(storeClosed)
	for _, sku := range slices.Concat(plainGoods, rareGoods, []string{skuBulky, skuFee}) {
		// Reports of sales know brands and no SKUs.
		s.send(retail.TopicReference, "product", &event.Product{SKU: sku, Brand: sku, WithoutStock: sku == skuFee})
	}
	s.send(retail.TopicReference, "campaign", &event.Campaign{Campaign: campaign, Coupons: true, Budget: couponBudget, From: s.now - state.Day})
}

// closeStore closes a store for longer than any promise or reservation lasts.
func (s *shop) closeStore(name string) {
	l := s.locations[name]
	for day := range state.Time(14) {
		l.Closed = append(l.Closed, (s.now + day*state.Day).Wall().UTC().Format(time.DateOnly))
	}
	s.closedAt[name] = s.now
	s.send(retail.TopicReference, "location", &l)
}

func (s *shop) fillShelves() {
	receive := func(sku string, units int64, locations ...string) {
		for _, location := range locations {
			s.receiveGoods(&event.StockReceived{SKU: sku, Location: location, Quantity: units, Document: "opening"})
		}
	}
	for _, sku := range plainGoods {
		receive(sku, plenty, warehouse)
		receive(sku, plenty, stores...)
	}
	receive(skuBulky, plenty, warehouse, storeRejects, storeLate)
	receive(skuScarce, 1, storeRejects, storeLate)
	for _, sku := range []string{skuAwaited, skuOverdue} {
		s.send(retail.TopicStock, "stock.ordered", &event.StockOrdered{SKU: sku, Location: warehouse, SupplierOrder: sku, Quantity: plenty, Arrives: s.start + supplyAt})
	}
}

func (s *shop) receiveSupply() {
	s.receiveGoods(&event.StockReceived{SKU: skuAwaited, Location: warehouse, Quantity: plenty, Document: "supply", SupplierOrder: skuAwaited})
	s.receiveGoods(&event.StockReceived{SKU: skuScarce, Location: warehouse, Quantity: 2, Document: "supply"})
}

func (s *shop) receiveGoods(e *event.StockReceived) {
	s.shelves[shelf{e.SKU, e.Location}] += e.Quantity
	s.send(retail.TopicStock, "stock.received", e)
}

// pickupWindow is how long a ready order waits for its customer.
const pickupWindow = 40 * state.Second
