package consequence

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// view is an order at one moment. Stored rows never change, so it only points to them.
type view struct {
	head  *orderrow.Head   // nil if the order is unknown
	lines []*orderrow.Line // by number
}

func (r *run) readHead(rows operators.Reader) *orderrow.Head {
	return r.heads.Stored(rows, orderrow.HeadKey)
}

func (r *run) readOrder(rows operators.Reader) view {
	head := r.readHead(rows)
	if head == nil {
		return view{}
	}
	if head.Small == nil {
		lines := make([]*orderrow.Line, 0, head.Lines)
		r.lines.Each(rows, "", func(_ string, l *orderrow.Line) { lines = append(lines, l) })
		return view{head, lines}
	}
	lines := make([]*orderrow.Line, len(head.Small.Lines))
	for i := range lines {
		lines[i] = &head.Small.Lines[i]
	}
	return view{head, lines}
}

func isDecided(head *orderrow.Head) bool {
	return head != nil && cmp.Or(head.Phase, orderrow.Decided) == orderrow.Decided
}

var noLine orderrow.Line

// findLine returns the counterpart of another run's line, or an empty one. A substitute that only one of them
// has sent takes a number, so lines that were added later are found by their SKU.
func (v view) findLine(other *orderrow.Line) *orderrow.Line {
	if l := v.findNumber(other.Line); l.SKU == other.SKU {
		return l
	}
	for _, l := range slices.Backward(v.lines) {
		if l.SKU == other.SKU && l.Replaces == other.Replaces {
			return l
		}
	}
	return &noLine
}

func (v view) findNumber(number int64) *orderrow.Line {
	i, found := slices.BinarySearchFunc(v.lines, number, func(l *orderrow.Line, n int64) int { return cmp.Compare(l.Line, n) })
	if !found {
		return &noLine
	}
	return v.lines[i]
}

// isSame reports whether an event means the same to two known orders.
func (v view) isSame(other view) bool {
	return v.head.ReadExtras().Store == other.head.ReadExtras().Store && slices.EqualFunc(v.lines, other.lines, isSameLine)
}

func isSameLine(a, b *orderrow.Line) bool {
	listUnits := func(l *orderrow.Line) [7]int64 {
		return [...]int64{l.Quantity, l.Backordered, l.Failed, l.Cancelled, l.Expired, l.Shipped, l.Returned}
	}
	return a.SKU == b.SKU && listUnits(a) == listUnits(b) && hasSameParts(a, b) && slices.Equal(a.Former, b.Former)
}

func hasSameParts(a, b *orderrow.Line) bool {
	return slices.EqualFunc(a.Parts, b.Parts, func(x, y orderrow.ReservedPart) bool {
		return x.Place() == y.Place() && x.IsConsigned() == y.IsConsigned()
	})
}

func sumAt(l *orderrow.Line, location string) int64 {
	return l.SumMatching(func(p *orderrow.ReservedPart) bool { return p.Location == location })
}

func (v view) hasUnitsAt(location string) bool {
	return slices.ContainsFunc(v.lines, func(l *orderrow.Line) bool { return sumAt(l, location) > 0 })
}

func (v view) isUnsent(p *orderrow.ReservedPart) bool { return v.head.FindLeg(p) == orderrow.ToBeSent }

// goesToStore reports whether a shipment is for the store of a pickup, and not for the customer.
func (v view) goesToStore(p *intake.Parked) bool {
	x := v.head.ReadExtras()
	return !p.Collected && x.Pickup.MayBeShipped() && p.Location != x.Store
}

// findStart returns when a location, or with "" any, was last asked for units that it still holds.
func (v view) findStart(location string) state.Time {
	start := v.head.Placed
	for _, l := range v.lines {
		for i := range l.Parts {
			if location == "" || l.Parts[i].Location == location {
				start = max(start, l.Parts[i].Since)
			}
		}
	}
	return start
}

// nameUnits returns the line of an event about some units of an order's line.
func nameUnits(l *orderrow.Line, units int64) event.Line {
	return event.Line{Line: l.Line, SKU: l.SKU, Quantity: units, Decimals: l.Decimals}
}
