package order

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file says which orders reports count, and sends destinations to those who forecast demand.

// countsFulfilment leaves out reservations: a cart is no order yet, and would count again when it becomes one.
func (rp *reporter) countsFulfilment() bool {
	return rp.shared.load().countsSales && !rp.head.IsReservation()
}

// reportDemand tells the destination's catchment of an online order, served or not.
func (rp *reporter) reportDemand() {
	h := &rp.head
	if h.Attempt > 1 || h.Destination == nil || rp.head.IsReservation() || h.Channel == "own_store" || h.Channel == "franchise_store" {
		return
	}
	e := &event.DemandObserved{Lat: blurDegrees(h.Destination.Lat), Lon: blurDegrees(h.Destination.Lon)}
	for _, l := range rp.rows.ListLines(nil) {
		if !l.WithoutStock {
			e.Items = append(e.Items, event.ItemDemand{SKU: l.SKU, Online: l.Quantity})
		}
	}
	rp.Demand.Emit(rp.c, e.Origin(), e)
}

// sampleOrder tells package bidprice where orders go. The destination must have coordinates.
func (rp *reporter) sampleOrder(skus int) {
	if to := rp.head.Destination; rp.head.Attempt == 1 && rp.head.ReadExtras().Pickup == nil && skus > 0 &&
		rp.shared.load().demandMap.Wants(rp.c.Key()) && !rp.head.IsReservation() {
		rp.Sampled.Emit(rp.c, event.DestinationsKey, &event.OrderSampled{Lat: blurDegrees(to.Lat), Lon: blurDegrees(to.Lon), SKUs: int64(skus)})
	}
}

// blurDegrees rounds a coordinate to about a kilometre, so that no address leaves the order.
func blurDegrees(degrees state.Decimal) state.Decimal {
	const grid = state.One / 100
	return degrees / grid * grid
}
