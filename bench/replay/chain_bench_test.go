package replay

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
)

// listChainLoads returns orders and lookups among many stores. Their twins with 8 stores set the measure.
func listChainLoads() (loads []eventLoad) {
	for _, stores := range []int{8, 2000} {
		loads = append(loads,
			chainLoad{stores: stores}.buildLoad(""),
			chainLoad{stores: stores, lines: 3}.buildLoad(",lines=3"),
			chainLoad{stores: stores, isSoldOut: true}.buildLoad(",sold-out"),
			chainLoad{stores: stores, isUnlocated: true}.buildLoad(",no-coordinates"),
			chainLoad{stores: stores, hasOwnCosts: true}.buildLoad(",own-costs"),
			chainLoad{stores: stores, hasCapacities: true}.buildLoad(",capacities"),
			chainLoad{stores: stores, prepare: offerServices}.buildLoad(",services"),
			chainLoad{stores: stores, prepare: forbidMostStores}.buildLoad(",rules"),
			chainLoad{stores: stores, prepare: solveBidPrices}.buildLoad(",bids"))
	}
	return append(loads,
		chainLoad{stores: 10_000}.buildLoad(""),
		chainLoad{stores: 2000, percent: 30}.buildLoad(",30-percent"),
		chainLoad{stores: 2000, percent: 2}.buildLoad(",2-percent"),
		chainLoad{stores: 2000, percent: 2, lines: 3}.buildLoad(",split"),
		chainLoad{stores: 2000}.buildColdLoad(",on-disk"),
		chainLoad{stores: 2000, percent: 30}.buildEnquiryLoad(",stock.asked"),
		chainLoad{stores: 2000}.buildLookupLoad(",quote", askQuote),
		chainLoad{stores: 2000}.buildLookupLoad(",action", askForAction),
		chainLoad{stores: 2000}.buildLookupLoad(",nearest", askNearest))
}

const skusOfChain = 100

// chainLoad is a stream of orders for stores that are spread evenly. Each has a shelf for every SKU.
type chainLoad struct {
	stores  int
	lines   int // 0: one
	percent int // of the stores that have units of an SKU; 0: all

	isSoldOut     bool
	isUnlocated   bool // the orders have no coordinates
	hasProducts   bool // with a brand, a category and a style
	hasOwnCosts   bool
	hasCapacities bool // of which a fifth is used before the count

	prepare func(*machine) // may be nil
}

// parcelsOfChain is what the stores with capacities can send together on a day.
const parcelsOfChain = 20_000

func (l chainLoad) buildLoad(suffix string) eventLoad {
	load := orderLoad{skus: skusOfChain, lines: max(1, l.lines), isUnlocated: l.isUnlocated}.buildLoad(fmt.Sprint("stores=", l.stores, suffix))
	load.skus, load.delay, load.prepare, load.isSoldOut, load.warmup = 0, 5*state.Minute, l.stockChain, l.isSoldOut, 10*skusOfChain
	if l.hasCapacities {
		load.warmup, load.maxEvents = parcelsOfChain/5, parcelsOfChain/5
	}
	return load
}

// buildColdLoad orders one SKU after the other, after a restart. The last one takes the warm-up.
func (l chainLoad) buildColdLoad(suffix string) eventLoad {
	l.prepare = (*machine).reopenStore
	load := l.buildLoad(suffix)
	newOrders := load.newEvents
	load.maxEvents = skusOfChain - 1
	load.warmup, load.newEvents = 1, func() eventMaker {
		newOrder := newOrders()
		return func(n int) (string, state.Visitable) {
			eventType, o := newOrder(n)
			o.(*event.OrderPlaced).Lines[0].SKU = skuName((n + skusOfChain - 1) % skusOfChain)
			return eventType, o
		}
	}
	return load
}

// buildEnquiryLoad asks in stores, most of which have none of the SKU and raise an alert.
func (l chainLoad) buildEnquiryLoad(suffix string) eventLoad {
	load := l.buildLoad(suffix)
	load.topic, load.newEvents = retail.TopicStock, func() eventMaker {
		random := newRandom()
		return func(int) (string, state.Visitable) {
			return "stock.asked", &event.StockAsked{SKU: skuName(random.IntN(skusOfChain)), Location: placeName(random.IntN(l.stores))}
		}
	}
	return load
}

// buildLookupLoad looks up what each order of the stream is about, instead of placing it.
func (l chainLoad) buildLookupLoad(suffix string, ask func(*machine, *event.OrderPlaced)) eventLoad {
	load := l.buildLoad(suffix)
	load.ask = func(m *machine, e state.Visitable) { ask(m, e.(*event.OrderPlaced)) }
	return load
}

func (l chainLoad) stockChain(m *machine) {
	random, now := rand.New(rand.NewPCG(2, 1)), loadStart
	sendFromStores := func(topic, eventType string, makeEvent func(store int) state.Visitable) {
		events := make([]state.Visitable, l.stores)
		for store := range events {
			events[store] = makeEvent(store)
		}
		for some := range slices.Chunk(events, linesPerEntry) {
			now += 5 * state.Millisecond
			m.applyBytes(m.encodeEvents(topic, eventType, now, some...))
		}
	}
	sendFromStores(retail.TopicReference, "location", func(store int) state.Visitable { return l.describeStore(store, random) })
	for sku := range skusOfChain {
		if l.hasProducts {
			m.applyBytes(m.encodeEvents(retail.TopicReference, "product", now, describeProduct(sku)))
		}
		sendFromStores(retail.TopicStock, "stock.counted", func(store int) state.Visitable {
			count := &event.StockCounted{SKU: skuName(sku), Location: placeName(store), Pool: "store"}
			if !l.isSoldOut && random.IntN(100) < cmp.Or(l.percent, 100) {
				count.Quantity = 100_000
			}
			return count
		})
	}
	m.passSteps(loadStart + state.Minute - state.Second)
	if l.prepare != nil {
		l.prepare(m)
	}
}

func (l chainLoad) describeStore(store int, random *rand.Rand) *event.Location {
	at := &event.Location{Location: placeName(store), Kind: "store", Tier: int64(store % 8),
		Lat: state.Decimal(30e6 + random.IntN(7e6)), Lon: state.Decimal(110e6 + random.IntN(9e6))}
	if l.hasOwnCosts {
		at.ShippingCost, at.HandlingCost = state.Decimal(random.IntN(5))*state.One/4, state.Decimal(random.IntN(6))*state.One/10
	}
	if l.hasCapacities {
		at.DailyCapacity = int64(parcelsOfChain / l.stores)
	}
	return at
}

// passSteps lets the work that goes on in steps finish, within a second from a time.
func (m *machine) passSteps(from state.Time) {
	for now := from; now < from+state.Second; now += 2 * state.Millisecond {
		m.applyAt(now, nil)
	}
}

func (m *machine) publishAllocationPolicy(change func(*event.AllocationPolicy)) {
	p := *policy.Default(policy.NameAllocation).Allocation
	change(&p)
	e := operators.Event{Source: "bench", ID: "policy", Type: "policy.published", Time: loadStart,
		Payload: state.Nested{Value: &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &p}}}
	m.applyAt(loadStart+state.Minute, []core.Item{{Command: &core.Command{Event: e}}})
}

func offerServices(m *machine) {
	m.applyBytes(m.encodeEvents(retail.TopicReference, "delivery_service", loadStart+state.Minute,
		&event.DeliveryService{Service: "express", Days: 1, Price: 6 * state.One}, &event.DeliveryService{Service: "standard", Days: 3, Price: 2 * state.One}))
}

// forbidMostStores leaves one store in eight.
func forbidMostStores(m *machine) {
	m.publishAllocationPolicy(func(p *event.AllocationPolicy) {
		p.Rules = []event.AllocationRule{{Rule: "hubs", When: "place.tier > 0", Effect: event.EffectForbid}}
	})
}

func solveBidPrices(m *machine) { m.prepareBidPrices(skusOfChain, true) }

// askMachine answers a query, which must find something.
func askMachine[A any](m *machine, stage, query, key string, question state.Visitable) *A {
	answer, err := m.core.Query(stage, query, key, question)
	if err != nil || answer == nil {
		m.t.Fatalf("%s of %s: %v, %v", query, key, answer, err)
	}
	return any(answer).(*A)
}

// askQuote takes all the turns that the HTTP API does.
func askQuote(m *machine, o *event.OrderPlaced) {
	for q := (&order.QuoteQuestion{Order: *o}); ; {
		a := askMachine[order.QuoteAnswer](m, ordering.StageAllocation, "quote", o.Lines[0].SKU, q)
		if len(a.Stock) == 0 {
			if a.Quote == nil || a.Quote.Outcome != event.Allocated {
				m.t.Fatalf("the quote is %+v", a)
			}
			return
		}
		q.State, q.Stock = a.State, nil
		for _, e := range a.Stock {
			q.Stock = append(q.Stock, *askMachine[event.AvailabilityAnswered](m, ordering.StageInventory, "availability", e.Resource, &e))
		}
	}
}

func askForAction(m *machine, o *event.OrderPlaced) {
	q := &event.StockRequested{Location: o.Location, Lat: o.Destination.Lat, Lon: o.Destination.Lon}
	if a := askMachine[event.StockFound](m, ordering.StageInventory, "near", o.Lines[0].SKU, q); len(a.Places) != inventory.MaxNear {
		m.t.Fatalf("an action is told of %d places; want %d", len(a.Places), inventory.MaxNear)
	}
}

func askNearest(m *machine, o *event.OrderPlaced) {
	q := &inventory.StockQuestion{Near: &inventory.Position{Lat: o.Destination.Lat, Lon: o.Destination.Lon}, Limit: 20}
	if a := askMachine[inventory.StockAnswer](m, ordering.StageInventory, "stock", o.Lines[0].SKU, q); len(a.Places) != int(q.Limit) {
		m.t.Fatalf("a lookup finds %d places; want %d", len(a.Places), q.Limit)
	}
}
