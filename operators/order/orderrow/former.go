package orderrow

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
)

// A shipment may arrive after the event that took its reservation away, such as a count of the
// emptied shelf or a late cancellation. It is still valid from any place where the line had units.

// maxFormer is how many former places of a line are kept.
//
// Limit (orders): Stock pools remembered per order line after the line's reservation there has ended, to match
// shipments that are reported late.
// Beyond (forgets former_places): A shipment from an earlier pool is treated as a shipment of unreserved goods, so the
// event should list its lines.
const maxFormer = 8

// AddFormer records where reservations ended.
func (l *Line) AddFormer(c operators.Context, parts []event.HoldPart, expired bool) {
	former := append(make([]FormerPart, 0, len(l.Former)+len(parts)), l.Former...)
next:
	for _, p := range parts {
		for i := range former {
			if f := &former[i]; f.Location == p.Location && f.Pool == p.Pool && f.Expired == expired {
				f.Quantity += p.Quantity
				continue next
			}
		}
		former = append(former, FormerPart{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity, Expired: expired})
	}
	operators.CountForgotten(c, "former_places", len(former)-maxFormer)
	l.Former = former[max(0, len(former)-maxFormer):]
}

// FormerAt counts the units formerly reserved at a location.
func (l *Line) FormerAt(location string) (units int64) {
	for _, f := range l.Former {
		if f.Location == location {
			units += f.Quantity
		}
	}
	return units
}

// TakeFormer removes up to units former units at a location and calls fn for each pool.
func (l *Line) TakeFormer(location string, units int64, expired bool, fn func(pool string, units int64)) (got int64) {
	former := l.Former[:0:0]
	for _, f := range l.Former {
		if n := min(units-got, f.Quantity); n > 0 && f.Location == location && f.Expired == expired {
			fn(f.Pool, n)
			f.Quantity -= n
			got += n
		}
		if f.Quantity > 0 {
			former = append(former, f)
		}
	}
	l.Former = former
	return got
}

// MayExceedOrder reports whether former places can rightly have shipped more than the order still asks for. An edit
// may have removed units that had left, and after a move two places have been told to ship the same.
func (w *Rows) MayExceedOrder() bool {
	return w.IsEdited() || w.Head.ReadExtras().WasMoved()
}

// FindEarlierSender returns where a shipment from before the order's first move is from, if all its open lines have
// left one and the same place. Otherwise it returns "".
func (w *Rows) FindEarlierSender(shipped []event.Line) (location string) {
	named := trade.SumBySKU(ExpandBundles(w.level, w, shipped, intake.KindShipped))
	for _, l := range w.ListLines(nil) {
		if len(l.Parts) == 0 || len(named) > 0 && named[l.SKU] == 0 {
			continue
		}
		if location == "" && len(l.Former) > 0 {
			location = l.Former[0].Location
		}
		if l.FormerAt(location) < l.Reserved() || slices.ContainsFunc(l.Former, func(f FormerPart) bool { return f.Location != location }) {
			return ""
		}
	}
	return location
}

// GuessShipped says what a shipment without lines means at a location where nothing is reserved.
func (w *Rows) GuessShipped(lines []Line, location string) func(*Line) int64 {
	former := func(l *Line) int64 {
		if w.MayExceedOrder() {
			return l.FormerAt(location)
		}
		return min(l.FormerAt(location), l.Quantity-l.Shipped)
	}
	allocated := func(l *Line) int64 { return l.Reserved() + l.Expired }
	isAny := func(units func(*Line) int64) bool {
		return slices.ContainsFunc(lines, func(l Line) bool { return !l.WithoutStock && units(&l) > 0 })
	}
	switch {
	case w.level < feature.ShipmentsAsSent || location == "" || isAny(former) || w.HasShipped():
		return former
	case isAny(allocated):
		return allocated
	}
	return func(l *Line) int64 { return l.Backordered + l.Failed }
}
