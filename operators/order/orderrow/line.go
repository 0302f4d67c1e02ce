package orderrow

import (
	"cmp"
	"math/bits"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/state"
)

// Line is one line of an order. Its units are always somewhere:
// Quantity = Waiting + Backordered + Failed + Cancelled + Expired + Shipped +
// Unshipped + Σ Parts.Quantity.
type Line struct {
	Line        int64          `v:"line"`
	SKU         string         `v:"sku"`
	Quantity    int64          `v:"quantity"`                          // ordered
	UnitPrice   state.Decimal  `v:"unit_price"`                        // the price of one unit
	Waiting     int64          `v:"waiting"`                           // the running attempt decides about them
	Backordered int64          `v:"backordered"`                       // the units that wait for supply
	Failed      int64          `v:"failed"`                            // the units that could not be allocated
	Cancelled   int64          `v:"cancelled"`                         // the cancelled units
	Expired     int64          `v:"expired"`                           // the units whose reservation has expired
	Shipped     int64          `v:"shipped"`                           // the shipped units
	Returned    int64          `v:"returned"`                          // the shipped units that were returned
	ShippedAt   state.Time     `v:"shipped_at"`                        // event time of the last shipment
	Parts       []ReservedPart `v:"parts"`                             // the reserved units, by location
	Former      []FormerPart   `v:"former"`                            // up to 8 stock pools where the line's reservation has ended
	Decimals    int64          `v:"decimals" since:"feature.Decimals"` // the decimal places of all the line's quantities

	// Whether the product needs no stock.
	WithoutStock bool  `v:"without_stock" since:"feature.Bundles" rare:"true"`
	Unshipped    int64 `v:"unshipped" since:"feature.Bundles" rare:"true"` // what a line without stock has instead of parts
	// The bundle that the line belongs to, if any.
	Bundle      *event.Bundle `v:"bundle" since:"feature.Bundles" rare:"true"`
	Excess      int64         `v:"excess" since:"feature.Bundles" rare:"true"`      // the part of Quantity that was shipped, but never ordered
	Substituted int64         `v:"substituted" since:"feature.Bundles" rare:"true"` // the part of Cancelled for which something else was shipped
	Replaces    string        `v:"replaces" since:"feature.Bundles" rare:"true"`    // for a substitute, the ordered SKU

	SupplyDue state.Time `v:"supply_due" since:"feature.Deadlines" rare:"true"` // by when the goods of its backorder should have come

	MostFailed int64 `v:"most_failed" since:"feature.TradeJournal" rare:"true"` // the highest number of failed units before a retry

	// The line's number in the newest version, if it differs.
	SentAs int64 `v:"sent_as" since:"feature.LineIdentity" rare:"true"`

	// The line's shares of the order's discounts; null unless they are prorated in whole minor units.
	Shares *Shares `v:"shares" since:"feature.MinorUnits" rare:"true"`
}

// IsOpen reports whether the line has goods that are neither shipped nor cancelled.
func (l *Line) IsOpen() bool { return l.Waiting > 0 || len(l.Parts) > 0 || l.CountUnreserved() > 0 }

// TakeFailed takes up to units from the failed ones, and returns how many.
func (l *Line) TakeFailed(units int64) int64 {
	l.NoteFailed()
	return TakeUnits(&l.Failed, units)
}

// NoteFailed must precede whatever lowers the failed units, since they may be tried and fail again.
// They are unmet demand only once.
func (l *Line) NoteFailed() {
	l.MostFailed = max(l.MostFailed, l.Failed)
}

// NewLine returns an ordered line, whose units the caller must put somewhere. order.ListOrdered undoes it.
func NewLine(l *event.Line) Line {
	return Line{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity, UnitPrice: l.UnitPrice, Decimals: l.Decimals}
}

// FormerPart is an ended reservation, whose goods may still ship.
type FormerPart struct {
	Location string `v:"location"`
	Pool     string `v:"pool"`
	Quantity int64  `v:"quantity"`
	Expired  bool   `v:"expired"` // it was not replaced
}

// ReservedPart is a reservation for one line: which claim holds how much.
type ReservedPart struct {
	Attempt  int64      `v:"attempt"`
	Round    int64      `v:"round"`
	Location string     `v:"location"`
	Pool     string     `v:"pool"`
	Quantity int64      `v:"quantity"`
	Expires  state.Time `v:"expires"` // when the reservation of these units expires

	Decision int64 `v:"decision" since:"feature.OrderChanges" rare:"true"` // a later attempt that has kept it

	// What its deadlines count from.
	Since   state.Time `v:"since" since:"feature.Deadlines" rare:"true"`   // when the location was told; 0: when the order was placed
	Planned state.Time `v:"planned" since:"feature.Deadlines" rare:"true"` // the ships_by or ready_at of its decision
	Service string     `v:"service" since:"feature.Deadlines" rare:"true"` // the delivery service, if any
}

// DecidedBy is the attempt whose decision names the part. It is negative for units that were just taken over.
func (p *ReservedPart) DecidedBy() int64 { return cmp.Or(p.Decision, p.Attempt) }

func (p *ReservedPart) Place() event.Part {
	return event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity}
}

func (p *ReservedPart) IsAt(at event.Part) bool {
	return p.Location == at.Location && p.Pool == at.Pool
}

// Reserved is how many units of the line are reserved.
func (l *Line) Reserved() int64 { return SumReserved(l.Parts) }

// SumMatching returns the units of the reserved parts that match.
func (l *Line) SumMatching(matches func(*ReservedPart) bool) (units int64) {
	for i := range l.Parts {
		if matches(&l.Parts[i]) {
			units += l.Parts[i].Quantity
		}
	}
	return units
}

func SumReserved(parts []ReservedPart) (n int64) {
	for i := range parts {
		n += parts[i].Quantity
	}
	return n
}

// Accounted is the sum that always equals Quantity.
func (l *Line) Accounted() int64 {
	return l.Waiting + l.Backordered + l.Failed + l.Cancelled + l.Expired + l.Shipped + l.Unshipped + l.Reserved()
}

func (l *Line) CountSold() int64 { return l.Quantity - l.Failed - l.Cancelled - l.Expired }

// RoomFor is how many of a line's units an event of a kind can be about.
func (l *Line) RoomFor(kind string) int64 {
	switch kind {
	case intake.KindReturned, intake.KindVoided:
		return l.Shipped - l.Returned
	case intake.KindRejected:
		return l.Reserved()
	}
	return l.Quantity - l.Shipped - l.Cancelled
}

// ShareOf returns a part's unit price if its bundle has another than it was ordered at, as in a partial refund.
// whole is the result of [PriceRecipe].
func (l *Line) ShareOf(level uint8, whole, price state.Decimal) state.Decimal {
	whole = cmp.Or(whole, l.Bundle.UnitPrice)
	if whole == 0 {
		return 0
	}
	own := l.UnitPrice
	if level >= feature.WideSums { // a line that has shipped keeps its price, so an edit may have made it dearer than its bundle
		own = min(own, whole/state.Decimal(l.Bundle.Each))
	}
	high, low := bits.Mul64(uint64(price), uint64(own))
	share, _ := bits.Div64(high, low, uint64(whole))
	return state.Decimal(share)
}

// FindSenderNumber returns the number of the line, or of its bundle, in the last version that listed it.
func (l *Line) FindSenderNumber() int64 { return cmp.Or(l.SentAs, l.DescribeSent().Line) }

// DescribeSent returns the line as its sender knows it, as if every line were part of a bundle.
func (l *Line) DescribeSent() event.Bundle {
	if l.Bundle != nil {
		return *l.Bundle
	}
	return event.Bundle{Line: l.Line, SKU: l.SKU, Each: 1}
}

// AppendNotice appends units of the line to a notification.
func (l *Line) AppendNotice(changed []event.Line, units int64, price state.Decimal) []event.Line {
	if units == 0 {
		return changed
	}
	return append(changed, event.Line{Line: l.Line, SKU: l.SKU, Quantity: units, UnitPrice: price, Decimals: l.Decimals})
}
