package order

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// listUnbooked returns the reported units that have not shipped yet, by the order's lines, and the location to book them
// at. Without a location it leaves out those whose origin is unknown. It is known for reserved units, and for those that
// were reserved if the order has only ever had one location: a shipment may come after the cancellation that followed it.
func (sh *shipping) listUnbooked(lines []*orderrow.Line, p *intake.Parked) (unbooked []event.Line, from string) {
	reported, location := orderrow.ExpandBundles(sh.level, &sh.rows, p.Lines, intake.KindShipped), p.Location
	if unordered := listUnordered(lines, reported); location != "" && len(unordered) > 0 {
		return unordered, location // They get the whole shipment refused, as they would any other.
	}
	type goods struct {
		sku        string
		decimals   int64
		isDiscount bool // which may have the SKU of what it is for
	}
	goodsOf := func(l *event.Line) goods { return goods{l.SKU, l.Decimals, l.UnitPrice < 0} }
	left := map[goods]int64{}
	for i := range reported {
		left[goodsOf(&reported[i])] += reported[i].Quantity
	}
	for i, l := range lines {
		unbooked = append(unbooked, event.Line{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
		left[goodsOf(&unbooked[i])] -= l.Shipped
	}
	takeUnits := func(line int, most int64) int64 {
		key := goodsOf(&unbooked[line])
		units := max(0, min(most, left[key]))
		left[key], unbooked[line].Quantity = left[key]-units, unbooked[line].Quantity+units
		return units
	}
	for i, l := range lines {
		takeUnits(i, l.Reserved()+l.Unshipped)
	}
	from = location
	used, followsCancellation := listUsedLocations(lines), sh.documentLog.LatestCancellation(sh.c) < p.Time
	for i, l := range lines {
		switch {
		case location != "":
			takeUnits(i, left[goodsOf(&unbooked[i])])
		case len(used) == 1:
			former := l.FormerAt(used[0])
			if followsCancellation { // the cancelled units were no longer reserved when the shipment left
				former -= l.Cancelled
			}
			units := takeUnits(i, former)
			if units > 0 {
				from = used[0]
			}
		}
	}
	return slices.DeleteFunc(unbooked, func(l event.Line) bool { return l.Quantity == 0 }), from
}

// listUsedLocations returns the locations at which an order has or had units.
func listUsedLocations(lines []*orderrow.Line) (locations []string) {
	for _, l := range lines {
		for _, part := range l.Parts {
			locations = append(locations, part.Location)
		}
		for _, part := range l.Former {
			locations = append(locations, part.Location)
		}
	}
	slices.Sort(locations)
	return slices.Compact(locations)
}

// listUnordered returns the reported lines whose SKU the order lacks, or has with other decimals.
func listUnordered(lines []*orderrow.Line, reported []event.Line) []event.Line {
	type unit struct {
		sku      string
		decimals int64
	}
	ordered := map[unit]bool{}
	for _, l := range lines {
		ordered[unit{l.SKU, l.Decimals}] = true
	}
	return slices.DeleteFunc(slices.Clone(reported), func(l event.Line) bool { return ordered[unit{l.SKU, l.Decimals}] })
}

// applyCumulative books those goods of a shipment that earlier ones have not.
func (sh *shipping) applyCumulative(p *intake.Parked) error {
	lines, rest := sh.rows.ListLines(nil), *p
	rest.Lines, rest.Location = sh.listUnbooked(lines, p)
	switch {
	case len(rest.Lines)+len(rest.Substitutes) > 0:
		return sh.applyShipment(&rest)
	case slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Shipped > 0 }):
		return nil
	}
	return sh.applyShipment(p) // it says why none of the goods can be booked
}
