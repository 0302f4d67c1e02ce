package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Codes of returns that can't be applied.
const (
	CodeReturnExceeds = "return_exceeds"    // more than was shipped and has not come back
	CodeReturnLate    = "return_late"       // after the product's return days
	CodeNoReturns     = "returns_not_taken" // by this location
)

// receiveReturn takes goods back, at any place that takes returns, whatever channel
// they were sold in.
func (o *Allocation) receiveReturn(c operators.Context, e *event.ReturnReceived) error {
	if err := cmp.Or(
		event.CheckName("document", e.Document),
		event.CheckName("location", e.Location),
		event.CheckLines(e.Lines, 0),
	); err != nil {
		return err
	}
	if l := o.Locations.Get(c, e.Location); l != nil && !l.TakesReturns {
		return operators.Rejectf(CodeNoReturns, "location %s", e.Location)
	}
	p := &Parked{
		Kind: kindReturned, Document: e.Document, Location: e.Location, Pool: e.Pool,
		Channel: e.Channel, Currency: e.Currency, Lines: e.Lines, Tags: listReturnedTags(c, e),
	}
	if e.Order != "" {
		return o.applyOrPark(c, p)
	}
	p.withoutOrder = true
	return o.returnWithoutOrder(c, p)
}

// returnWithoutOrder books a return whose key is its own document or an unknown order.
func (o *Allocation) returnWithoutOrder(c operators.Context, p *Parked) error {
	if p.Currency != "" {
		if err := event.CheckCurrency(p.Currency); err != nil {
			return err
		}
	}
	if err := event.CheckDecimals(c, o.Products, p.Lines); err != nil {
		return err
	}
	row, used := o.findDocument(c, documentRow("return without order", hold.Key(p.Document, p.Location)), p)
	if used {
		return operators.ErrDuplicate
	}
	o.recordDocument(c, row, p)
	number := p.Document
	if c.Key() != number {
		number = c.Key() + "/" + number
	}
	order, _ := o.openOrder(c)
	sum := order.newTotal(outcomeReturned)
	sum.sum.Currency = p.Currency
	epcs := groupEPCs(p.Tags)
	for i := range p.Lines {
		l := &p.Lines[i]
		o.moveBack(c, p, l, number, epcs)
		sum.addLine(l.Quantity, l.UnitPrice, l.Decimals)
	}
	sum.emit()
	return nil
}

// applyReturn takes goods of an order back: at most what was shipped and has
// not come back, within the product's return days.
func (o *Order) applyReturn(p *Parked) error {
	lines, given, err := o.matchLines(p)
	if err != nil {
		return err
	}
	sum := o.newTotal(outcomeReturned)
	epcs := groupEPCs(p.Tags)
	var changed []event.Line
	for i := range lines {
		l := &lines[i]
		if left := l.Shipped - l.Returned; given[i].Quantity > left {
			return operators.Rejectf(CodeReturnExceeds, "line %d: %d returned, %d are out", l.Line, given[i].Quantity, left)
		}
		if days := returnDays(o.c, o.Products, o.Policies, l.SKU); p.Time > l.ShippedAt+state.Time(days)*state.Day {
			return operators.Rejectf(CodeReturnLate, "line %d: more than %d days after shipment", l.Line, days)
		}
		l.Returned += given[i].Quantity
		sum.addLine(given[i].Quantity, given[i].UnitPrice, l.Decimals)
		changed = l.appendNotice(changed, given[i].Quantity, given[i].UnitPrice)
		o.setLine(l)
		o.moveBack(o.c, p, &event.Line{Line: l.Line, SKU: l.SKU, Quantity: given[i].Quantity}, o.c.Key()+"/"+p.Document, epcs)
	}
	sum.emit()
	return o.notifyCustomer(p, "return.received", changed)
}

// moveBack moves a line's goods to the place that received them.
func (o *Allocation) moveBack(c operators.Context, p *Parked, l *event.Line, number string, epcs returnedEPCs) {
	o.MoveGoods.Emit(c, l.SKU, &event.GoodsMoved{
		SKU: l.SKU, Kind: "return", Document: number, Line: l.Line,
		Location: p.Location, Pool: p.Pool, Quantity: l.Quantity, Time: p.Time, EPCs: epcs.takeEPCs(l),
	})
}

// maxReturnDays caps a period meant as "for ever", which would overflow a time.
const maxReturnDays = 1_000_000

func returnDays(c operators.Context, products operators.Broadcast[event.Product], policies operators.Broadcast[event.Policy], sku string) int64 {
	if p := products.Get(c, sku); p != nil && p.ReturnDays > 0 {
		return min(p.ReturnDays, maxReturnDays)
	}
	return policy.Allocation(c, policies).Allocation.ReturnDays
}
