package simload

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// Orders is a workload in which a shop keeps shelves of its own, which only its own actions change, and takes
// orders through their whole life (orders_life.go). At rest the book must equal the shelves (orders_check.go).
//
// The shop acts only in Produce, from its agenda, so that all it has done is sent before the run can end.
type Orders struct {
	Load
	rand *rand.Rand
	now  state.Time
	emit func(sim.Input)

	partialOrders bool // by its policy
	staysOpen     bool // until its pickups have expired, which takes a minute
	isDescribed   bool // the cluster has applied its master data
	isRacing      bool // events are sent without a delay, so that they arrive together

	agenda   []task
	shelves  map[shelfKey]int64
	unseen   map[shelfKey]bool // shelves whose opening stock is not yet published
	orders   []*shopOrder
	byNumber map[string]*shopOrder
	carts    map[string]*cart
	reports  map[state.Time]*report // by event time, which is unique
	lastTime state.Time
	opensAt  state.Time
	counts   map[string]int64 // of what the shop has done
}

type task struct {
	due state.Time
	run func()
}

type shelfKey struct{ sku, location string }

// movement is units that have come onto a shelf, or left it if they are negative.
type movement struct {
	shelfKey
	units int64
}

// report is an event that the shop has sent, with the goods that it has moved.
type report struct {
	kind    string
	moved   []movement
	order   *shopOrder // nil if it is about none
	refusal string     // the code with which it may be refused
}

// The shop's goods. The guarded ones leave only as they were allocated, so no reservation of them may ever fall short.
var (
	looseGoods   = []string{"cup", "pot", "tea", "tray"}
	guardedGoods = []string{"lamp", "vase"}
	bundleParts  = []event.BundlePart{{SKU: "pot", Quantity: 1}, {SKU: "cup", Quantity: 2}}
	shopPlaces   = []string{"depot", "east", "north", "west"} // all but the first are stores
)

const (
	bundleSKU   = "tea-set"
	feeSKU      = "fee"
	discountSKU = "discount"
)

// RunOrders simulates a shop that takes so many orders. No input is lost, since the shelves could not be
// compared then. All replicas have the newest build, since no release takes this shop's products.
func RunOrders(cfg sim.Config, orders int) (*sim.Report, error) {
	plan, err := planWithEveryLevel()
	if err != nil {
		return nil, err
	}
	w := newOrders(plan, orders)
	cfg.Calm, cfg.Without = true, append(slices.Clone(cfg.Without), sim.Upgrades)
	return sim.Run(cfg, w, w.Check)
}

func newOrders(plan *topology.Plan, orders int) *Orders {
	return &Orders{Load: Load{plan: plan, left: orders}, shelves: map[shelfKey]int64{}, unseen: map[shelfKey]bool{},
		byNumber: map[string]*shopOrder{}, carts: map[string]*cart{}, reports: map[state.Time]*report{}, counts: map[string]int64{}}
}

// planWithEveryLevel returns the stages for orders and stock. It publishes every stock level, not only the
// latest, so that each grant can be seen.
func planWithEveryLevel() (*topology.Plan, error) {
	plan, err := retail.Plan()
	if err != nil {
		return nil, err
	}
	b := topology.Cut(plan, masterdata.StageReference, masterdata.StagePolicy, ordering.StageInventory, ordering.StageCapacity,
		ordering.StageAllocation, ordering.StageReceipt)
	topology.ShowPorts(b, retail.TopicAllocations, ordering.StageInventory+">stock.level")
	return b.Build()
}

// Topics implements sim.Workload.
func (w *Orders) Topics() []sim.Topic { return w.Load.Topics()[:3] }

// NoteMasterDataApplied implements sim.MasterDataWaiter.
func (w *Orders) NoteMasterDataApplied() { w.isDescribed = w.opened }

// Produce implements sim.Workload. Customers come after a second, once the master data is applied and the opening
// stock is published. Only then are their events certain to take effect after both.
func (w *Orders) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	if w.rand, w.now, w.emit = r, now, emit; !w.opened {
		w.opened, w.opensAt = true, now+state.Second
		w.describeShop()
		w.fillShelves()
	}
	for n := r.IntN(5); n > 0 && w.left > 0 && w.isDescribed && len(w.unseen) == 0 && now > w.opensAt; n-- {
		w.left--
		w.beginOrder()
		if w.oneIn(5) {
			w.sellAtTill(pick(r, shopPlaces[1:]), pick(r, looseGoods), 1+r.Int64N(2))
		}
		if w.oneIn(3) {
			w.restock()
		}
	}
	tasks := w.agenda
	w.agenda = nil
	for _, t := range tasks {
		if t.due <= now {
			t.run()
		} else {
			w.agenda = append(w.agenda, t)
		}
	}
	return w.left > 0 || len(w.agenda) > 0
}

func (w *Orders) oneIn(n int) bool { return w.rand.IntN(n) == 0 }

func pick[T any](r *rand.Rand, list []T) T { return list[r.IntN(len(list))] }

// schedule runs a task within some milliseconds.
func (w *Orders) schedule(within int64, run func()) {
	w.agenda = append(w.agenda, task{w.now + state.Time(w.rand.Int64N(within))*state.Millisecond, run})
}

func (w *Orders) newDocument() string {
	w.n++
	return fmt.Sprintf("d-%d", w.n)
}

// send moves a report's goods and sends its event, sometimes twice: as it is, or under another id.
func (w *Orders) send(topic string, payload state.Visitable, r report) {
	for _, m := range r.moved {
		w.shelves[m.shelfKey] += m.units
	}
	w.lastTime = max(w.now, w.lastTime+1)
	w.reports[w.lastTime] = &r
	var delay state.Time
	if !w.isRacing && (r.order == nil || r.order.unordered) {
		delay = randomDelay(w.rand) / 2
	}
	w.sendEvent(w.emit, topic, r.kind, w.lastTime, payload, delay)
	if r.refusal != "" || r.order != nil && r.order.isDoubtful() || !w.oneIn(10) { // a refused event's copy might be applied
		return
	}
	w.counts["event repeated"]++
	if again := w.sent[len(w.sent)-1]; w.oneIn(2) {
		again.After += randomDelay(w.rand)
		w.emit(again)
	} else {
		w.sendEvent(w.emit, topic, r.kind, w.lastTime, payload, delay+randomDelay(w.rand))
	}
}

// describeShop sends the reference data and the policy.
func (w *Orders) describeShop() {
	describe := func(kind string, fact state.Visitable) {
		w.sendEvent(w.emit, retail.TopicReference, kind, w.now, fact, 0)
	}
	for i, name := range shopPlaces {
		l := &event.Location{Location: name, Kind: "store", Channel: "own_store", Lat: state.Decimal(50+i) * state.One, Lon: state.Decimal(8+i) * state.One,
			Timezone: "Europe/Berlin", TakesReturns: true, Pools: []string{"store"}}
		switch name {
		case "depot":
			l.Kind = "warehouse"
		case "east":
			l.DailyCapacity = int64(1 + w.left/8)
		case "west":
			l.Opens, l.Closes = "15:00", "20:00" // too late for the tightest promise
		}
		describe("location", l)
	}
	for i, sku := range slices.Concat(looseGoods, guardedGoods) {
		describe("product", &event.Product{SKU: sku, Price: 5 * state.One, Currency: "EUR", SafetyStock: int64(i % 2)})
	}
	describe("product", &event.Product{SKU: bundleSKU, Parts: bundleParts})
	describe("product", &event.Product{SKU: feeSKU, WithoutStock: true})
	describe("delivery_service", &event.DeliveryService{Service: "post", Regions: []string{"home", "abroad"}, Days: 3, Price: 3 * state.One})
	describe("delivery_service", &event.DeliveryService{Service: "express", Regions: []string{"home"}, Locations: shopPlaces[:2], Days: 1, Price: 9 * state.One})

	p := *policy.Default(policy.NameAllocation).Allocation
	p.Readdress, p.PartialOrders, p.ConfidenceFloor, p.AcceptanceFloor = true, !w.oneIn(4), 0, 0
	w.partialOrders = p.PartialOrders
	p.PickupPreparation, p.PickupWindow = 30*state.Minute, 300*state.Millisecond
	if w.oneIn(3) {
		p.OrderTimeout = 100 * state.Millisecond
	}
	w.n++
	e := w.newEvent("policy.published", w.now, &event.PolicyPublished{Name: policy.NameAllocation, Author: "shop", Allocation: &p})
	w.emit(sim.Input{Command: &e, Key: policy.NameAllocation})
	w.staysOpen = w.oneIn(12)
}

// fillShelves receives the opening stock, and withholds a unit of each product at the depot.
func (w *Orders) fillShelves() {
	for _, sku := range slices.Concat(looseGoods, guardedGoods) {
		for _, location := range shopPlaces {
			w.unseen[shelfKey{sku, location}] = true
			w.receiveGoods(shelfKey{sku, location}, 2+w.rand.Int64N(4), "")
		}
		w.send(retail.TopicStock, &event.StockWithheld{SKU: sku, Location: shopPlaces[0], Quantity: 1, Document: w.newDocument()}, report{kind: "stock.withheld"})
	}
}

func (w *Orders) receiveGoods(at shelfKey, units int64, supplierOrder string) {
	w.send(retail.TopicStock, &event.StockReceived{SKU: at.sku, Location: at.location, Quantity: units, Document: w.newDocument(), SupplierOrder: supplierOrder},
		report{kind: "stock.received", moved: []movement{{at, units}}})
}

// restock receives goods, at once or after ordering them from a supplier.
func (w *Orders) restock() {
	at, units := shelfKey{pick(w.rand, slices.Concat(looseGoods, looseGoods, guardedGoods)), pick(w.rand, shopPlaces)}, 3+w.rand.Int64N(6)
	if !w.oneIn(3) {
		w.receiveGoods(at, units, "")
		return
	}
	number := w.newDocument()
	w.send(retail.TopicStock, &event.StockOrdered{SKU: at.sku, Location: at.location, SupplierOrder: number, Quantity: units,
		Arrives: w.now + state.Time(1+w.rand.IntN(48))*state.Hour}, report{kind: "stock.ordered"})
	w.schedule(800, func() {
		w.counts["supplier order received"]++
		w.receiveGoods(at, units-w.rand.Int64N(2), number)
	})
}

// listMovements returns what lines move at a location. sign is −1 if they leave.
func listMovements(lines []event.Line, location string, sign int64) (moved []movement) {
	for _, l := range listGoods(lines) {
		moved = append(moved, movement{shelfKey{l.SKU, location}, sign * l.Quantity})
	}
	return moved
}

// listGoods returns lines with parts in place of bundles, and without fees and discounts.
func listGoods(lines []event.Line) (goods []event.Line) {
	for _, l := range lines {
		switch l.SKU {
		case feeSKU, discountSKU:
		case bundleSKU:
			for _, p := range bundleParts {
				goods = append(goods, event.Line{SKU: p.SKU, Quantity: l.Quantity * p.Quantity})
			}
		default:
			goods = append(goods, l)
		}
	}
	return goods
}

// hasGoods reports whether all that would leave is on the shelves.
func (w *Orders) hasGoods(moved []movement) bool {
	taken := map[shelfKey]int64{}
	return !slices.ContainsFunc(moved, func(m movement) bool {
		taken[m.shelfKey] -= m.units
		return taken[m.shelfKey] > w.shelves[m.shelfKey]
	})
}

// sellAtTill sells what is on the shelf, reserved or not. Some of it comes back with its receipt.
func (w *Orders) sellAtTill(location, sku string, units int64) {
	lines := []event.Line{{Line: 1, SKU: sku, Quantity: units, UnitPrice: 5 * state.One}}
	switch w.rand.IntN(6) {
	case 0:
		lines = append(lines, event.Line{Line: 2, SKU: bundleSKU, Quantity: 1, UnitPrice: 12 * state.One})
	case 1:
		lines = append(lines, event.Line{Line: 2, SKU: pick(w.rand, looseGoods), Quantity: -1, UnitPrice: 5 * state.One})
	case 2:
		lines = append(lines, event.Line{Line: 2, SKU: feeSKU, Quantity: 1, UnitPrice: state.One}, event.Line{Line: 3, SKU: discountSKU, Quantity: 1, UnitPrice: -state.One})
	}
	moved, receipt := listMovements(lines, location, -1), w.newDocument()
	if !w.hasGoods(moved) {
		return
	}
	if w.counts["till sale"]++; lines[len(lines)-1].Quantity < 0 {
		w.counts["till sale with a returned line"]++
	}
	w.send(retail.TopicSales, &event.SaleCompleted{Receipt: receipt, Channel: "own_store", Location: location, Currency: "EUR", Lines: lines},
		report{kind: "sale.completed", moved: moved})
	if !w.oneIn(3) {
		return
	}
	w.schedule(500, func() {
		back, r := pick(w.rand, lines), report{kind: "return.received"}
		if back.Quantity < 0 || w.oneIn(5) {
			back, r.refusal = event.Line{SKU: sku, Quantity: units + 3}, "return_exceeds" // unless it overtakes its receipt
		} else if back.UnitPrice < 0 {
			r.refusal = "receipt_unknown" // if it overtakes its receipt
		}
		back.Line = 1
		e := &event.ReturnReceived{Document: w.newDocument(), Location: pick(w.rand, shopPlaces), Lines: []event.Line{back},
			Receipt: receipt, ReceiptLocation: location, ReceiptDay: w.now.Wall().Format("2006-01-02")}
		r.moved = listMovements(e.Lines, e.Location, 1)
		w.counts["return against a receipt"]++
		w.send(retail.TopicSales, e, r)
	})
}

// Delivered implements sim.Workload: the shop notes what it reads.
func (w *Orders) Delivered(rec *operators.Record, _ *rand.Rand, _ state.Time, _ func(sim.Input)) {
	switch e := rec.Payload.Value.(type) {
	case *event.StockLevel:
		delete(w.unseen, shelfKey{e.SKU, e.Location})
	case *event.AllocationDecided:
		o := w.byNumber[e.Order]
		if o.decisions++; len(allocatedParts(e)) > 0 {
			o.parts = allocatedParts(e)
		}
	case *event.ReservationDecided:
		w.carts[e.Reservation].decision = e
	}
}
