package order_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// chainWorld is a random chain, in a rig and in a model.
type chainWorld struct {
	t      testing.TB
	random *rand.Rand
	rig    *operatortest.Rig
	chainModel
	inForce, shadow *modelPolicy
	shares          []float64 // by SKU: of the places that have it

	traits  chainTraits
	records []state.Visitable // since the last order
}

// chainTraits are what the places of one world may have. Each is rare, so that most worlds have few.
type chainTraits struct {
	ownCosts, capacities, pools, scores, bids, services, currencies, undescribed, unlocated, sharedSites bool

	mostUnits int64
}

const chainSKUs = 7

func skuName(i int) string { return fmt.Sprint("sku-", i) }

func (w *chainWorld) oneIn(n int) bool { return w.random.IntN(n) == 0 }

func pickOne[T any](r *rand.Rand, of ...T) T { return of[r.IntN(len(of))] }

// chainPlan is orders and stock. Its places get the scores and acceptances that the world gives them.
func (w *chainWorld) chainPlan() *topology.Plan {
	stages := []string{"reference", "policy", "inventory", "capacity", "allocation", "acceptance", ordering.StagePlaceNumbers}
	plan := storytest.CutPlan(w.t, &ordering.Feature{}, stages, func(b *topology.Builder) {
		topology.FeedPort(b, "sales", "acceptance<place.served", func(e *event.PlaceServed) string { return e.Location })
	})
	storytest.MuteStage(plan, "acceptance")
	decl := plan.Stage("acceptance").Decl
	publish := func(c operators.Context, table string, value state.Visitable, isSet bool) {
		if !isSet {
			value = nil
		}
		c.Publish(decl.Publications[slices.IndexFunc(decl.Publications, func(p *operators.PublicationPort) bool { return p.Name == table })], c.Key(), value)
	}
	served := decl.Ins[slices.IndexFunc(decl.Ins, func(in *operators.InPort) bool { return in.Name == "place.served" })]
	served.Handle = func(c operators.Context, _ state.Visitable) error {
		p := w.findPlace(c.Key())
		publish(c, "low_scores", &event.LowScore{}, p.isLow)
		publish(c, "acceptances", &event.Acceptance{Location: c.Key(), Probability: p.acceptance}, p.acceptance != 0)
		return nil
	}
	compared := plan.Stage("policy").Decl.Ins
	compared[slices.IndexFunc(compared, func(in *operators.InPort) bool { return in.Name == "shadow.compared" })].Handle = func(_ operators.Context, e state.Visitable) error {
		w.records = append(w.records, e)
		return nil
	}
	return plan
}

func (w *chainWorld) findPlace(location string) *modelPlace {
	at, _ := slices.BinarySearchFunc(w.places, location, func(p *modelPlace, name string) int { return cmp.Compare(p.Location.Location, name) })
	return w.places[at]
}

// newChainWorld makes a chain of so many places, in a rig that newRig starts.
func newChainWorld(t testing.TB, seed uint64, places int, newRig func(*topology.Plan) (*operatortest.Rig, error)) *chainWorld {
	w := &chainWorld{t: t, random: rand.New(rand.NewPCG(seed, 63))}
	w.traits = chainTraits{ownCosts: w.oneIn(2), capacities: w.oneIn(2), pools: w.oneIn(3), scores: w.oneIn(3), bids: w.oneIn(5), services: w.oneIn(3),
		currencies: w.oneIn(5), undescribed: w.oneIn(6), unlocated: w.oneIn(6), sharedSites: w.oneIn(5), mostUnits: pickOne[int64](w.random, 1, 3, 6, 50)}
	var err error
	if w.rig, err = newRig(w.chainPlan()); err != nil {
		t.Fatal(err)
	}
	w.rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Fatalf("dead letter %+v", d)
		}
		if e, ok := r.Payload.Value.(*event.AllocationDecided); ok {
			w.records = append(w.records, e)
		}
	}
	w.today = int64(start / state.Day)
	for _, n := range w.random.Perm(places) {
		w.places = append(w.places, &modelPlace{Location: event.Location{Location: fmt.Sprintf("place-%04d", n)},
			shelves: map[string]map[string]int64{}, bids: map[string]state.Decimal{}, parcels: map[int64]int64{}})
	}
	inArrival := slices.Clone(w.places)
	slices.SortFunc(w.places, func(a, b *modelPlace) int { return cmp.Compare(a.Location.Location, b.Location.Location) })
	w.publishPolicies()
	isDescribedFirst := !w.oneIn(4)
	if isDescribedFirst {
		w.describeChain()
	}
	w.stockChain(inArrival)
	if !isDescribedFirst {
		w.describeChain()
	}
	return w
}

func (w *chainWorld) sendEvent(eventType string, e state.Visitable) {
	w.t.Helper()
	if _, err := w.rig.Tell(eventType, e, operatortest.Envelope{}); err != nil {
		w.t.Fatal(err)
	}
}

func (w *chainWorld) passTime(span state.Time) {
	w.t.Helper()
	if _, err := w.rig.Step(span); err != nil {
		w.t.Fatal(err)
	}
}

func (w *chainWorld) drawPoint() (lat, lon state.Decimal) {
	if w.traits.sharedSites { // so that costs are equal
		return state.Decimal(48+w.random.IntN(4)) * state.One, state.Decimal(8+w.random.IntN(4)) * state.One
	}
	return state.Decimal(47e6 + w.random.IntN(7e6)), state.Decimal(6e6 + w.random.IntN(9e6))
}

func (w *chainWorld) describeChain() {
	scores := policy.Default(policy.NameScores).Scores
	scores.Enabled = true
	w.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameScores, Scores: scores})
	w.sendEvent("exchange_rate", &event.ExchangeRate{Base: "EUR", Currency: "USD", Day: start.Wall().Format("2006-01-02"), Rate: dollarsPerEuro * state.One})
	for _, p := range w.places {
		w.describePlace(p)
	}
	if !w.traits.services {
		return
	}
	express := &event.DeliveryService{Service: "express", Days: 1, Price: pickOne[state.Decimal](w.random, 1, 6) * state.One}
	for _, p := range w.places[:min(len(w.places), 900)] {
		if w.oneIn(4) {
			express.Locations = append(express.Locations, p.Location.Location)
		}
	}
	w.services = []*event.DeliveryService{express, {Service: "standard", Days: 3, Price: 2 * state.One}}
	for _, s := range w.services {
		w.sendEvent("delivery_service", s)
	}
}

// describePlace gives a place new reference data, or deletes them.
func (w *chainWorld) describePlace(p *modelPlace) {
	r, has := w.random, w.traits
	l := event.Location{Location: p.Location.Location, Kind: pickOne(r, "store", "store", "store", "warehouse"),
		Owner: pickOne(r, "", "", "partner"), Tier: r.Int64N(20), Deleted: has.undescribed && w.oneIn(50)}
	if !has.unlocated || !w.oneIn(50) {
		l.Lat, l.Lon = w.drawPoint()
	}
	if has.ownCosts {
		l.ShippingCost, l.HandlingCost = state.Decimal(r.IntN(5))*state.One/4, state.Decimal(r.IntN(6))*state.One/10
	}
	if has.capacities && !w.oneIn(10) {
		l.DailyCapacity = 1 + r.Int64N(3)
	}
	if has.services && w.oneIn(4) {
		l.Closed = []string{weekdayOf(w.today + r.Int64N(2))}
	}
	if has.currencies {
		l.Currency = pickOne(r, "", "EUR", "USD")
	}
	p.Location, p.isDescribed = l, !l.Deleted
	w.sendEvent("location", &l)
	if has.scores {
		p.isLow, p.acceptance = w.oneIn(3), pickOne[state.Decimal](r, 0, 0, 0, 3, 8)*state.One/10
		w.sendEvent("place.served", &event.PlaceServed{Location: l.Location})
	}
}

// formGroups puts some places into location groups. Those need the newest feature level.
func (w *chainWorld) formGroups() {
	for _, p := range w.places {
		if p.Lat > 52*state.One {
			p.Groups = append(p.Groups, "north")
		}
		if w.oneIn(40) {
			p.Groups = append(p.Groups, "few")
		}
		if p.isDescribed && p.Groups != nil {
			w.sendEvent("location", new(p.Location))
		}
	}
}

// addDrawbacks closes some places, and takes the coordinates of others. It repeats the deletions, which an earlier feature level has not marked.
func (w *chainWorld) addDrawbacks() {
	rarity := pickOne(w.random, 2, 10, 1_000_000)
	for _, p := range w.places {
		isClosed, isUnlocated := w.oneIn(rarity), w.oneIn(rarity)
		if isClosed {
			p.Closed = nil
			for day := range pickOne[int64](w.random, 1, 4, 30) {
				p.Closed = append(p.Closed, reference.FormatDay(w.today+day))
			}
		}
		if isUnlocated {
			p.Lat, p.Lon = 0, 0
		}
		if isClosed || isUnlocated || p.Deleted {
			w.sendEvent("location", new(p.Location))
		}
	}
}

func (w *chainWorld) stockChain(places []*modelPlace) {
	for sku := range chainSKUs {
		share, shelved := pickOne(w.random, 1, 0.6, 0.3, 0.1, 0.02, 0.003, 0), pickOne(w.random, 1, 0.2, 0)
		w.shares = append(w.shares, share)
		valued := &event.StockValued{SKU: skuName(sku), Until: start + 30*state.Day}
		for _, p := range places {
			if isStocked := w.random.Float64() < share; isStocked || w.random.Float64() < shelved {
				w.countShelves(p, skuName(sku), isStocked)
			}
			if w.traits.bids && len(valued.Prices) < 400 && w.oneIn(2) {
				p.bids[valued.SKU] = state.Decimal(w.random.IntN(8)) * state.One / 4
				valued.Prices = append(valued.Prices, event.BidPrice{Location: p.Location.Location, Price: p.bids[valued.SKU]})
			}
		}
		w.sendEvent("stock.valued", valued)
	}
}

// countShelves counts an SKU for the first time at a place.
func (w *chainWorld) countShelves(p *modelPlace, sku string, isStocked bool) {
	pools := []string{"store"}
	if w.traits.pools {
		pools = pickOne(w.random, pools, pools, []string{"back"}, []string{"store", "back"})
	}
	p.shelves[sku] = map[string]int64{}
	for _, pool := range pools {
		var units int64
		if isStocked {
			units = 1 + w.random.Int64N(w.traits.mostUnits)
		}
		p.shelves[sku][pool] = units
		w.sendEvent("stock.counted", &event.StockCounted{SKU: sku, Location: p.Location.Location, Pool: pool, Quantity: units})
	}
}

var chainRules = []modelRule{
	{event.AllocationRule{Rule: "few tiers", When: `place.tier < 18 && order.channel == "marketplace"`, Effect: event.EffectForbid}, "",
		func(o *event.OrderPlaced, l *event.Location, _ int64) bool {
			return l.Tier < 18 && o.Channel == "marketplace"
		}},
	{event.AllocationRule{Rule: "stores cost", When: `place.kind == "store"`, Effect: event.EffectCost, Cost: 3 * state.One / 2}, "",
		func(_ *event.OrderPlaced, l *event.Location, _ int64) bool { return l.Kind == "store" }},
	{event.AllocationRule{Rule: "not far", When: `place.metres > 250000`, Effect: event.EffectForbid}, "",
		func(_ *event.OrderPlaced, _ *event.Location, metres int64) bool { return metres > 250_000 }},
	{event.AllocationRule{Rule: "bulky", When: `line.sku == "sku-0" && place.tier < 19`, Effect: event.EffectForbid}, "sku-0",
		func(_ *event.OrderPlaced, l *event.Location, _ int64) bool { return l.Tier < 19 }},
	{event.AllocationRule{Rule: "fragile", When: `line.sku == "sku-1" && place.tier < 15`, Effect: event.EffectCost, Cost: 2 * state.One}, "sku-1",
		func(_ *event.OrderPlaced, l *event.Location, _ int64) bool { return l.Tier < 15 }},
}

func (w *chainWorld) drawPolicy() *modelPolicy {
	r, p := w.random, &modelPolicy{AllocationPolicy: *policy.Default(policy.NameAllocation).Allocation}
	p.ShippingPerParcel, p.SplitPerParcel = pickOne[state.Decimal](r, 0, 1, 3, 3)*state.One, pickOne[state.Decimal](r, 0, 2, 2)*state.One
	p.ShippingPerKM, p.CapacityPrice = pickOne[state.Decimal](r, 0, 1, 1, 7, 100)*state.One/1000, pickOne[state.Decimal](r, 0, 1, 1, 9)*state.One
	p.SafetyStock, p.AcceptanceFloor = pickOne[int64](r, 0, 0, 0, 1, 2), pickOne[state.Decimal](r, 0, 5)*state.One/10
	if w.oneIn(3) {
		p.Pools = []event.PoolRule{{Rule: "floor", Pool: "store", Channels: []string{"marketplace"}}}
	}
	if w.oneIn(3) {
		p.Franchises = []event.OwnerRule{{Rule: "partners", Owner: "partner", Channels: []string{"own_online"}}}
	}
	for _, rule := range chainRules {
		if w.oneIn(6) {
			p.rules, p.Rules = append(p.rules, rule), append(p.Rules, rule.AllocationRule)
		}
	}
	if w.traits.currencies {
		p.Currency = "EUR"
	}
	if w.traits.bids {
		p.BidPrices = &event.BidPricePolicy{Enabled: true}
	}
	return p
}

// publishPolicies puts a new policy in force, now and then with a shadow.
func (w *chainWorld) publishPolicies() {
	w.inForce = w.drawPolicy()
	w.safety = w.inForce.SafetyStock
	w.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &w.inForce.AllocationPolicy})
	if w.shadow = nil; w.oneIn(3) {
		w.shadow = w.drawPolicy()
		w.shadow.SafetyStock = w.safety
		w.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: &w.shadow.AllocationPolicy, Shadow: true})
	}
}

// drawOrder returns an order with at most one line for each SKU, in their order.
func (w *chainWorld) drawOrder(number int) *event.OrderPlaced {
	r := w.random
	o := &event.OrderPlaced{Order: fmt.Sprint("order-", number), Channel: pickOne(r, "own_online", "own_online", "marketplace"), Location: "web", Currency: "EUR"}
	if w.oneIn(6) {
		o.LocationGroup = pickOne(r, "north", "few")
	}
	skus := r.Perm(chainSKUs)[:pickOne(r, 1, 1, 2, 2, 3, 3, 4, 6)]
	slices.Sort(skus)
	for i, sku := range skus {
		o.Lines = append(o.Lines, event.Line{Line: int64(i + 1), SKU: skuName(sku), Quantity: pickOne[int64](r, 1, 1, 1, 1, 1, 1, 2, 2, 3, 25), UnitPrice: state.One})
	}
	if !w.oneIn(8) {
		o.Destination = new(event.Destination)
		o.Destination.Lat, o.Destination.Lon = w.drawPoint()
	}
	switch store := pickOne(r, w.places...); {
	case w.oneIn(10) && o.Destination != nil:
		o.Pickup = &event.Pickup{}
	case w.oneIn(10) && store.isDescribed && store.Kind == "store":
		o.Pickup, o.Destination = &event.Pickup{Location: store.Location.Location}, nil
	case w.oneIn(6) && store.row().Lat != 0 && len(store.Closed) < 30:
		o.Pickup = &event.Pickup{Location: store.Location.Location, ShipToStore: true}
		o.Destination = &event.Destination{Lat: store.Lat, Lon: store.Lon} // for the model
	case w.oneIn(3) && o.Destination != nil:
		o.PromisedBy = state.Time(w.today+pickOne[int64](r, 2, 3, 5))*state.Day + state.Hour
	}
	return o
}

// changeChain lets something happen between two orders.
func (w *chainWorld) changeChain() {
	p, sku := pickOne(w.random, w.places...), skuName(w.random.IntN(chainSKUs))
	switch w.random.IntN(30) {
	case 0:
		w.publishPolicies()
	case 1, 2:
		w.describePlace(p)
	case 3, 4, 5, 6, 7, 8:
		pool, units := "store", 1+w.random.Int64N(4)
		if w.traits.pools && w.oneIn(2) {
			pool = "back"
		}
		if p.shelves[sku] == nil {
			p.shelves[sku] = map[string]int64{}
		}
		p.shelves[sku][pool] += units
		w.sendEvent("stock.received", &event.StockReceived{SKU: sku, Location: p.Location.Location, Pool: pool, Quantity: units})
	case 9, 10, 11:
		w.passTime(100 * state.Millisecond)
	}
}
