package capture

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Assembler joins an order's header and lines, which a database keeps in two tables. Its key is the order's number.
// Each row only sets a timer, so the rows that are released together give one version of the order.
type Assembler struct {
	Header operators.In[event.OrderHeader] `call:"storeHeader" topic:"sales" key:"e.Order" since:"feature.TableChanges"`
	Line   operators.In[event.OrderLine]   `call:"storeLine" topic:"sales" key:"e.Order" since:"feature.TableChanges"`

	Placed    operators.Out[event.OrderPlaced]    `name:"order.placed" since:"feature.TableChanges"`
	Cancelled operators.Out[event.OrderCancelled] `name:"order.cancelled" since:"feature.TableChanges"`

	orders operators.Table[Order]      `name:"orders" rows:"1"`
	lines  operators.Table[event.Line] `name:"lines" rows:"maxLineRows"`                                 // by id
	buyers operators.Table[Buyer]      `name:"buyers" rows:"1" lifetime:"buyerLifetime" erase:"remains"` // until the order is placed

	versionTimer operators.Timer `name:"version" call:"emitVersion"`
	forgetTimer  operators.Timer `name:"forget" call:"forgetOrder"`
}

const (
	// No limit: an order may have [event.MaxLines], and a transaction may insert them all anew before it deletes them.
	maxLineRows = 2 * event.MaxLines
	// Limit (retention): An order's header and line rows from change data capture (CDC), since the last change.
	// Beyond: Line changes have no effect until the header is resent. The order then has only the lines received since
	// the expiry.
	orderLifetime = 92 * state.Day
	// Limit (retention): The buyer in an `order.header` whose lines have not arrived.
	// Beyond: The order is placed without a buyer.
	buyerLifetime = state.Day
)

// Order is what is known of an order besides its lines and its buyer.
type Order struct {
	Header *Header    `v:"header"` // nil if the order is to have no goods
	Source string     `v:"source"` // of its first header; only that source may edit the order
	Time   state.Time `v:"time"`   // of the last version

	IsPlaced bool `v:"placed"` // the last version was an order.placed
}

// Header is the part of an [event.OrderHeader] that names nobody.
type Header struct {
	Channel       string             `v:"channel"`
	Location      string             `v:"location"`
	Staff         string             `v:"staff"`
	Currency      string             `v:"currency"`
	Destination   *event.Destination `v:"destination"`
	PromisedBy    state.Time         `v:"promised_by"`
	Backorder     bool               `v:"backorder"`
	Pickup        *event.Pickup      `v:"pickup"`
	Service       string             `v:"service"`
	Reservation   string             `v:"reservation"`
	LocationGroup string             `v:"location_group"`
}

// Buyer is the part of a header that names a person.
type Buyer struct {
	Customer     []event.Identifier `v:"customer"`
	PaymentToken string             `v:"payment_token"`
}

func (a *Assembler) storeHeader(c operators.Context, e *event.OrderHeader) error {
	order, _ := a.orders.Get(c, "")
	order.Header, order.Source = nil, cmp.Or(order.Source, c.Cause().Source)
	a.buyers.Delete(c, "")
	if !e.Deleted {
		if err := cmp.Or(event.CheckChannel(e.Channel), event.CheckCurrency(e.Currency)); err != nil {
			return err
		}
		order.Header = &Header{Channel: e.Channel, Location: e.Location, Staff: e.Staff, Currency: e.Currency, Destination: e.Destination,
			PromisedBy: e.PromisedBy, Backorder: e.Backorder, Pickup: e.Pickup, Service: e.Service, Reservation: e.Reservation, LocationGroup: e.LocationGroup}
		if len(e.Customer) > 0 || e.PaymentToken != "" {
			a.buyers.Set(c, "", Buyer{e.Customer, e.PaymentToken})
		}
	}
	a.orders.Set(c, "", order)
	a.scheduleVersion(c, &order)
	return nil
}

func (a *Assembler) storeLine(c operators.Context, e *event.OrderLine) error {
	row := operators.RowNumber(uint64(len(e.Line))) + e.Line // so that numbers are in their order
	if e.Deleted || e.Quantity == 0 {
		a.lines.Delete(c, row)
	} else {
		line := event.Line{Line: 1, SKU: e.SKU, Quantity: e.Quantity, UnitPrice: e.UnitPrice, Decimals: e.Decimals}
		if err := event.CheckLines([]event.Line{line}, event.MinPrice(c.Level())); err != nil {
			return err
		}
		line.Line = parseLineNumber(e.Line)
		a.lines.Set(c, row, line)
	}
	order, _ := a.orders.Get(c, "")
	a.scheduleVersion(c, &order)
	return nil
}

// parseLineNumber returns 0 for an id that is no line's number.
func parseLineNumber(id string) int64 {
	n, err := strconv.ParseInt(id, 10, 64)
	if err != nil || n < 1 || n > event.MaxLine || strconv.FormatInt(n, 10) != id {
		return 0
	}
	return n
}

// scheduleVersion has the order's next version follow the rows that come with this one. What a timer emits has its due time
// as event time, so that is the row's, and later than the version before.
func (a *Assembler) scheduleVersion(c operators.Context, order *Order) {
	change := cmp.Or(operators.ChangeOf(c), &operators.Change{})
	due := change.SettlesAt(c.LogTime())
	if change.Grace == 0 {
		due = min(due-1, c.EventTime()) // before the counts that wait for this step
	}
	a.versionTimer.Set(c, "", max(due, order.Time+1))
	a.forgetTimer.Set(c, "", c.LogTime()+orderLifetime)
}

// emitVersion places or edits the order as the tables now have it, or cancels it if it has no header or no lines.
func (a *Assembler) emitVersion(c operators.Context, _ string) error {
	order, _ := a.orders.Get(c, "")
	hasGoods := order.Header != nil && a.lines.HasRows(c)
	isDeleted := order.Header == nil && order.Source != "" // it may have been imported, and so be open although it was never placed here
	if !hasGoods && !order.IsPlaced && !isDeleted {
		return nil
	}
	order.Time = c.EventTime()
	cause := c.Cause()
	cause.Source, cause.Time = order.Source, order.Time
	operators.EngineOf(c).RestoreCause(cause)
	if hasGoods {
		a.Placed.Emit(c, c.Key(), a.assembleOrder(c, &order))
	} else {
		a.Cancelled.Emit(c, c.Key(), &event.OrderCancelled{Order: c.Key(), IfOpen: true})
	}
	order.IsPlaced = hasGoods
	a.orders.Set(c, "", order)
	return nil
}

func (a *Assembler) assembleOrder(c operators.Context, order *Order) *event.OrderPlaced {
	h := order.Header
	buyer, _ := a.buyers.Get(c, "")
	a.buyers.Delete(c, "") // an edit keeps the order's buyer
	e := &event.OrderPlaced{Order: c.Key(), Channel: h.Channel, Location: h.Location, Staff: h.Staff, Currency: h.Currency,
		Customer: buyer.Customer, PaymentToken: buyer.PaymentToken, Destination: h.Destination, PromisedBy: h.PromisedBy, Backorder: h.Backorder,
		Pickup: h.Pickup, Service: h.Service, Reservation: h.Reservation, LocationGroup: h.LocationGroup, Reopen: true}
	a.lines.Each(c, "", func(_ string, l *event.Line) { e.Lines = append(e.Lines, *l) })
	if slices.ContainsFunc(e.Lines, func(l event.Line) bool { return l.Line == 0 }) {
		for i := range e.Lines {
			e.Lines[i].Line = int64(i + 1)
		}
	}
	return e
}

func (a *Assembler) forgetOrder(c operators.Context, _ string) error {
	a.orders.Delete(c, "")
	a.lines.DeletePrefix(c, "")
	return nil
}
