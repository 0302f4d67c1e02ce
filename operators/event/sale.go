package event

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ReturnReceived ("return.received") says that goods came back, to any location.
type ReturnReceived struct {
	_ operators.Input `type:"return.received"`

	Order    string   `wire:"order" privacy:"shown" rules:"key"`             // empty for a return without an order
	Document string   `wire:"document" privacy:"shown" rules:"required,key"` // the return's own number
	Channel  string   `wire:"channel" privacy:"shown" rules:"channel"`       // the sales channel
	Location string   `wire:"location" privacy:"shown" rules:"required,key"` // where it was received; a known location without `takes_returns` raises an alert
	Pool     string   `wire:"pool" privacy:"shown" rules:"key"`              // default: the location's first pool, or `store`
	Currency string   `wire:"currency" privacy:"shown" rules:"currency"`     // a return without an order or a known receipt counts in the totals only if it has one
	Lines    []Line   `wire:"lines" rules:"required,discounts,refund"`       // the goods that came back; see docs/reference/topics/sales.md#lines
	EPCs     LineEPCs `wire:"lines.epcs" privacy:"kept" rules:"epc"`         // up to 1,000 RFID tags of the units

	Receipt         string `wire:"receipt" privacy:"shown" rules:"key"`          // the sale that the goods are from, instead of an `order`; see docs/reference/topics/sales.md#return-against-a-receipt
	ReceiptLocation string `wire:"receipt_location" privacy:"shown" rules:"key"` // the `location` of that sale; required with `receipt`
	ReceiptDay      string `wire:"receipt_day" privacy:"shown"`                  // its day in that location's time zone, such as `2026-11-20`; required with `receipt`

	Reason string `wire:"reason" privacy:"reason"` // a code for why the goods came back, such as `too_small`; see docs/reference/features/reports.md#returns
}

// NamesReceipt reports whether the return says anything about a receipt.
func (e *ReturnReceived) NamesReceipt() bool {
	return e.Receipt != "" || e.ReceiptLocation != "" || e.ReceiptDay != ""
}

// TrimToLevel lets a return with a reason be booked during an upgrade, as earlier releases did.
func (e *ReturnReceived) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.Statistics {
		trimmed.Reason = ""
	}
	return &trimmed
}

// Visit is not generated, because of [LineEPCs].
func (e *ReturnReceived) Visit(v state.Visitor) {
	v.String("order", &e.Order)
	v.String("document", &e.Document)
	v.String("channel", &e.Channel)
	v.String("location", &e.Location)
	v.String("pool", &e.Pool)
	v.String("currency", &e.Currency)
	e.EPCs.visitWith(v, "lines", &e.Lines)
	if v.Level() >= feature.TillReceipts && state.VisitsRare(v, e.NamesReceipt() || e.Reason != "") {
		v.String("receipt", &e.Receipt)
		v.String("receipt_location", &e.ReceiptLocation)
		v.String("receipt_day", &e.ReceiptDay)
		v.String("reason", &e.Reason)
	}
}

// SaleCompleted ("sale.completed") records a sale at a till or on the web whose goods have already left.
type SaleCompleted struct {
	_ operators.Input `type:"sale.completed"`

	Receipt      string       `wire:"receipt" privacy:"shown" rules:"required,key"`       // unique at the location for 31 days; see docs/reference/topics.md#keys-order-duplicates
	Channel      string       `wire:"channel" privacy:"shown" rules:"required,channel"`   // the sales channel
	Location     string       `wire:"location" privacy:"shown" rules:"required,key"`      // where the goods were
	Pool         string       `wire:"pool" privacy:"shown" rules:"key"`                   // default: the location's first pool, or `store`
	Staff        string       `wire:"staff" privacy:"kept" rules:"key"`                   // the employee
	Currency     string       `wire:"currency" privacy:"shown" rules:"required,currency"` // the currency of the lines' prices
	Customer     []Identifier `wire:"customer"`                                           // the buyer
	PaymentToken string       `wire:"payment_token" privacy:"pseudonym"`                  // stands for the means of payment
	Lines        []Line       `wire:"lines" rules:"required,priced,discounts,till"`       // a discount needs no `sku`, but every other line does
	EPCs         LineEPCs     `wire:"lines.epcs" privacy:"kept" rules:"epc"`              // up to 1,000 RFID tags of the units; see docs/reference/features/rfid.md#exits
}

// Visit is not generated, because of [LineEPCs].
func (e *SaleCompleted) Visit(v state.Visitor) {
	v.String("receipt", &e.Receipt)
	v.String("channel", &e.Channel)
	v.String("location", &e.Location)
	v.String("pool", &e.Pool)
	v.String("staff", &e.Staff)
	v.String("currency", &e.Currency)
	state.VisitStructs(v, "customer", &e.Customer)
	v.String("payment_token", &e.PaymentToken)
	e.EPCs.visitWith(v, "lines", &e.Lines)
}

// IsSold reports whether a line of a receipt is neither a discount nor goods that come back.
func (l *Line) IsSold() bool { return l.Quantity > 0 && l.UnitPrice >= 0 }

// CheckReceiptLines is [CheckLines] for a sale. From feature.TillReceipts on, a line may have a negative
// quantity, and a discount no SKU. It reports whether there is such a line.
func CheckReceiptLines(lines []Line, level uint8) (irregular bool, err error) {
	if err = CheckLines(lines, MinPrice(level)); err == nil || level < feature.TillReceipts {
		return false, err
	}
	lines = slices.Clone(lines)
	for i := range lines {
		l := &lines[i]
		if l.Quantity = max(l.Quantity, -l.Quantity); l.SKU == "" && l.UnitPrice < 0 {
			l.SKU = "discount"
		}
	}
	return true, CheckLines(lines, MinPrice(level))
}
