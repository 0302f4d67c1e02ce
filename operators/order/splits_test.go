package order_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

func readDecision(t testing.TB, rig *operatortest.Rig, number string) *explanation.DecisionRow {
	t.Helper()
	stored, err := rig.Query("allocation", "decision", number, &order.DecisionQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	return &stored.(*order.DecisionState).Decision
}

// sparseChain has stores around 25 cities. A store has a popular SKU with a probability of about 60 %, and a rare SKU
// with 8 %. It has 1 to 6 units.
type sparseChain struct {
	t      testing.TB
	rig    *operatortest.Rig
	random *rand.Rand
	cities [25]event.Destination
	stores []event.Destination
	stock  [][sparseSKUs]int64 // by store
	orders int
}

const sparseSKUs = 50

func newSparseChain(t testing.TB, seed uint64, stores int) *sparseChain {
	rig, err := operatortest.NewRig(buildPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	c := &sparseChain{t: t, rig: rig, random: rand.New(rand.NewPCG(seed, 0)), stock: make([][sparseSKUs]int64, stores)}
	for i := range c.cities {
		c.cities[i] = event.Destination{Lat: state.Decimal(40e6 + c.random.IntN(14e6)), Lon: state.Decimal(c.random.IntN(25e6))}
	}
	for i := range stores {
		at, size := c.drawPosition(), 0.5+c.random.Float64()
		c.stores = append(c.stores, at)
		tell(t, rig, "location", &event.Location{Location: shopName(i), Kind: "store", Lat: at.Lat, Lon: at.Lon})
		for sku := range sparseSKUs {
			if c.random.Float64() < size*(0.08+0.5*math.Pow(1-float64(sku)/sparseSKUs, 2)) {
				c.stock[i][sku] = 1 + int64(6*math.Pow(c.random.Float64(), 2))
				tell(t, rig, "stock.counted", &event.StockCounted{SKU: skuName(sku), Location: shopName(i), Quantity: c.stock[i][sku]})
			}
		}
	}
	for range 100 { // the indexes are built in steps
		if _, err := rig.Step(state.Millisecond); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func (c *sparseChain) drawPosition() event.Destination {
	city := c.cities[int(25*math.Pow(c.random.Float64(), 2))]
	return event.Destination{Lat: city.Lat + state.Decimal(c.random.IntN(4e5)), Lon: city.Lon + state.Decimal(c.random.IntN(6e5))}
}

// drawBasket returns the units of each SKU, and the order. The chain has all of them.
func (c *sparseChain) drawBasket(lines int) (units [sparseSKUs]int64, o *event.OrderPlaced) {
	var basket []event.Line
	for len(basket) < lines {
		sku := int(sparseSKUs * math.Pow(c.random.Float64(), 1.5))
		quantity := []int64{3, 2, 2, 2, 1}[min(4, c.random.IntN(20))]
		if units[sku] == 0 && slices.ContainsFunc(c.stock, func(s [sparseSKUs]int64) bool { return s[sku] >= quantity }) {
			units[sku], basket = quantity, append(basket, event.Line{SKU: skuName(sku), Quantity: quantity})
		}
	}
	c.orders++
	o = newOrder(fmt.Sprint("O", c.orders), basket...)
	o.Destination = new(c.drawPosition())
	return units, o
}

// placeOrder returns once the order is decided.
func (c *sparseChain) placeOrder(o *event.OrderPlaced) {
	isDecision := func(r *operators.Record) bool { return r.Key == o.Order && r.Type == "allocation.decided" }
	records := tell(c.t, c.rig, "order.placed", o).Records
	for pauses := 0; !slices.ContainsFunc(records, isDecision); pauses++ {
		later, err := c.rig.Step(state.Millisecond)
		if err != nil || pauses == 100 {
			c.t.Fatalf("%s is not decided: %v", o.Order, err)
		}
		records = later.Records
	}
}

// findLeastCost tries every way to cover the basket, under the documented default costs. It skips a set of stores only
// if that set and one more parcel cost too much, or if too few parcels are left to cover the basket.
func (c *sparseChain) findLeastCost(units [sparseSKUs]int64, to *event.Destination) state.Decimal {
	pol, home := policy.Default(policy.NameAllocation).Allocation, reference.NewPosition(to.Lat, to.Lon)
	parcels, stores := make([]state.Decimal, len(c.stores)), make([]int, len(c.stores))
	for i, at := range c.stores {
		from := reference.NewPosition(at.Lat, at.Lon)
		parcels[i] = pol.ShippingPerParcel + pol.SplitPerParcel + reference.PriceDistance(pol.ShippingPerKM, from.MetresTo(&home))
		stores[i] = i
	}
	slices.SortFunc(stores, func(a, b int) int { return cmp.Compare(parcels[a], parcels[b]) })
	least, isUsed := state.Decimal(math.MaxInt64/2), make([]bool, len(stores))
	var cover func(left [sparseSKUs]int64, cost state.Decimal, moreParcels int)
	cover = func(left [sparseSKUs]int64, cost state.Decimal, moreParcels int) {
		sku := sparseSKUs - 1 // the last SKUs are the rarest
		for sku >= 0 && left[sku] <= 0 {
			sku--
		}
		if sku < 0 {
			least = min(least, cost)
			return
		}
		for _, i := range stores {
			if moreParcels == 0 || cost+parcels[i] >= least {
				return
			}
			if !isUsed[i] && c.stock[i][sku] > 0 {
				rest := left
				for k := range rest {
					rest[k] -= c.stock[i][k]
				}
				isUsed[i] = true
				cover(rest, cost+parcels[i], moreParcels-1)
				isUsed[i] = false
			}
		}
	}
	for most := 1; state.Decimal(most)*parcels[stores[0]] < least; most++ {
		cover(units, 0, most)
	}
	for _, n := range units {
		least += state.Decimal(n) * pol.HandlingPerUnit
	}
	return least - pol.SplitPerParcel
}

// The stores of the smallest chain are all listed. Those of the others are searched.
func TestSplitsAreNearlyOptimal(t *testing.T) {
	for _, stores := range []int{50, 120, 300}[:tier.Pick(t, 2, 3, 3)] {
		t.Run(fmt.Sprint(stores, " stores"), func(t *testing.T) {
			c, baskets, proven := newSparseChain(t, uint64(stores), stores), tier.Pick(t, 24, 48, 300), 0
			var splits largeSplits
			for i := range baskets {
				units, o := c.drawBasket(2 + i%tier.Pick(t, 12, 12, 19))
				c.placeOrder(o)
				got, least := readDecision(t, c.rig, o.Order), c.findLeastCost(units, o.Destination)
				if got.Cost.Total < least || got.Optimality == explanation.Proven && got.Cost.Total != least {
					t.Errorf("%s costs %s, which is %s; the optimum is %s", o.Order, got.Cost.Total, got.Optimality, least)
				}
				if splits.add(got.Cost.Total, least); got.Optimality == explanation.Proven {
					proven++
				}
				tell(t, c.rig, "order.cancelled", &event.OrderCancelled{Order: o.Order})
			}
			t.Logf("%v; %d are proven optimal", &splits, proven)
			var sum float64
			for _, excess := range splits.excess { // which the log has sorted
				sum += excess
			}
			if sum > 0.005*float64(baskets) || splits.excess[baskets*95/100] > 0.03 || proven < baskets*3/4 {
				t.Error("want at most 0.5 % more on average, 3 % at the 95th percentile, and three quarters proven")
			}
		})
	}
}

func TestPolicyLowersTheSplitBudget(t *testing.T) {
	costs := map[string]state.Decimal{}
	for optimality, budget := range map[string]int64{explanation.Proven: 0, explanation.NotProven: 1} {
		c := newSparseChain(t, 1, 50)
		tell(t, c.rig, "policy.published", newAllocationPolicy(func(p *event.AllocationPolicy) { p.SplitSearchBudget = budget }))
		for range 10 {
			_, o := c.drawBasket(20)
			c.placeOrder(o)
			got := readDecision(t, c.rig, o.Order)
			if costs[optimality] += got.Cost.Total; got.Optimality != optimality {
				t.Errorf("with a budget of %d, %s is %s; want %s", budget, o.Order, got.Optimality, optimality)
			}
			tell(t, c.rig, "order.cancelled", &event.OrderCancelled{Order: o.Order})
		}
		wantForgotten(t, c.rig, "uncompared_splits", budget == 1)
	}
	if costs[explanation.Proven] >= costs[explanation.NotProven] {
		t.Errorf("the baskets cost %v; want less with the default budget", costs)
	}
}

// BenchmarkBasket measures the operators' time from an order to its decision. The rig also checks each call.
func BenchmarkBasket(b *testing.B) {
	for _, stores := range []int{50, 300, 2000} {
		c := newSparseChain(b, 1, stores)
		for _, lines := range []int{1, 3, 6, 12, 25} {
			b.Run(fmt.Sprintf("stores=%d,lines=%d", stores, lines), func(b *testing.B) {
				for b.Loop() {
					_, o := c.drawBasket(lines)
					c.placeOrder(o)
					b.StopTimer()
					tell(b, c.rig, "order.cancelled", &event.OrderCancelled{Order: o.Order})
					b.StartTimer()
				}
			})
		}
	}
}

// The parcel's store is far away, so no bound of a large chain would name it.
func TestLaterUnitsJoinAParcelInALargeChain(t *testing.T) {
	rig := bigShop(t, 0, 0)
	describeRow(func(eventType string, e state.Visitable) { tell(t, rig, eventType, e) }, 200, 0, 9, "lamp")
	far := shopName(199)
	tell(t, rig, "stock.counted", &event.StockCounted{SKU: "sofa", Location: far, Pool: "store", Quantity: 1})
	lines := []event.Line{{SKU: "sofa", Quantity: 1}, {SKU: "lamp", Quantity: 1}}
	for version, lamps := range []int64{0, 1, 7} {
		lines[1].Quantity = lamps
		o := newOrder("O1", slices.Clone(lines[:1+min(lamps, 1)])...)
		o.Destination, o.Edit = &event.Destination{Lat: 40 * state.One, Lon: 100 * state.One}, version > 0
		if d := decideIn(t, rig, o); version > 0 && (!slices.Equal(d.Joins, []string{far}) || d.Cost.Terms.Shipping != 0) {
			t.Errorf("%d lamps join %v for %s; want the parcel of %s, without shipping", lamps, d.Joins, d.Cost.Total, far)
		}
	}
}
