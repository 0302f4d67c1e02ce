package order

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
)

// maxToldRejections bounds what a backorder tells its SKU. What it leaves out may cost a needless decision, but never a unit.
const maxToldRejections = 16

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

// listFullDays returns the capacities that the running attempt has found used up, for one of its SKUs.
func (w *orderRows) listFullDays(m *sourcing.Market, sku string) []string {
	days := sourcing.FullDays{SKU: sku}
	for _, r := range w.listResources(nil, kindCapacity) {
		m.AddFullDays(&days, resourceOf(r.Key), r.Places, r.Loads)
	}
	return days.Keys
}
