package trail

import (
	"cmp"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// sold tells of a sale that has been booked. Who pays in a store is there.
func (o *Operator) sold(c operators.Context, e *event.SaleCompleted) error {
	f := event.Fact{Channel: e.Channel, Location: e.Location, Staff: e.Staff, Currency: e.Currency, Receipt: e.Receipt}
	o.see(c, o.bought(c, "sale.completed", e.Customer, e.PaymentToken, e.Lines, f))
	return nil
}

// ordered tells of an order that has been decided: what was bought, and what is not to be
// had. Who wanted that has bought nothing.
func (o *Operator) ordered(c operators.Context, e *event.OrderTold) error {
	f := event.Fact{Time: e.Time, Source: e.Source, ID: e.ID, Channel: e.Channel, Location: e.Location,
		Staff: e.Staff, Currency: e.Currency, Order: e.Order, Destination: e.Destination}
	told := o.bought(c, "order.placed", e.Customer, e.PaymentToken, e.Lines, f)
	f.Destination = nil
	if failed := o.lines(c, event.FactOrderFailed, identity.Buyer(e.Customer, e.PaymentToken), e.Failed, f); told == nil {
		told = failed
	}
	o.see(c, told)
	key := event.OrderKey(e.Order)
	if _, known := o.orders.Get(c, key); told != nil && (known || o.orders.Count(c) < maxCases) {
		o.orders.Set(c, key, CaseOf{Time: e.Time})
		o.CaseOpen.Emit(c, key, told)
	}
	return nil
}

// maxItemsBytes is how large the items of one fact may get, by their texts and what else
// they take: rows that hold it have room for other things.
const (
	maxItemsBytes = 12 << 10
	itemBytes     = 48
)

// bought tells of what was bought, and returns that without its items. If nobody is named
// but a payment, that is a fact of it, too: some day it may become known whose it is.
func (o *Operator) bought(c operators.Context, kind string, customer []event.Identifier, token string, lines []event.Line, f event.Fact) *event.PersonTold {
	who := identity.Buyer(customer, token)
	if len(customer) == 0 {
		o.tell(c, event.FactUnnamed, who, event.Fact{Time: f.Time, Source: f.Source, ID: f.ID, Channel: f.Channel, Location: f.Location})
	}
	return o.lines(c, kind, who, lines, f)
}

// lines tells a fact about lines, in parts if they are many.
func (o *Operator) lines(c operators.Context, kind string, who []event.Identifier, lines []event.Line, f event.Fact) (told *event.PersonTold) {
	id := cmp.Or(f.ID, c.Cause().ID)
	for first := lines; len(lines) > 0; {
		part := f
		if part.ID = id; len(lines) < len(first) {
			part.ID += "/" + strconv.FormatInt(lines[0].Line, 10)
		}
		lines = lines[o.fill(c, &part, lines):]
		if told = o.tell(c, kind, who, part); told == nil {
			return nil
		}
	}
	if told != nil {
		told = &event.PersonTold{Identifiers: told.Identifiers, Fact: told.Fact}
		told.Fact.Items = nil
	}
	return told
}

// fill adds items to a fact until it is full, and returns how many lines they were.
func (o *Operator) fill(c operators.Context, f *event.Fact, lines []event.Line) int {
	f.Items = make([]event.FactItem, 0, min(len(lines), maxItemsBytes/itemBytes))
	size := 0
	for i := range lines {
		l := &lines[i]
		item := event.FactItem{SKU: l.SKU, Quantity: l.Quantity, Amount: event.LineAmount(l)}
		if p := o.Products.Get(c, l.SKU); p != nil {
			item.Brand, item.Category = p.Brand, p.Category
		}
		size += itemBytes + len(item.SKU) + len(item.Brand) + len(item.Category)
		if size > maxItemsBytes && i > 0 {
			return i
		}
		f.Items = append(f.Items, item)
		f.Quantity += item.Quantity
		f.Amount += item.Amount
	}
	return len(lines)
}
