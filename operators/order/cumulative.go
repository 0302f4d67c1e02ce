package order

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// shipmentTally works out what a cumulative shipment adds to the shipments of its order.
type shipmentTally struct {
	lines   []talliedLine
	place   string
	isSplit bool // the order has or had units at more than one location
}

type talliedLine struct {
	line                      event.Line
	shipped, reserved, former int64
}

// addLine adds a line of the order, whose quantity is left at 0.
func (t *shipmentTally) addLine(l event.Line, shipped, reserved int64) {
	t.lines = append(t.lines, talliedLine{line: l, shipped: shipped, reserved: reserved})
}

// addPlace adds a location of the last line, with the units whose reservation there has ended.
func (t *shipmentTally) addPlace(location string, former int64) {
	t.lines[len(t.lines)-1].former += former
	t.place, t.isSplit = location, t.isSplit || t.place != "" && t.place != location
}

// dropFormer takes out units of the last line that were cancelled before the shipment, and so were not where it left.
func (t *shipmentTally) dropFormer(units int64) { t.lines[len(t.lines)-1].former -= units }

// listUnbooked returns the reported units that have not shipped yet, by the order's lines, and the location to book them
// at. Without a location it leaves out those whose origin is unknown. It is known for reserved units, and for those that
// were reserved if the order has only ever had one location: a shipment may come after the cancellation that followed it.
func (t *shipmentTally) listUnbooked(reported []event.Line, location string) (unbooked []event.Line, from string) {
	if unordered := t.listUnordered(reported); location != "" && len(unordered) > 0 {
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
	for i := range t.lines {
		left[goodsOf(&t.lines[i].line)] -= t.lines[i].shipped
		unbooked = append(unbooked, t.lines[i].line)
	}
	takeUnits := func(line int, most int64) int64 {
		key := goodsOf(&unbooked[line])
		units := max(0, min(most, left[key]))
		left[key], unbooked[line].Quantity = left[key]-units, unbooked[line].Quantity+units
		return units
	}
	for i, l := range t.lines {
		takeUnits(i, l.reserved)
	}
	from = location
	for i, l := range t.lines {
		switch {
		case location != "":
			takeUnits(i, left[goodsOf(&l.line)])
		case !t.isSplit:
			units := takeUnits(i, l.former)
			if units > 0 {
				from = t.place
			}
		}
	}
	return slices.DeleteFunc(unbooked, func(l event.Line) bool { return l.Quantity == 0 }), from
}

// listUnordered returns the reported lines whose SKU the order lacks, or has with other decimals.
func (t *shipmentTally) listUnordered(reported []event.Line) []event.Line {
	type unit struct {
		sku      string
		decimals int64
	}
	ordered := map[unit]bool{}
	for _, l := range t.lines {
		ordered[unit{l.line.SKU, l.line.Decimals}] = true
	}
	return slices.DeleteFunc(slices.Clone(reported), func(l event.Line) bool { return ordered[unit{l.SKU, l.Decimals}] })
}

// applyCumulative books those goods of a shipment that earlier ones have not.
func (sh *shipping) applyCumulative(p *intake.Parked) error {
	var tally shipmentTally
	lines, followsCancellation := sh.rows.ListLines(nil), sh.documentLog.LatestCancellation(sh.c) < p.Time
	for _, l := range lines {
		tally.addLine(event.Line{Line: l.Line, SKU: l.SKU, UnitPrice: l.UnitPrice, Decimals: l.Decimals}, l.Shipped, l.Reserved()+l.Unshipped)
		for _, part := range l.Parts {
			tally.addPlace(part.Location, 0)
		}
		for _, part := range l.Former {
			tally.addPlace(part.Location, part.Quantity)
		}
		if followsCancellation {
			tally.dropFormer(l.Cancelled)
		}
	}
	rest := *p
	rest.Lines, rest.Location = tally.listUnbooked(orderrow.ExpandBundles(sh.level, sh.rows, p.Lines, intake.KindShipped), p.Location)
	switch {
	case len(rest.Lines)+len(rest.Substitutes) > 0:
		return sh.applyShipment(&rest)
	case slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Shipped > 0 }):
		return nil
	}
	return sh.applyShipment(p) // it says why none of the goods can be booked
}
