package report

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	creditfeature "anabranch.dev/topology/retail/credits"
)

var measuresOfTrade = []string{"trade", "fulfilment", "fulfilment-by-fulfiller", "unmet-demand"}

// bookedShop is a shop whose events are also counted by [books].
type bookedShop struct {
	*shop
	books *books
}

func openBookedShop(t *testing.T, groups int, start state.Time) *bookedShop {
	plan := storytest.BuildPlan(t, &creditfeature.Feature{})
	rig, err := operatortest.NewRigOf(groups, plan, start)
	check(t, err)
	check(t, rig.MarkNewCluster()) // so it counts without being asked to
	allocation, deadlines := policy.Default(policy.NameAllocation).Allocation, event.DefaultDeadlinesPolicy()
	allocation.ShippingPerParcel, allocation.ShippingPerKM, allocation.HandlingPerUnit, allocation.PartialOrders = 3*state.One, 0, 0, true
	deadlines.Enabled = false
	s := &bookedShop{&shop{rig, t, plan}, newBooks(3e6)}
	s.applyEvent("policy.published", &event.PolicyPublished{Name: policy.NameAllocation, Allocation: allocation}, operatortest.Envelope{})
	s.applyEvent("policy.published", &event.PolicyPublished{Name: policy.NameDeadlines, Deadlines: deadlines}, operatortest.Envelope{})
	return s
}

// applyEvent books an event unless it is a duplicate or is refused.
func (s *bookedShop) applyEvent(kind string, e state.Visitable, envelope operatortest.Envelope) (isApplied bool) {
	s.t.Helper()
	if envelope.Time == 0 {
		envelope.Time = s.Now()
	}
	effects, err := s.Tell(kind, e, envelope)
	check(s.t, err)
	isRefused := false
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil && !s.books.endWait(d) {
			isRefused = true
		}
	}
	if isRefused || effects.Duplicate || len(effects.Replies) > 0 && effects.Replies[0].Outcome != "applied" {
		return false
	}
	s.books.bookEvent(e, envelope.Time, effects.Records)
	return true
}

// compareWithBooks returns the answer, after checking each of its cells.
func (s *bookedShop) compareWithBooks(v stageCopy, q Question) *Answer {
	s.t.Helper()
	a := s.compute(v, q)
	want, dimensions := s.books.sumFacts(a.Question), len(a.Question.By)
	var faults []string
	for _, cells := range a.Rows {
		values := make([]string, dimensions)
		for i := range values {
			values[i] = cells[i].(string)
		}
		key := strings.Join(values, "|")
		for i := dimensions; i < len(cells); i++ {
			if !isCellOf(cells[i], a.Columns[i], want[key]) {
				faults = append(faults, fmt.Sprintf("%s: %s = %v; want that of %v", key, a.Columns[i].Name, cells[i], want[key]))
			}
		}
		delete(want, key)
	}
	for key, row := range want {
		if slices.ContainsFunc(slices.Collect(maps.Values(row)), func(n int64) bool { return n != 0 }) {
			faults = append(faults, fmt.Sprintf("%s is missing; want %v", key, row))
		}
	}
	if faults != nil {
		s.t.Errorf("%+v: %d faults, such as %s", q, len(faults), faults[0])
	}
	return a
}

// compareEachDimension checks a measure by each dimension, and the totals that come with it. It returns the total.
func (s *bookedShop) compareEachDimension(v stageCopy, name string) *Answer {
	total := s.compareWithBooks(v, Question{Measure: name, By: []string{Total}})
	for _, d := range listCopiedDimensions(name) {
		a := s.compareWithBooks(v, Question{Measure: name, By: []string{d}})
		for i, want := range total.Rows {
			if got := a.Totals[i][len(a.Question.By):]; !slices.Equal(got, want[len(total.Question.By):]) {
				s.t.Errorf("%s by %s has the total %v; want %v", name, d, got, want)
			}
		}
	}
	return total
}

// listCopiedDimensions leaves out those that need the table of locations, which a [stageCopy] lacks.
func listCopiedDimensions(name string) []string {
	m := measures[slices.IndexFunc(measures, func(m *measure) bool { return m.name == name })]
	return nameDimensions(slices.DeleteFunc(slices.Clone(m.dimensions), func(d dimension) bool { return d == byCityTier || d == byStoreFormat }))
}

func (s *shop) copyTrade() stageCopy {
	return s.copyStages(stageOfTrade, stageOfFulfilment, stageOfSums, "inventory")
}

func TestTradeEqualsBatchCount(t *testing.T) {
	for _, groups := range []int{1, 4} {
		t.Run(fmt.Sprint("groups=", groups), func(t *testing.T) {
			l := &tradeLoad{bookedShop: openBookedShop(t, groups, 20_020*state.Day), random: rand.New(rand.NewPCG(71, uint64(groups)))}
			l.play(tier.Pick(t, 600, 2_000, 10_000))
			v := l.copyTrade()
			for _, name := range measuresOfTrade {
				total := l.compareEachDimension(v, name)
				for i, c := range total.Columns {
					if cell := total.Rows[0][i]; cell == int64(0) || cell == "0.00" {
						t.Errorf("%s: the load leaves %s empty", name, c.Name)
					}
				}
				for _, q := range []Question{
					{By: listCopiedDimensions(name)},
					{By: []string{"day"}, From: "2024-10-26", To: "2024-10-28"},
					{By: []string{"month"}, Filters: map[string]string{"brand": "brand-1", "place": "sydney"}},
					{By: []string{Total}, Places: []string{"berlin", "denver"}},
					{By: []string{Total}, Brands: []string{"brand-0", "brand-2"}},
				} {
					q.Measure = name
					if len(l.compareWithBooks(v, q).Rows) == 0 && name != "unmet-demand" {
						t.Errorf("%+v has no rows", q)
					}
				}
			}
		})
	}
}

// tradeLoad is a shop with scarce goods in three time zones. Its senders repeat events, are late and contradict each other.
type tradeLoad struct {
	*bookedShop
	random *rand.Rand
	open   []*event.OrderPlaced
	serial int
}

var tradeStores = []string{"berlin", "denver", "sydney"}

const tradeSKUs = 12

func (l *tradeLoad) pickOf(choices ...string) string { return choices[l.random.IntN(len(choices))] }

func (l *tradeLoad) nextNumber() string {
	l.serial++
	return fmt.Sprint("n", l.serial)
}

// sendTwice sends an event, and sometimes again.
func (l *tradeLoad) sendTwice(kind string, e state.Visitable) (isApplied bool) {
	envelope := operatortest.Envelope{ID: l.nextNumber(), Time: l.Now()}
	isApplied = l.applyEvent(kind, e, envelope)
	if isApplied && l.random.IntN(5) == 0 {
		_, err := l.Tell(kind, e, envelope)
		check(l.t, err)
	}
	return isApplied
}

func (l *tradeLoad) play(steps int) {
	for i, zone := range []string{"Europe/Berlin", "America/Denver", "Australia/Sydney"} {
		l.sendTwice("location", &event.Location{Location: tradeStores[i], Kind: "store", Timezone: zone, TakesReturns: true,
			ShippingCost: state.Decimal(i) * 1_250_000, HandlingCost: state.Decimal(3-i) * 110_000})
	}
	l.sendTwice("product", &event.Product{SKU: "fee", WithoutStock: true})
	for i := range tradeSKUs - 1 { // the last is not described
		l.sendTwice("product", &event.Product{SKU: fmt.Sprint("sku-", i), Brand: fmt.Sprint("brand-", i%3), Category: fmt.Sprint("category-", i%2), Style: fmt.Sprint("style-", i/6)})
	}
	for step := range steps {
		l.Skip(state.Time(1+l.random.IntN(40)) * state.Minute)
		switch choice := l.random.IntN(10); {
		case step%40 == 0:
			l.restock()
		case choice == 0:
			l.sellAtTill()
		case choice == 1:
			l.importHistory()
		case len(l.open) < 4:
			l.placeOrder()
		default:
			l.advanceOrder(l.random.IntN(len(l.open)))
		}
	}
}

func (l *tradeLoad) restock() {
	for i := range tradeSKUs {
		l.sendTwice("stock.received", &event.StockReceived{SKU: fmt.Sprint("sku-", i), Location: l.pickOf(tradeStores...), Quantity: 1 + l.random.Int64N(6), Document: l.nextNumber()})
	}
}

// listLines returns goods, and perhaps a fee and discounts. The first line is goods.
func (l *tradeLoad) listLines(prefix string) (lines []event.Line) {
	add := func(sku string, quantity int64, price state.Decimal) {
		lines = append(lines, event.Line{Line: int64(len(lines) + 1), SKU: sku, Quantity: quantity, UnitPrice: price})
	}
	for _, i := range l.random.Perm(tradeSKUs)[:1+l.random.IntN(3)] {
		add(fmt.Sprint(prefix, i), 1+l.random.Int64N(3), state.Decimal(1_000+l.random.IntN(9_000))*10_000)
	}
	if l.random.IntN(4) == 0 {
		add("fee", 1, 4_900_000)
	}
	if l.random.IntN(4) == 0 {
		add(lines[0].SKU, 1, -2_000_000)
	}
	if l.random.IntN(3) == 0 {
		add("voucher", 1, -5_000_000)
	}
	return lines
}

func (l *tradeLoad) newOrder() *event.OrderPlaced {
	return &event.OrderPlaced{Order: l.nextNumber(), Channel: l.pickOf("own_online", "own_store"), Location: l.pickOf("", "web", "berlin", "sydney"),
		Currency: l.pickOf("EUR", "USD"), Lines: l.listLines("sku-")}
}

func (l *tradeLoad) placeOrder() {
	o := l.newOrder()
	if l.random.IntN(3) > 0 {
		o.PromisedBy = l.Now() + state.Time(1+l.random.IntN(4))*state.Hour
	}
	if l.random.IntN(4) == 0 {
		o.Customer = []event.Identifier{{Type: "loyalty", Value: o.Order}}
	}
	switch l.random.IntN(12) {
	case 0, 1:
		o.Pickup = &event.Pickup{Location: l.pickOf(tradeStores...)}
	case 2:
		o.Lines[0].Quantity = 0 // it is refused
	}
	if l.sendTwice("order.placed", o) {
		l.open = append(l.open, o)
	}
}

func (l *tradeLoad) advanceOrder(at int) {
	o := l.open[at]
	p := l.books.purchases[o.Order]
	reserved, hasShipped := p.listReserved(""), slices.ContainsFunc(p.lines, func(x *bookedLine) bool { return x.shipped > 0 })
	switch choice := l.random.IntN(8); {
	case choice == 0 && !hasShipped && !p.isReady:
		l.placeAgain(o)
	case choice == 1 && len(reserved) > 0 && !p.isReady:
		l.sendTwice("order.rejected", &event.OrderRejected{Order: o.Order, Document: l.nextNumber(), Location: l.pickOf(reserved[0].location, "web")})
	case len(reserved) == 0:
		l.open = slices.Delete(l.open, at, at+1)
		l.returnGoods(p, event.ReturnReceived{Order: o.Order})
	case o.Pickup != nil && choice < 5 && !p.isReady:
		l.sendTwice("order.ready", &event.OrderProgress{Order: o.Order})
	case o.Pickup != nil:
		l.sendTwice("order.collected", &event.OrderCollected{Order: o.Order, Document: l.nextNumber()})
	default:
		if choice == 3 && !hasShipped { // the return overtakes its shipment
			l.returnGoods(p, event.ReturnReceived{Order: o.Order})
			l.Skip(3 * state.Hour)
		}
		parcel := &event.OrderShipped{Order: o.Order, Document: l.nextNumber(), Location: l.pickOf("", reserved[0].location)}
		if l.sendTwice("order.shipped", parcel) && choice == 2 && p.parcels == 1 {
			l.Skip(state.Hour)
			l.sendTwice("shipment.voided", &event.ShipmentVoided{Order: o.Order, Document: parcel.Document, Location: parcel.Location})
		}
	}
}

// placeAgain has the failed units of an order tried again, by an edit or by cancelling and reopening it.
func (l *tradeLoad) placeAgain(o *event.OrderPlaced) {
	again := *o
	again.PromisedBy = l.Now() + 2*state.Hour
	if again.Reopen = l.random.IntN(2) == 0; again.Reopen {
		l.sendTwice("order.cancelled", &event.OrderCancelled{Order: o.Order, Document: l.nextNumber()})
		l.Skip(state.Minute)
	}
	l.sendTwice("order.placed", &again)
}

// returnGoods may bring back a unit of a purchase's first line. That waits or is refused if none has left.
func (l *tradeLoad) returnGoods(p *purchase, e event.ReturnReceived) {
	if l.random.IntN(2) == 0 {
		e.Document, e.Location, e.Lines = l.nextNumber(), l.pickOf(tradeStores...), []event.Line{{Line: 1, SKU: p.lines[0].SKU, Quantity: 1}}
		l.sendTwice("return.received", &e)
	}
}

// sellAtTill sells goods that no order wants, so that no reservation is lost by it.
func (l *tradeLoad) sellAtTill() {
	e := &event.SaleCompleted{Receipt: l.nextNumber(), Channel: "own_store", Location: l.pickOf(tradeStores...), Currency: "EUR", Lines: l.listLines("till-")}
	if l.random.IntN(4) == 0 {
		e.Lines = append(e.Lines, event.Line{Line: 9, SKU: "sku-1", Quantity: -1, UnitPrice: 7 * state.One})
	}
	sold := l.Now() - state.Time(l.random.IntN(30))*state.Hour
	l.applyEvent("sale.completed", e, operatortest.Envelope{Time: sold})
	day := sold.Wall().In(l.books.zones[e.Location]).Format(time.DateOnly)
	l.returnGoods(l.books.purchases[e.Location+"/"+e.Receipt], event.ReturnReceived{Receipt: e.Receipt, ReceiptLocation: e.Location, ReceiptDay: day, Channel: e.Channel})
	if l.random.IntN(4) == 0 {
		l.sendTwice("return.received", &event.ReturnReceived{Document: l.nextNumber(), Location: e.Location, Channel: e.Channel, Currency: "USD", Lines: e.Lines[:1]})
	}
}

func (l *tradeLoad) importHistory() {
	at := l.Now() - state.Time(40+l.random.IntN(300))*state.Day
	importRow := func(kind string, e state.Visitable) {
		at += 30 * state.Hour
		for range 2 { // the file is imported again
			l.applyEvent(kind, e, operatortest.Envelope{Source: operators.ImportSource, ID: l.nextNumber(), Time: at})
		}
	}
	importRow("sale.imported", &event.SaleImported{Sold: &event.SaleCompleted{Receipt: l.nextNumber(), Channel: "own_store", Location: "denver", Currency: "USD", Lines: l.listLines("sku-")}})
	o := l.newOrder()
	o.Lines = slices.DeleteFunc(o.Lines, func(x event.Line) bool { return x.SKU == "fee" })
	importRow("order.imported", &event.OrderImported{Order: o.Order, Placed: o})
	if l.random.IntN(2) == 0 {
		importRow("order.imported", &event.OrderImported{Order: o.Order, Shipped: &event.OrderShipped{Order: o.Order, Document: "1", Location: "denver"}})
		back := &event.ReturnReceived{Order: o.Order, Document: "2", Location: "berlin", Lines: []event.Line{{Line: 1, SKU: o.Lines[0].SKU, Quantity: 1}}}
		importRow("order.imported", &event.OrderImported{Order: o.Order, Returned: back})
	}
}

// The tier ci takes the first days of the invoices, and full their whole year.
func TestTradeOfInvoicesEqualsBatchCount(t *testing.T) {
	tier.Require(t, tier.CI) // needs the data set
	options := replay.Options{To: time.Date(2010, 12, 10, 0, 0, 0, 0, time.UTC), Stock: 0.95}
	if tier.IsFull() {
		options.To = time.Time{}
	}
	script, err := replay.UCI(dataset.Path(t, "uci-online-retail"), options)
	check(t, err)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(6 << 30)) // the year's rows and books are all in memory
	for _, groups := range []int{1, 4} {
		t.Run(fmt.Sprint("groups=", groups), func(t *testing.T) {
			s := openBookedShop(t, groups, state.TimeOf(script.Events[0].Time))
			decoder, refused := newDecoder(t), 0
			for _, sent := range script.Events {
				s.Skip(state.TimeOf(sent.Time) - s.Now())
				e := decoder.Unmarshal("", sent.Value)
				if e.Reject != nil || !s.applyEvent(e.Type, e.Payload.Value, operatortest.Envelope{ID: e.ID}) {
					refused++
					if e.Type == "order.placed" && !strings.Contains(e.ID, "/") { // a faulty row is an order of its own, named invoice/line
						t.Errorf("the order %s was refused", e.ID)
					}
				}
			}
			if refused > len(script.Events)/20 { // such as returns of more than was bought
				t.Errorf("%d of %d events were refused; want at most one in twenty", refused, len(script.Events))
			}
			v := s.copyTrade()
			for _, name := range measuresOfTrade {
				t.Log(name, s.compareEachDimension(v, name).Rows)
			}
		})
	}
}

func newDecoder(t *testing.T) *wire.Decoder {
	key, err := wire.ParseKey(strings.Repeat("5a", wire.MinKeyBytes))
	check(t, err)
	pseudonymiser, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	check(t, err)
	return wire.NewDecoder(pseudonymiser)
}
