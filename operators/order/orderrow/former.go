package orderrow

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A shipment may arrive after the event that took its reservation away, such as a count of the
// emptied shelf or a late cancellation. It is still valid from any place where the line had units.

// maxFormer is how many former places of a line are kept.
//
// Limit (orders): Places that a line remembers after its reservations there have ended, for a shipment that comes late.
// Beyond (forgets former_places): A shipment from an earlier one is taken like any other from where nothing is reserved, so it should name its lines.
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
