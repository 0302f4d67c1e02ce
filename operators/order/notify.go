package order

import (
	"cmp"
	"strconv"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Buyer is who placed an order. The row lasts only until the first decision settles what they
// bought. Afterwards there is only a [BuyerKey].
type Buyer struct {
	Customer     []event.Identifier `v:"customer"`
	PaymentToken string             `v:"payment_token"`
	Source       string             `v:"source"` // of the order's event: another order's may lead to the decision
	ID           string             `v:"id"`
}

const rowBuyer = "buyer"

// BuyerKey is the buyer's strongest identifier, whose erasure reaches the order. Below feature.OrderKeepsBuyer
// the order's case holds it instead.
type BuyerKey struct {
	Key string `v:"key"`
}

func (o *Allocation) forgetBuyer(c operators.Context, _ *event.BuyerForgotten) error {
	o.buyerKeys.Delete(c, "")
	return nil
}

func (o *Order) storeBuyer(b Buyer) {
	if o.head.Known {
		o.buyers.Set(o.c, rowBuyer, b)
	}
}

// takeBuyer returns the buyer and deletes their row.
func (o *Order) takeBuyer() (b Buyer, known bool) {
	if o.first != nil {
		return o.first.buyer, o.head.Known
	}
	if b, known = o.buyers.Get(o.c, rowBuyer); known {
		o.buyers.Delete(o.c, rowBuyer)
	}
	return b, known
}

// notifyBuyer reports what the first decision granted and failed, and of later ones only what
// failed.
func (d *decision) notifyBuyer() {
	if d.head.Attempt > 1 {
		d.notifyLost()
		return
	}
	b, known := d.o.takeBuyer()
	if !known {
		return
	}
	h, who := d.head, identity.BuyerIdentifiers(b.Customer, b.PaymentToken)
	buyer, keeps := identity.AnchorKey(who), d.o.level >= feature.OrderKeepsBuyer
	if keeps {
		d.o.buyerKeys.Put(d.c, "", &BuyerKey{buyer})
		if msg := d.newPurchase(&b, who); msg != nil {
			d.o.Activity.Emit(d.c, buyer, msg)
			return
		}
	}
	e := &event.OrderDecided{Order: d.c.Key(), Time: h.Placed, Source: b.Source, ID: b.ID, Channel: h.Channel, Location: h.Location,
		Staff: h.Staff, Currency: h.Currency, Customer: b.Customer, PaymentToken: b.PaymentToken, Destination: h.Destination, KeepsBuyer: keeps}
	for _, l := range d.o.listLines(nil) {
		one := event.Line{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice, Decimals: l.Decimals}
		if one.Quantity = l.Quantity - l.Failed; one.Quantity > 0 {
			e.Lines = append(e.Lines, one)
		}
		if one.Quantity = l.Failed; one.Quantity > 0 {
			e.Failed = append(e.Failed, one)
		}
	}
	d.o.BuyerNotified.Emit(d.c, buyer, e)
}

const (
	maxDirectItems       = 7 // fit into one fact even with the longest names
	maxDirectIdentifiers = 8
)

// newPurchase returns the entry for the customer's history if the order is small, was not placed in a
// store, names its customer and has no failed units. For any other it returns nil, and package
// activity makes the entry.
func (d *decision) newPurchase(b *Buyer, who []event.Identifier) *event.ActivityRecorded {
	h := d.head
	if len(b.Customer) == 0 || len(who) > maxDirectIdentifiers || h.Lines > maxDirectItems || h.Placed == 0 || b.ID == "" {
		return nil
	}
	msg := d.o.scratch.purchases.New()
	msg.Identifiers, msg.KeptByOrder = identity.StrongestFirst(who), true
	f, lines := &msg.Fact, d.o.listLines(nil)
	f.Kind, f.Time, f.Source, f.ID, f.Order, f.Destination = factPlaced, h.Placed, b.Source, b.ID, d.c.Key(), h.Destination
	f.Channel, f.Location, f.Staff, f.Currency, f.Items = h.Channel, h.Location, h.Staff, h.Currency, d.o.scratch.items.Make(len(lines))
	for i, l := range lines {
		if l.Failed > 0 || l.Quantity <= 0 {
			return nil
		}
		f.Items[i] = d.o.itemOf(&event.Line{SKU: l.SKU, Quantity: l.Quantity, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
		f.Quantity, f.Amount = f.Quantity+f.Items[i].Quantity, f.Amount+f.Items[i].Amount
	}
	if f.MayBeInStore() || len(lines) == 0 {
		return nil
	}
	return msg
}

// notifyLost reports units that were promised and now fail as cancelled.
func (d *decision) notifyLost() {
	p := &Parked{Time: d.c.EventTime(), Document: "attempt " + strconv.FormatInt(d.head.Attempt, 10), Reason: event.Failed}
	if err := d.o.notifyCustomer(p, "order.cancelled", d.lost); err != nil {
		panic(err) // parking never rejects a notification
	}
}

// reportDemand tells the destination's catchment of an online order, served or not.
func (d *decision) reportDemand() {
	h := d.head
	if !d.policy.Allocation.OnlineDemand || h.Attempt > 1 || h.Destination == nil || d.o.head.isReservation() || h.Channel == "own_store" || h.Channel == "franchise_store" {
		return
	}
	e := &event.DemandObserved{Lat: blurDegrees(h.Destination.Lat), Lon: blurDegrees(h.Destination.Lon)}
	for _, l := range d.o.listLines(nil) {
		if !l.WithoutStock {
			e.Items = append(e.Items, event.ItemDemand{SKU: l.SKU, Online: l.Quantity})
		}
	}
	d.o.Demand.Emit(d.c, e.Origin(), e)
}

// blurDegrees rounds a coordinate to about a kilometre, so that no address leaves the order.
func blurDegrees(degrees state.Decimal) state.Decimal {
	const grid = state.One / 100
	return degrees / grid * grid
}

// notifyCustomer reports changed lines to the customer's history, now or in the next call.
func (o *Order) notifyCustomer(p *Parked, kind string, changed []event.Line) error {
	rest := *p
	rest.Kind, rest.Lines = kindNotice+kind, changed
	if len(changed) <= maxInlineNotices || !o.head.Known {
		o.emitFacts(&rest)
		return nil
	}
	if err := o.parkEvent(o.c, &rest, true); err != nil {
		return err
	}
	o.resumeParked(o.c)
	return nil
}

// maxInlineNotices is the number of lines above which the customer's facts are sent in a separate call,
// since the event's own call also messages each SKU.
const maxInlineNotices = 2_000

// kindNotice prefixes the kind of a parked notification.
const kindNotice = "told "

// factPlaced is the kind of fact for units that an edit adds.
const factPlaced = "order.placed"

// appendNotice appends units of the line to a notification.
func (l *Line) appendNotice(changed []event.Line, units int64, price state.Decimal) []event.Line {
	if units == 0 {
		return changed
	}
	return append(changed, event.Line{Line: l.Line, SKU: l.SKU, Quantity: units, UnitPrice: price, Decimals: l.Decimals})
}

// emitFacts sends the lines' facts to the buyer, or to the order's case if only that can know them.
func (o *Order) emitFacts(p *Parked) {
	if !o.head.Known || o.hasOutlivedBuyer(p.Time) {
		return
	}
	kind, out, to := strings.TrimPrefix(p.Kind, kindNotice), o.OrderChanged, event.OrderKey(o.c.Key())
	var who []event.Identifier
	if buyer := o.buyerKeys.Stored(o.c, ""); buyer != nil {
		out, to, who = o.Activity, buyer.Key, []event.Identifier{event.IdentifierOf(buyer.Key)}
	}
	for lines := p.Lines; len(lines) > 0; {
		e := &event.ActivityRecorded{Identifiers: who, Fact: event.Fact{
			Kind: kind, Time: p.Time, Source: event.SourceAllocation, ID: operators.RowKey(o.c.Key(), p.Document),
			Channel: cmp.Or(p.Channel, o.head.Channel), Location: p.Location, Currency: o.head.Currency, Order: o.c.Key(), Reason: p.Reason,
		}}
		f := &e.Fact
		if kind != factPlaced { // it would make a purchase a refund
			f.Ordered = o.head.Placed
		}
		if kind == event.FactShipped && o.level >= feature.JoinedShipments {
			o.joinLines(f, lines)
		}
		if !f.IsJoined() {
			f.ID += operators.RowKey(strconv.FormatInt(lines[0].Line, 10))
			f.NarrowTo(o.itemOf(&lines[0]))
		}
		if f.IsJoined() || lines[0].Quantity != 0 {
			out.Emit(o.c, to, e)
		}
		lines = lines[f.CountLines():]
	}
}

// Bounds of a joined fact. An item counts as itemBytes plus its texts.
const (
	maxJoinedBytes = 12 << 10 // leaves room in the rows that hold it
	maxItemBytes   = 464      // so that a whole timeline of them fits in a row
	itemBytes      = 64
)

// joinLines adds lines to a shipment's fact, up to the first that does not fit.
func (o *Order) joinLines(f *event.Fact, lines []event.Line) {
	id, total := append(make([]byte, 0, 256), f.ID...), 0
	f.Items = make([]event.FactItem, 0, min(len(lines), maxJoinedBytes/itemBytes))
	for i := range lines {
		item := o.itemOf(&lines[i])
		size := itemBytes + len(item.SKU) + len(item.Brand) + len(item.Category)
		if total += size; size > maxItemBytes || total > maxJoinedBytes {
			break
		}
		f.Items, id = append(f.Items, item), append(strconv.AppendInt(id, lines[i].Line, 10), 0)
	}
	f.ID = string(id)
}

func (o *Order) itemOf(l *event.Line) event.FactItem {
	return event.NewFactItem(l.SKU, event.WholeUnits(l.Quantity, l.Decimals), event.LineAmount(l), o.Products.Get(o.c, l.SKU))
}

// total collects what is added to the totals of the order's currency.
type total struct {
	o   *Order
	sum event.TotalsAdded
}

func (o *Order) newTotal(outcome string) (t total) {
	t.begin(o, outcome)
	return t
}

// begin makes an empty total that of an order and an outcome.
func (t *total) begin(o *Order, outcome string) {
	t.o, t.sum.Currency, t.sum.Outcome, t.sum.Documents = o, o.head.Currency, outcome, 1
}

func (t *total) addLine(units int64, price state.Decimal, decimals int64) {
	if units == 0 {
		return
	}
	t.sum.Lines++
	if price >= 0 { // a discount is no unit
		t.sum.Units += event.WholeUnits(units, decimals)
	}
	t.sum.Amount += event.Amount(price, units, decimals)
}

// emit sends the total unless nothing was added.
func (t *total) emit() {
	if t.sum.Lines == 0 || t.sum.Currency == "" {
		return
	}
	sum := t.o.scratch.totals.New()
	*sum = t.sum
	t.o.TotalsAdded.Emit(t.o.c, sum.Currency, sum)
}

// sampleOrder tells package bidprice where orders go.
func (d *decision) sampleOrder() {
	if to := d.head.Destination; d.market.HasDistances() && d.head.Attempt == 1 && d.extras.Pickup == nil && len(d.skus) > 0 &&
		d.o.scratch.shared.demandMap.Wants(d.c.Key()) && !d.o.head.isReservation() {
		d.o.Sampled.Emit(d.c, event.DestinationsKey, &event.OrderSampled{Lat: blurDegrees(to.Lat), Lon: blurDegrees(to.Lon), SKUs: int64(len(d.skus))})
	}
}
