package event

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ReturnReceived ("return.received") records a customer return, at any location.
type ReturnReceived struct {
	_ operators.Input `type:"return.received"`

	Order    string `wire:"order" privacy:"shown" rules:"key"`             // the original order number, if any
	Document string `wire:"document" privacy:"shown" rules:"required,key"` // the return number
	Channel  string `wire:"channel" privacy:"shown" rules:"channel"`       // the sales channel
	// The receiving location. If the location is in master data without `takes_returns`, the return raises an alert.
	Location string `wire:"location" privacy:"shown" rules:"required,key"`
	// The stock pool; default: the location's first pool, or else `store`.
	Pool string `wire:"pool" privacy:"shown" rules:"key"`
	// The currency. If omitted, a return without an order or known receipt is excluded from the totals.
	Currency string `wire:"currency" privacy:"shown" rules:"currency"`
	// The returned goods; see docs/reference/topics/sales.md#lines.
	Lines []Line   `wire:"lines" rules:"required,discounts,refund,zero"`
	EPCs  LineEPCs `wire:"lines.epcs" privacy:"kept" rules:"epc"` // up to 1,000 RFID tags of the units

	// The original receipt number, instead of `order`; see docs/reference/topics/sales.md#return-against-a-receipt.
	Receipt string `wire:"receipt" privacy:"shown" rules:"key"`
	// The original sale's `location`; required with `receipt`.
	ReceiptLocation string `wire:"receipt_location" privacy:"shown" rules:"key"`
	// The original sale's local date, such as `2026-11-20`; required with `receipt`.
	ReceiptDay string `wire:"receipt_day" privacy:"shown"`

	// The return reason code, such as `too_small`; see docs/reference/features/reports.md#returns. Goods with a
	// reason such as `damaged` are not restocked; see docs/reference/topics/sales.md#damaged-returns.
	Reason string `wire:"reason" privacy:"reason"`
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

// SaleCompleted ("sale.completed") records a POS or web sale whose goods have already left the location.
type SaleCompleted struct {
	_ operators.Input `type:"sale.completed"`

	// The receipt number, unique at the location for 31 days; see docs/reference/topics.md#keys-order-duplicates.
	Receipt  string `wire:"receipt" privacy:"shown" rules:"required,key"`
	Channel  string `wire:"channel" privacy:"shown" rules:"required,channel"` // the sales channel
	Location string `wire:"location" privacy:"shown" rules:"required,key"`    // the location whose stock was sold
	// The stock pool; default: the location's first pool, or else `store`.
	Pool         string       `wire:"pool" privacy:"shown" rules:"key"`
	Staff        string       `wire:"staff" privacy:"kept" rules:"key"`                   // the employee
	Currency     string       `wire:"currency" privacy:"shown" rules:"required,currency"` // the currency of the lines' prices
	Customer     []Identifier `wire:"customer"`                                           // the buyer
	PaymentToken string       `wire:"payment_token" privacy:"pseudonym"`                  // the tokenised payment method
	// The receipt's lines. Every line except a discount requires `sku`. A line with a `quantity` of 0 is ignored.
	Lines []Line   `wire:"lines" rules:"required,priced,discounts,till"`
	EPCs  LineEPCs `wire:"lines.epcs" privacy:"kept" rules:"epc"` // up to 1,000 RFID tags of the units; see docs/reference/features/rfid.md#exits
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
// quantity, and a discount no SKU. From feature.MinorUnits on, a quantity may be 0.
// It reports whether there is such a line.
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
		if l.Quantity == 0 && level >= feature.MinorUnits {
			l.Quantity, l.UnitPrice = 1, 0 // the line is dropped later, so its price is not checked
		}
	}
	return true, CheckLines(lines, MinPrice(level))
}
