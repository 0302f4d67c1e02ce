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
