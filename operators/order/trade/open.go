package trade

import (
	"slices"

	"anabranch.dev/operators/event"
)

// FindOpenLocation returns the first location that a line of an imported open order names, or "".
func FindOpenLocation(l *event.OpenLine) string {
	if parts := slices.Concat(l.Reserved, l.Shipped); len(parts) > 0 {
		return parts[0].Location
	}
	return ""
}

// IndexOpenLines returns the position in Open of each line's number.
func IndexOpenLines(e *event.OrderImported) map[int64]int {
	positions := map[int64]int{}
	for i := range e.Open {
		positions[e.Placed.Lines[i].Line] = i
	}
	return positions
}

// HashOpenLines hashes what an imported order has reserved, shipped and cancelled.
func HashOpenLines(e *event.OrderImported) (sum uint64) {
	for i, l := range e.Open {
		sku := e.Placed.Lines[i].SKU
		var shipped int64
		for _, p := range l.Shipped {
			shipped += p.Quantity
		}
		sum += event.HashContent([]int64{l.Cancelled, shipped}, sku)
		for _, p := range l.Reserved {
			sum += event.HashContent([]int64{p.Quantity}, sku, p.Location, p.Pool)
		}
	}
	return sum
}

// ScaleParts returns the parts that name a location, one for each place, in units of a bundle's part.
func ScaleParts(parts []event.Part, each int64) (scaled []event.Part) {
	for _, p := range parts {
		p.Quantity *= each
		if p.Location != "" && p.Quantity > 0 {
			scaled = AddPart(scaled, p)
		}
	}
	return scaled
}

// AddPart adds a part's units to the one of the same place, or else appends it.
func AddPart(parts []event.Part, p event.Part) []event.Part {
	if at := slices.IndexFunc(parts, func(q event.Part) bool { return q.Location == p.Location && q.Pool == p.Pool }); at >= 0 {
		parts[at].Quantity += p.Quantity
		return parts
	}
	return append(parts, p)
}
