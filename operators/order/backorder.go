package order

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
)

// Bounds of what a backorder tells its SKU. What they leave out may cost a needless decision, but never a unit.
const (
	maxToldRejections = 16
	maxToldFullDays   = sourcing.MaxParcelDays * sourcing.MaxPlaces
)

// describeWait returns the terms by which SKUs tell whether the order could take a unit.
func (w *orderRows) describeWait(rejections operators.Table[Rejection]) *event.BackorderTerms {
	if w.level < feature.FittingWakes {
		return nil
	}
	h := &w.head
	r := sourcing.Request{KnownBuyer: h.Known, LineCount: h.Lines, IsReservation: h.isReservation()}
	h.readTerms(&r.Terms)
	return r.DescribeWait(rejections.FirstKeys(w.c, "", maxToldRejections))
}

// listFullDays returns the capacities that the running attempt has found used up.
func (w *orderRows) listFullDays() (keys []string) {
	for _, r := range w.listResources(nil, kindCapacity) {
		if len(r.Places) > 0 && r.Places[0].ATP+r.Places[0].Undecided == 0 && len(keys) < maxToldFullDays {
			keys = append(keys, resourceOf(r.Key))
		}
	}
	return keys
}
