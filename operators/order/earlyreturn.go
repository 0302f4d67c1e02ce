package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Stores and warehouses report through different systems, so goods may come back before their shipment is known.
// This file decides whether such a return waits. intake/waiting.go keeps it meanwhile.

// precedesShipment reports whether a return exceeds what has shipped, but not what may still be reported as shipped.
// It changes nothing. Any other fault of the return is left to [orderReturns.applyReturn].
func (rt *orderReturns) precedesShipment(p *intake.Parked) bool {
	if rt.head.Kind() == orderrow.PastOrder {
		return false
	}
	probe := *p
	probe.IsFurtherRow = true // so the matcher does not record the return under the lines that it finds
	lines, given, err := rt.matcher.matchLines(&probe)
	if err != nil {
		return false
	}
	if len(lines) == 0 { // it has only deductions
		return !rt.rows.HasShipped()
	}
	wanted, isShort := map[string]int64{}, false
	for i := range lines {
		isShort = isShort || rt.checkReturn(&lines[i], given[i].Quantity, p.Time) != nil
		if lines[i].UnitPrice >= 0 {
			wanted[lines[i].SKU] += given[i].Quantity
		}
	}
	if !isShort {
		return false
	}
	probe.Lines = given
	if content := intake.HashDocument(&probe); content != intake.HashDocument(p) && !p.IsFurtherRow &&
		rt.matcher.documentLog.HasReport(rt.c, p.Kind, p.Document, content) {
		return false // it repeats a return with other line numbers
	}
	returnable, hasUnshipped := rt.sumReturnable()
	exceedsOrder := func(l orderrow.Line) bool { return wanted[l.SKU] > returnable[l.SKU] }
	return hasUnshipped && !slices.ContainsFunc(lines, exceedsOrder)
}

// sumReturnable returns the units of each SKU that could come back once all has shipped, and whether any has yet to.
// Cancelled units count until the first shipment, since a parcel may have left before its order was cancelled.
func (rt *orderReturns) sumReturnable() (units map[string]int64, hasUnshipped bool) {
	units = map[string]int64{}
	hasShipped := rt.rows.HasShipped()
	for _, l := range rt.rows.ListLines(nil) {
		most := l.Quantity
		if hasShipped {
			most -= l.Cancelled
		}
		hasUnshipped = hasUnshipped || most > l.Shipped
		if l.UnitPrice >= 0 {
			units[l.SKU] += most - l.Returned
		}
	}
	return units, hasUnshipped
}

// awaitShipment sets a return aside, or rejects it if it cannot wait.
func (rt *orderReturns) awaitShipment(p *intake.Parked) error {
	number := intake.TrimDocument(p.Document)
	if p.WaitsUntil != 0 && rt.c.LogTime() >= p.WaitsUntil {
		return operators.Rejectf(trade.CodeReturnExceeds,
			"return %q has waited %d days, but its goods were not reported as shipped; send the shipment, then redrive",
			number, intake.ShipmentTimeout/state.Day)
	}
	if p.WaitsUntil == 0 && len(rt.parking.ListWaitingReturns(rt.c)) >= intake.MaxWaitingReturns {
		return operators.Rejectf(trade.CodeReturnExceeds,
			"the goods of return %q were not reported as shipped, and %d returns already wait, which is the limit; "+
				"send the shipment, then redrive", number, intake.MaxWaitingReturns)
	}
	return rt.parking.SetAside(rt.c, p)
}
