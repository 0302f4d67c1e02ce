package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// An edit can't undo a shipment or a cancellation. If it merges or splits lines, their shipped and cancelled units must
// follow. Otherwise goods would be sent twice, or sent although they were cancelled. Units never pass between a bundle
// and a separately sold line, or between goods and a discount.

// describeGoods returns the kind and the price of the line's units after the edit.
func (e *lineEdit) describeGoods() itemID {
	l, price := &e.line, e.line.UnitPrice
	if e.want.SKU != "" && l.Shipped == 0 {
		price = e.want.UnitPrice
	}
	return itemID{kind: newLineKind(l.SKU, price, l.WithoutStock, l.Bundle), price: price}
}

// countAdded returns by how many units the line grows. Units from another line of its bundle do not count.
func (e *lineEdit) countAdded() int64 {
	if e.isRegrouped {
		return max(0, e.want.Quantity-e.grownFrom)
	}
	return max(0, e.want.Quantity-e.line.Quantity)
}

// listWantedParts returns the wanted lines of each part of each bundle, by the bundles' numbers. A part has two lines if
// one unit takes a rounding remainder.
func listWantedParts(edits []lineEdit, by evidence) (parts [][]*lineEdit) {
	positions := map[itemID]int{}
	for i := range edits {
		e := &edits[i]
		if e.want.Bundle == nil {
			continue
		}
		part := e.describeGoods().reduceTo(by)
		part.number = e.sentAs
		if _, isKnown := positions[part]; !isKnown {
			positions[part], parts = len(parts), append(parts, nil)
		}
		parts[positions[part]] = append(parts[positions[part]], e)
	}
	slices.SortStableFunc(parts, func(a, b []*lineEdit) int { return cmp.Compare(a[0].sentAs, b[0].sentAs) })
	return parts
}

// takeBundles lowers the wanted quantities of a part's lines by equally many bundles. It takes at most some units, and
// returns how many.
func takeBundles(part []*lineEdit, units int64, room func(*lineEdit) int64) int64 {
	bundles, each := units, int64(0)
	for _, e := range part {
		bundles, each = min(bundles, max(0, room(e))/e.want.Bundle.Each), each+e.want.Bundle.Each
	}
	bundles = min(bundles, units/each)
	for _, e := range part {
		e.want.Quantity -= bundles * e.want.Bundle.Each
	}
	return bundles * each
}

// keepShipped raises wanted quantities to what has shipped. That excess counts towards the other lines that may mean
// the same units. The lines note what is left of the excess.
func keepShipped(edits []lineEdit) {
	excess, hasExcess := make([]int64, len(edits)), false
	for i := range edits {
		e := &edits[i]
		excess[i] = max(0, e.line.Shipped-e.want.Quantity)
		e.want.Quantity += excess[i]
		hasExcess = hasExcess || excess[i] > 0
	}
	// shift lets the excess that lines offer replace the units for which other lines have room.
	shift := func(by evidence, offered func(l *orderrow.Line, excess int64) int64, room func(*lineEdit) int64) {
		pools, taken := map[itemID]int64{}, map[itemID]int64{}
		for i := range edits {
			pools[edits[i].describeGoods().reduceTo(by)] += max(0, offered(&edits[i].line, excess[i]))
		}
		for _, part := range listWantedParts(edits, by) {
			goods := part[0].describeGoods().reduceTo(by)
			taken[goods] += takeBundles(part, pools[goods]-taken[goods], room)
		}
		for i := range edits {
			e := &edits[i]
			goods := e.describeGoods().reduceTo(by)
			taken[goods] += orderrow.TakeUnits(&e.want.Quantity, min(pools[goods]-taken[goods], room(e)))
		}
		for i := range edits {
			goods := edits[i].describeGoods().reduceTo(by)
			taken[goods] -= orderrow.TakeUnits(&excess[i], min(taken[goods], max(0, offered(&edits[i].line, excess[i]))))
		}
	}
	if hasExcess {
		// Units that are added at the same price.
		shift(samePrice, func(_ *orderrow.Line, excess int64) int64 { return excess }, (*lineEdit).countAdded)
		// Units that this edit moves to another price, or that stand for a substitute.
		// After a return they are an exchange.
		shift(sameKind, func(l *orderrow.Line, excess int64) int64 {
			if l.Replaces != "" {
				return excess - l.Returned
			}
			return excess - max(l.Excess, l.Returned)
		}, (*lineEdit).countAdded)
		// The open units of an equal line, since the sender may have meant to remove that line.
		shift(samePrice, func(l *orderrow.Line, excess int64) int64 {
			if l.Bundle != nil {
				return 0
			}
			return excess - max(l.Excess, l.Returned)
		}, func(e *lineEdit) int64 { return e.want.Quantity - e.line.Shipped })
	}
	for i := range edits {
		edits[i].line.Excess = excess[i]
	}
}

// keepCancelled passes cancelled units on where an edit only merges or splits the lines of one kind and price.
func keepCancelled(edits []lineEdit) {
	growth, dropped := map[itemID]int64{}, map[itemID]int64{}
	for i := range edits {
		e := &edits[i]
		if e.isRegrouped {
			continue
		}
		goods, added := e.describeGoods(), e.want.Quantity-e.line.Quantity
		growth[goods] += added
		dropped[goods] += min(max(0, -added), e.line.Cancelled-e.line.Substituted)
	}
	for i := range edits {
		e := &edits[i]
		if goods := e.describeGoods(); growth[goods] == 0 {
			e.inherited = min(dropped[goods], e.countAdded())
			dropped[goods] -= e.inherited
		}
	}
}

// dropRemovedFee completes the removal of a fee or discount that had shipped when an edit removed it, and that a void
// has just taken back. It corrects the ordered total, and appends to the buyer's notice.
func (vd *voider) dropRemovedFee(l *orderrow.Line, ordered *event.TotalsAdded, notice []event.Line) []event.Line {
	if vd.level < feature.LineIdentity {
		return notice
	}
	before := *l
	units := orderrow.TakeUnits(&l.Unshipped, l.Excess)
	l.Quantity, l.Excess = l.Quantity-units, l.Excess-units
	addDifference(ordered, &before, l)
	return l.AppendNotice(notice, units, l.UnitPrice)
}
