package report

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // the count must not use the product's calendar

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// books count trade from input events and published records, as the reference defines it. They call nothing of the product.
type books struct {
	locations map[string]*event.Location
	zones     map[string]*time.Location
	products  map[string]*event.Product
	purchases map[string]*purchase // by order, or by location and receipt
	facts     map[string][]bookedFact
	parcel    int64 // what the policy charges for one, in millionths
	events    int
}

type (
	labels = map[string]string
	sums   = map[string]int64
)

// bookedFact adds to a measure. Of the facts with one identity, a row counts only one.
type bookedFact struct {
	labels   labels
	sums     sums
	identity string
}

type purchase struct {
	origin, channel, currency, store string
	placed, promised, left           state.Time
	isReady, hasBuyer                bool
	parcels                          int
	lines                            []*bookedLine
	lastParcel                       []bookedPart
	decisions                        int64
	waiting                          []waitingReturn
}

type bookedLine struct {
	event.Line
	paid, shipped, returned int64
	failed, mostFailed      int64
	reserved                map[string]int64
	received                map[string]receipt // by location, for the units that it has now

	// Under the current promise.
	givenUp  *givenUp
	isBroken bool // the promise was counted for units that never shipped
}

// receipt is the decision that gave units to a location. The first has no time, since it excuses no delay.
type receipt struct {
	decision int64
	at       state.Time
}

// givenUp is the location that has rejected or voided units of a line.
type givenUp struct {
	location string
	decision int64
	wasLate  bool
}

type bookedPart struct {
	line     *bookedLine
	location string
	units    int64
	blamed   string // where its promise was counted
}

func newBooks(parcel int64) *books {
	return &books{locations: map[string]*event.Location{}, zones: map[string]*time.Location{}, products: map[string]*event.Product{},
		purchases: map[string]*purchase{}, facts: map[string][]bookedFact{}, parcel: parcel}
}

func multiplyDivide(a, b, by int64) int64 {
	product := new(big.Int).Mul(big.NewInt(a), big.NewInt(b))
	return product.Div(product, big.NewInt(by)).Int64()
}

// prorateInCents rounds a part of an amount down to a cent, unless the part is the whole.
func prorateInCents(amount, part, whole int64) int64 {
	const cent = int64(state.One / 100)
	if part == whole {
		return amount
	}
	return multiplyDivide(amount, part, whole) / cent * cent
}

// openPurchase spreads the discounts: those with the SKU of goods over these, and then the others over all.
func (b *books) openPurchase(key string, p *purchase, lines []event.Line) *purchase {
	for _, l := range lines {
		if l.Quantity > 0 && l.UnitPrice >= 0 {
			p.lines = append(p.lines, &bookedLine{Line: l, paid: l.Quantity * int64(l.UnitPrice), reserved: map[string]int64{},
				received: map[string]receipt{}})
		}
	}
	deduct := func(discount int64, from []*bookedLine) {
		var all, before int64
		for _, l := range from {
			all += l.paid
		}
		for _, l := range from {
			share := prorateInCents(discount, before+l.paid, all) - prorateInCents(discount, before, all)
			before += l.paid
			l.paid -= share
		}
	}
	var general int64
	for _, d := range lines {
		if d.UnitPrice >= 0 {
			continue
		}
		if own := slices.DeleteFunc(slices.Clone(p.lines), func(l *bookedLine) bool { return l.SKU != d.SKU }); len(own) > 0 {
			deduct(-int64(d.UnitPrice), own)
		} else {
			general -= int64(d.UnitPrice)
		}
	}
	if general > 0 {
		deduct(general, p.lines)
	}
	b.purchases[key] = p
	return p
}

func (p *purchase) findLine(number int64) *bookedLine {
	if at := slices.IndexFunc(p.lines, func(l *bookedLine) bool { return l.Line.Line == number }); at >= 0 {
		return p.lines[at]
	}
	return nil
}

// payBetween returns what is paid for the units after the first from, up to until.
func (l *bookedLine) payBetween(from, until int64) int64 {
	if l.paid == l.Quantity*int64(l.UnitPrice) {
		return (until - from) * int64(l.UnitPrice)
	}
	return prorateInCents(l.paid, until, l.Quantity) - prorateInCents(l.paid, from, l.Quantity)
}

func (b *books) label(p *purchase, place, fulfiller, sku string, at state.Time) labels {
	day, product := at.Wall().In(cmp.Or(b.zones[cmp.Or(place, p.origin)], time.UTC)).Format(time.DateOnly), cmp.Or(b.products[sku], &event.Product{})
	return labels{"place": place, "origin": p.origin, "fulfiller": fulfiller, "day": day, "month": day[:7], "channel": p.channel, "currency": p.currency,
		"sku": sku, "brand": product.Brand, "category": product.Category, "style": product.Style}
}

func (b *books) add(measure string, l labels, s sums, identity ...any) {
	if facts := b.facts[measure]; len(facts) > 0 && maps.Equal(l, facts[len(facts)-1].labels) {
		l = facts[len(facts)-1].labels // which saves a year of invoices gigabytes
	}
	f := bookedFact{labels: l, sums: s}
	if identity != nil {
		f.identity = fmt.Sprint(b.events, identity)
	}
	b.facts[measure] = append(b.facts[measure], f)
}

func (b *books) sell(p *purchase, part bookedPart, at state.Time) {
	l := part.line
	gross, paid := part.units*int64(l.UnitPrice), l.payBetween(l.shipped, l.shipped+part.units)
	l.shipped += part.units
	b.add("trade", b.label(p, p.origin, part.location, l.SKU, at),
		sums{"units_sold": part.units, "net_units": part.units, "gross_sales": gross, "discounts": gross - paid, "net_sales": paid})
}

func (b *books) takeBack(p *purchase, location, sku string, units, amount int64, at state.Time) {
	b.add("trade", b.label(p, p.origin, location, sku, at), sums{"units_returned": units, "net_units": -units, "returns": amount, "net_sales": -amount})
}

// addToBoth adds to the two measures of fulfilment.
func (b *books) addToBoth(p *purchase, part bookedPart, at state.Time, isLater bool, s sums, identity ...any) {
	b.add("fulfilment-by-fulfiller", b.label(p, part.location, part.location, part.line.SKU, at), s, identity...)
	if !isLater {
		b.add("fulfilment", b.label(p, p.origin, part.location, part.line.SKU, at), s, identity...)
	}
}

func (p *purchase) listReserved(location string) (parts []bookedPart) {
	for _, l := range p.lines {
		for _, at := range slices.Sorted(maps.Keys(l.reserved)) {
			if l.reserved[at] > 0 && cmp.Or(location, at) == at {
				parts = append(parts, bookedPart{line: l, location: at, units: l.reserved[at]})
			}
		}
	}
	return parts
}

// bookEvent books an event that was applied, and the records that followed from it.
func (b *books) bookEvent(e state.Visitable, at state.Time, records []*operators.Record) {
	b.events++
	switch e := e.(type) {
	case *event.Location:
		b.locations[e.Location] = e
		b.zones[e.Location], _ = time.LoadLocation(e.Timezone) // an unknown one would have been refused
	case *event.Product:
		b.products[e.SKU] = e
	case *event.OrderPlaced:
		b.bookOrder(e, at)
	case *event.OrderShipped:
		b.bookShipment(b.purchases[e.Order], e.Location, at)
	case *event.OrderCollected:
		b.bookShipment(b.purchases[e.Order], "", at)
	case *event.OrderProgress:
		p := b.purchases[e.Order]
		b.judge(p, p.listReserved(""), at)
		p.isReady = true
	case *event.ShipmentVoided:
		b.bookVoid(b.purchases[e.Order], at)
	case *event.OrderCancelled:
		b.bookCancellation(b.purchases[e.Order], at)
	case *event.OrderRejected:
		p := b.purchases[e.Order]
		p.noteRejection(p.listReserved(e.Location), at)
		for _, part := range p.listReserved(e.Location) {
			b.addToBoth(p, part, at, false, sums{"rejections": 1}, "rejection")
			b.addToBoth(p, part, at, true, sums{"units_filled": -part.units})
		}
	case *event.SaleCompleted:
		b.bookReceipt(e, at)
	case *event.ReturnReceived:
		b.receiveReturn(e, at)
	case *event.SaleImported:
		b.bookReceipt(e.Sold, at)
	case *event.OrderImported:
		b.bookHistory(e, at)
	}
	for _, r := range records {
		b.bookRecord(r, at)
	}
}

func (b *books) bookOrder(e *event.OrderPlaced, at state.Time) {
	if p := b.purchases[e.Order]; p != nil { // a new version, with the same lines
		p.promised = e.PromisedBy
		for _, l := range p.lines {
			l.failed, l.givenUp, l.isBroken = 0, nil, false
		}
		return
	}
	p := b.openPurchase(e.Order, &purchase{origin: e.Location, channel: e.Channel, currency: e.Currency, placed: at, promised: e.PromisedBy}, e.Lines)
	p.hasBuyer = len(e.Customer) > 0
	if e.Pickup != nil {
		p.store = e.Pickup.Location
	}
}

func (b *books) bookShipment(p *purchase, location string, at state.Time) {
	p.lastParcel, p.left = p.listReserved(location), at
	p.parcels++
	for _, part := range p.lastParcel {
		part.line.reserved[part.location] = 0
		b.sell(p, part, at)
	}
	if !p.isReady {
		b.judge(p, p.lastParcel, at)
	}
	for _, l := range p.lines {
		if product := b.products[l.SKU]; product != nil && product.WithoutStock && l.shipped == 0 {
			b.sell(p, bookedPart{line: l, location: "", units: l.Quantity}, at)
		}
	}
	b.resumeReturns(p)
}

// bookVoid takes back the order's only shipment.
func (b *books) bookVoid(p *purchase, at state.Time) {
	for _, part := range p.lastParcel {
		b.countPromise(p, part, p.left, -1)
		part.line.giveUp(givenUp{location: part.location, decision: p.decisions})
	}
	for _, part := range slices.Backward(p.lastParcel) { // so each location gives back what it has sold
		part.units = -part.units
		b.sell(p, part, at)
	}
	for _, l := range p.lines {
		if l.shipped > 0 { // a fee
			b.sell(p, bookedPart{line: l, location: "", units: -l.shipped}, at)
		}
	}
}

func (b *books) bookReceipt(e *event.SaleCompleted, at state.Time) {
	p := b.openPurchase(e.Location+"/"+e.Receipt, &purchase{origin: e.Location, channel: e.Channel, currency: e.Currency}, e.Lines)
	for _, l := range p.lines {
		b.sell(p, bookedPart{line: l, location: e.Location, units: l.Quantity}, at)
	}
	for _, l := range e.Lines {
		if l.Quantity < 0 {
			b.takeBack(p, e.Location, l.SKU, -l.Quantity, -l.Quantity*int64(l.UnitPrice), at)
		}
	}
}

func (b *books) bookReturn(e *event.ReturnReceived, at state.Time) {
	p := b.purchases[cmp.Or(e.Order, e.ReceiptLocation+"/"+e.Receipt)]
	for _, back := range e.Lines {
		amount := back.Quantity * int64(back.UnitPrice)
		if p == nil {
			b.takeBack(&purchase{origin: e.Location, channel: e.Channel, currency: e.Currency}, e.Location, back.SKU, back.Quantity, amount, at)
			continue
		}
		l := p.findLine(back.Line)
		b.takeBack(p, e.Location, back.SKU, back.Quantity, cmp.Or(amount, l.payBetween(l.returned, l.returned+back.Quantity)), at)
		l.returned += back.Quantity
	}
}

// bookHistory counts an imported order on its own day, until its shipment says when and where all of it has left.
func (b *books) bookHistory(e *event.OrderImported, at state.Time) {
	if e.Returned != nil {
		b.bookReturn(e.Returned, at)
		return
	}
	if e.Placed != nil {
		b.bookOrder(e.Placed, at)
	}
	p := b.purchases[e.Order]
	for _, l := range p.lines {
		if e.Placed != nil {
			b.sell(p, bookedPart{line: l, location: "", units: l.Quantity}, at)
		} else {
			b.sell(p, bookedPart{line: l, location: "", units: -l.Quantity}, p.placed)
			b.sell(p, bookedPart{line: l, location: e.Shipped.Location, units: l.Quantity}, at)
		}
	}
}

func (b *books) bookRecord(r *operators.Record, at state.Time) {
	switch e := r.Payload.Value.(type) {
	case *event.AllocationDecided:
		b.bookDecision(e, at)
	case *event.AllocationReleased:
		for _, l := range e.Lines {
			for _, part := range l.Parts {
				b.purchases[e.Order].findLine(l.Line).reserved[part.Location] -= part.Quantity
			}
		}
	}
}

// bookDecision needs an order without backorders, and a policy that does not price distance.
func (b *books) bookDecision(e *event.AllocationDecided, at state.Time) {
	p, isLater, units := b.purchases[e.Order], e.Attempt > 1, map[string]int64{}
	var lost []bookedPart
	p.decisions = e.Attempt
	hasOpenParcel := map[string]bool{} // the load reports no picking, so later units join these for free
	for _, part := range p.listReserved("") {
		hasOpenParcel[part.location] = true
	}
	for _, decided := range e.Lines {
		for _, part := range decided.Parts {
			units[part.Location] += part.Quantity
		}
	}
	for _, decided := range e.Lines {
		if decided.WithoutStock {
			continue
		}
		l, failed := p.findLine(decided.Line), decided.Quantity
		for _, reserved := range decided.Parts {
			part, place := bookedPart{line: l, location: reserved.Location, units: reserved.Quantity}, b.locations[reserved.Location]
			if l.reserved[part.location] == 0 {
				l.received[part.location] = receipt{e.Attempt, at * state.Time(countIf(isLater))}
			}
			l.reserved[part.location] += part.units
			failed -= part.units
			newParcels := countIf(p.store == "" && !hasOpenParcel[part.location])
			cost := int64(place.HandlingCost)*units[part.location] + newParcels*(b.parcel+int64(place.ShippingCost))
			b.addToBoth(p, part, at, isLater, sums{"units": part.units, "units_filled": part.units})
			b.addToBoth(p, part, at, isLater, sums{"orders": 1}, "order")
			b.addToBoth(p, part, at, isLater, sums{"served": 1, "splits": countIf(len(units) > 1)}, "served")
			b.addToBoth(p, part, at, isLater, sums{"cost": cost}, "cost", part.location)
		}
		if part := (bookedPart{line: l, location: p.store, units: failed}); failed > 0 {
			if isNew := b.bookFailure(p, part, isLater, at); isNew && isLater {
				lost = append(lost, part)
			}
		}
	}
	b.breakPromise(p, lost, at, true)
}

func (b *books) bookFailure(p *purchase, part bookedPart, isLater bool, at state.Time) (isNew bool) {
	if !isLater {
		b.addToBoth(p, part, at, false, sums{"units": part.units})
		b.addToBoth(p, part, at, false, sums{"orders": 1}, "order")
	}
	l := part.line
	l.failed += part.units
	if more := l.failed - l.mostFailed; more > 0 {
		where, lines := b.label(p, cmp.Or(p.store, p.origin), "", l.SKU, at), countIf(l.mostFailed == 0)
		where["kind"] = "order"
		b.add("unmet-demand", where, sums{"units": more, "enquiries": lines, "anonymous": lines * countIf(!p.hasBuyer)})
		l.mostFailed = l.failed
		return true
	}
	return false
}

// sumFacts returns the rows that a question must have, by the joined values of their dimensions.
func (b *books) sumFacts(q Question) map[string]sums {
	rows, counted := map[string]sums{}, map[[2]string]bool{}
	for _, f := range b.facts[q.Measure] {
		passes := q.From <= f.labels["day"] && f.labels["day"] <= cmp.Or(q.To, "9") &&
			(q.Places == nil || slices.Contains(q.Places, f.labels["place"])) && (q.Brands == nil || slices.Contains(q.Brands, f.labels["brand"]))
		for name, value := range q.Filters {
			passes = passes && f.labels[name] == value
		}
		values := make([]string, len(q.By))
		for i, name := range q.By {
			values[i] = f.labels[name]
		}
		key := strings.Join(values, "|")
		if !passes || f.identity != "" && counted[[2]string{key, f.identity}] {
			continue
		}
		counted[[2]string{key, f.identity}] = true
		if rows[key] == nil {
			rows[key] = sums{}
		}
		for name, n := range f.sums {
			rows[key][name] += n
		}
	}
	return rows
}

// quotients are the figures that divide one sum by another.
var quotients = map[string][2]string{"fill_rate": {"units_filled", "units"}, "split_rate": {"splits", "served"},
	"cost_per_order": {"cost", "served"}, "rejection_rate": {"rejections", "served"}, "on_time": {"promises_kept", "promises"}}

// isCellOf reports whether a cell has the figure of a column, to a millionth.
func isCellOf(cell any, c Column, row sums) bool {
	sum, divisor := row[c.Name], int64(1)
	if names, isQuotient := quotients[c.Name]; isQuotient {
		sum, divisor = row[names[0]], row[names[1]]
	}
	if c.Type == TypeMoney {
		divisor *= 1e6
	}
	got, isNumber := new(big.Rat).SetString(fmt.Sprint(cell))
	if divisor == 0 || !isNumber {
		return divisor == 0 && cell == nil
	}
	return got.FloatString(6) == big.NewRat(sum, divisor).FloatString(6)
}
