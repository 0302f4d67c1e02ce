package order

import (
	"cmp"
	"strconv"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/counting"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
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

// BuyerKey is the buyer's identifier, whose erasure reaches the order. Below feature.OrderKeepsBuyer
// the order's case holds it instead.
type BuyerKey struct {
	Key string `v:"key"`

	Second *event.SecondIdentifier `v:"second" since:"feature.Subjects" rare:"true"` // only for the ledger
}

func (o *Allocation) forgetBuyer(c operators.Context, e *event.BuyerForgotten) error {
	if e.Erased {
		o.shipmentList.eraseTrackingNumbers(c)
	}
	if e.Successor == "" {
		o.buyerKeys.Delete(c, "")
	} else if o.buyerKeys.Stored(c, "") != nil {
		o.buyerKeys.Put(c, "", &BuyerKey{Key: e.Successor})
	}
	return nil
}

// notifier keeps the order's buyer, and tells the customer's history what becomes of the order.
type notifier struct {
	*call
	parking *intake.Parking

	BuyerNotified operators.Out[event.OrderDecided]
	Activity      operators.Out[event.ActivityRecorded]
	OrderChanged  operators.Out[event.ActivityRecorded]
	buyerKeys     operators.Table[BuyerKey]
	buyers        operators.Table[Buyer]

	// Memory that calls reuse.
	items     operators.Slab[event.FactItem]
	purchases operators.Slab[event.ActivityRecorded]
}

func (nt *notifier) storeBuyer(b Buyer) {
	if nt.head.Known {
		nt.buyers.Set(nt.c, rowBuyer, b)
	}
}

// takeBuyer returns the buyer and deletes their row.
func (nt *notifier) takeBuyer() (b Buyer, known bool) {
	if nt.first != nil {
		return nt.first.buyer, nt.head.Known
	}
	b, known = nt.buyers.Get(nt.c, rowBuyer)
	if known {
		nt.buyers.Delete(nt.c, rowBuyer)
	}
	return b, known
}

// notifyBuyer reports what the first decision granted and failed, and of later ones only what
// failed.
func (nt *notifier) notifyBuyer(lost []event.Line) {
	if nt.head.Attempt > 1 {
		nt.notifyLost(lost)
		return
	}
	b, known := nt.takeBuyer()
	if !known {
		return
	}
	h, who := &nt.head, identity.BuyerIdentifiers(b.Customer, b.PaymentToken)
	buyer, keeps := identity.AnchorKey(who), nt.level >= feature.OrderKeepsBuyer
	if keeps {
		row := &BuyerKey{Key: buyer}
		if len(who) > 1 && h.ReadExtras().Credited {
			row.Second = identity.DescribeSecond(nt.c, who)
		}
		nt.buyerKeys.Put(nt.c, "", row)
		if msg := nt.newPurchase(&b, who); msg != nil {
			nt.Activity.Emit(nt.c, buyer, msg)
			return
		}
	}
	e := &event.OrderDecided{Order: nt.c.Key(), Time: h.Placed, Source: b.Source, ID: b.ID, Channel: h.Channel, Location: h.Location,
		Staff: h.Staff, Currency: h.Currency, Customer: b.Customer, PaymentToken: b.PaymentToken, KeepsBuyer: keeps}
	e.Destination = counting.FindDestination(nt.c, h, nt.Locations)
	for _, l := range nt.rows.ListLines(nil) {
		one := event.Line{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice, Decimals: l.Decimals}
		one.Quantity = l.Quantity - l.Failed
		if one.Quantity > 0 {
			e.Lines = append(e.Lines, one)
		}
		one.Quantity = l.Failed
		if one.Quantity > 0 {
			e.Failed = append(e.Failed, one)
		}
	}
	if spread := nt.loadBrandSpread(); spread != nil {
		e.Lines = spread.ReplaceDiscounts(nt.c, nt.Products, e.Lines)
	}
	nt.BuyerNotified.Emit(nt.c, buyer, e)
}

const (
	maxDirectItems       = 7 // fit into one fact even with the longest names
	maxDirectIdentifiers = 8
)

// newPurchase returns the entry for the customer's history if the order is small, was not placed in a
// store, names its customer and has no failed units. For any other it returns nil, and package
// activity makes the entry.
func (nt *notifier) newPurchase(b *Buyer, who []event.Identifier) *event.ActivityRecorded {
	h := &nt.head
	if len(b.Customer) == 0 || len(who) > maxDirectIdentifiers || h.Lines > maxDirectItems || h.Placed == 0 || b.ID == "" {
		return nil
	}
	if h.Extras != nil && nt.loadBrandSpread() != nil {
		return nil
	}
	msg := nt.purchases.New()
	msg.Identifiers, msg.KeptByOrder = identity.StrongestFirst(who), true
	f, lines := &msg.Fact, nt.rows.ListLines(nil)
	f.Kind, f.Time, f.Source, f.ID, f.Order, f.Destination = factPlaced, h.Placed, b.Source, b.ID, nt.c.Key(), h.Destination
	if h.Extras != nil {
		f.Destination = counting.FindDestination(nt.c, h, nt.Locations)
	}
	f.Channel, f.Location, f.Staff, f.Currency, f.Items = h.Channel, h.Location, h.Staff, h.Currency, nt.items.Make(len(lines))
	for i, l := range lines {
		if l.Failed > 0 || l.Quantity <= 0 {
			return nil
		}
		f.Items[i] = nt.itemOf(&event.Line{SKU: l.SKU, Quantity: l.Quantity, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
		f.Quantity, f.Amount = f.Quantity+f.Items[i].Quantity, f.Amount+f.Items[i].Amount
	}
	if f.MayBeInStore() || len(lines) == 0 {
		return nil
	}
	return msg
}

// notifyLost reports units that were promised and now fail as cancelled.
func (nt *notifier) notifyLost(lost []event.Line) {
	p := &intake.Parked{Time: nt.c.EventTime(), Document: "attempt " + strconv.FormatInt(nt.head.Attempt, 10), Reason: event.Failed}
	if err := nt.notifyCustomer(p, "order.cancelled", lost); err != nil {
		panic(err) // parking never rejects a notification
	}
}

// notifyCustomer reports changed lines to the customer's history, now or in the next call.
func (nt *notifier) notifyCustomer(p *intake.Parked, kind string, changed []event.Line) error {
	if !nt.head.Known {
		return nil
	}
	if nt.head.Extras != nil && kind != event.FactShipped {
		changed = money.DropDiscounts(&nt.head, changed)
	}
	rest := *p
	rest.Kind, rest.Lines = intake.KindNotice+kind, changed
	if len(changed) <= maxInlineNotices {
		nt.emitFacts(&rest)
		return nil
	}
	if err := nt.parking.ParkEvent(nt.c, &rest, true); err != nil {
		return err
	}
	nt.parking.ResumeParked(nt.c)
	return nil
}

// maxInlineNotices is the number of lines above which the customer's facts are sent in a separate call,
// since the event's own call also messages each SKU. As with [maxInline], later levels could do without.
const maxInlineNotices = 2_000

// factPlaced is the kind of fact for units that an edit adds.
const factPlaced = "order.placed"

// notifyRefund reports returned lines with what was paid back, which need not be a multiple of their units.
func (nt *notifier) notifyRefund(p *intake.Parked, goods []trade.RefundLine) {
	notice := *p
	notice.Kind, notice.Lines = intake.KindNotice+"return.received", nil
	var items []event.FactItem
	for _, g := range goods {
		if !g.IsEmpty() {
			notice.Lines = append(notice.Lines, event.Line{Line: g.Line, SKU: g.SKU, Quantity: g.CountUndone()})
			items = append(items, trade.NewRefundItem(nt.level, &g, nt.Products.Get(nt.c, g.SKU)))
		}
	}
	nt.emitFacts(&notice, items...)
}

// emitFacts sends the lines' facts to the buyer, or to the order's case if only that can know them.
// If there are items, they replace those of the lines.
func (nt *notifier) emitFacts(p *intake.Parked, items ...event.FactItem) {
	if !nt.head.Known || nt.hasOutlivedBuyer(p.Time) {
		return
	}
	kind, out, to := strings.TrimPrefix(p.Kind, intake.KindNotice), nt.OrderChanged, event.OrderKey(nt.c.Key())
	var who []event.Identifier
	if buyer := nt.buyerKeys.Stored(nt.c, ""); buyer != nil {
		out, to, who = nt.Activity, buyer.Key, []event.Identifier{event.IdentifierOf(buyer.Key)}
	}
	for lines := p.Lines; len(lines) > 0; {
		e := &event.ActivityRecorded{Identifiers: who, Fact: event.Fact{
			Kind: kind, Time: p.Time, Source: event.SourceAllocation, ID: operators.RowKey(nt.c.Key(), p.Document),
			Channel: cmp.Or(p.Channel, nt.head.Channel), Location: p.Location, Currency: nt.head.Currency, Order: nt.c.Key(), Reason: p.Reason,
		}}
		f := &e.Fact
		if kind != factPlaced { // it would make a purchase a refund
			f.Ordered = nt.head.Placed
		}
		if kind == event.FactShipped {
			nt.joinLines(f, lines)
		}
		if !f.IsJoined() {
			f.ID += operators.RowKey(strconv.FormatInt(lines[0].Line, 10))
			if items != nil {
				f.NarrowTo(items[len(p.Lines)-len(lines)])
			} else {
				f.NarrowTo(nt.itemOf(&lines[0]))
			}
		}
		if f.IsJoined() || lines[0].Quantity != 0 || items != nil {
			out.Emit(nt.c, to, e)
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
func (nt *notifier) joinLines(f *event.Fact, lines []event.Line) {
	id, total := append(make([]byte, 0, 256), f.ID...), 0
	f.Items = make([]event.FactItem, 0, min(len(lines), maxJoinedBytes/itemBytes))
	for i := range lines {
		item := nt.itemOf(&lines[i])
		size := itemBytes + len(item.SKU) + len(item.Brand) + len(item.Category)
		total += size
		if size > maxItemBytes || total > nt.limits().joinedBytes {
			break
		}
		f.Items, id = append(f.Items, item), append(strconv.AppendInt(id, lines[i].Line, 10), 0)
	}
	f.ID = string(id)
}

func (nt *notifier) itemOf(l *event.Line) event.FactItem {
	product := nt.Products.Get(nt.c, l.SKU)
	item := event.NewFactItem(l.SKU, event.WholeUnits(l.Quantity, l.Decimals), event.LineAmount(l), product)
	item.MarkNonStock(nt.level, product)
	return item
}

// hasOutlivedBuyer reports whether a past order would have forgotten its buyer by a time, had it come as a live event.
func (nt *notifier) hasOutlivedBuyer(at state.Time) bool {
	const grain = event.BuyerRetention / 32 // by which the core rounds a row's expiry up
	return nt.head.Kind() == orderrow.PastOrder && at/grain > (nt.head.Placed+event.BuyerRetention)/grain
}
