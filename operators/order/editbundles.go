package order

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// An edit pairs whole bundles, and only then their parts. A bundle keeps the recipe that it was ordered with, because a
// change of the product is no change of the order.

// indexBundles returns the order's first bundle of each SKU, without the removed bundles.
func indexBundles(stored []item) map[string]*item {
	bundles := map[string]*item{}
	for i := range stored {
		if it := &stored[i]; it.kind.bundle != "" && bundles[it.kind.bundle] == nil && !it.isRemoved() {
			bundles[it.kind.bundle] = it
		}
	}
	return bundles
}

// addBundle adds the parts of a sent bundle. partner is its stored item, and model any bundle of its SKU that the order
// has. Both may be nil.
func (list *editList) addBundle(sent *sentItem, partner, model *item) {
	var lines []*orderrow.Line
	if partner != nil {
		lines = partner.lines
	}
	wanted := sent.resolved
	if partner != nil && !partner.isRemoved() {
		// If the line for a rounding remainder is no longer needed, the other line must stay.
		lines = slices.SortedStableFunc(slices.Values(partner.listParts()), func(a, b *orderrow.Line) int {
			return cmp.Compare(b.Bundle.Each, a.Bundle.Each)
		})
		wanted = list.listKeptParts(sent, partner)
	} else if model != nil && !hasSameGoods(model.listParts(), sent.resolved) {
		recipe := orderrow.RepriceRecipe(list.rows, model.listParts(), sent.price, true)
		wanted = list.applyRecipe(sent.line, recipe, true)
	}
	p := newPairing(len(lines), len(wanted))
	stored := func(i int) (itemID, bool) {
		l := lines[i]
		return itemID{kind: newLineKind(l.SKU, 0, l.WithoutStock, nil), price: l.UnitPrice, quantity: l.Bundle.Each}, true
	}
	part := func(i int) (itemID, bool) {
		w := &wanted[i]
		return itemID{kind: newLineKind(w.SKU, 0, w.WithoutStock, nil), price: w.UnitPrice, quantity: w.Bundle.Each}, true
	}
	for _, e := range []evidence{samePrice | sameQuantity, sameQuantity, sameKind} {
		p.pairBy(e, stored, part)
	}
	var positions []int // of the bundle's edits
	for _, l := range lines {
		positions = append(positions, list.positions[l.Line])
	}
	for i, at := range p.partners {
		if at == unpaired {
			positions = append(positions, len(list.edits))
			list.addWanted(wanted[i], nil)
		} else {
			list.addWanted(wanted[i], lines[at])
		}
	}
	if partner != nil && !partner.isRemoved() && len(wanted) != len(partner.listParts()) {
		list.regroupCancelled(positions)
	}
}

// regroupCancelled follows a new price whose rounding remainder needs a further line, or one line less. It divides each
// SKU's cancelled units among the bundle's lines, so that cancelled bundles stay cancelled.
func (list *editList) regroupCancelled(positions []int) {
	type sums struct{ cancelled, growth, each int64 }
	bySKU := map[string]sums{}
	for _, at := range positions {
		e := &list.edits[at]
		s := bySKU[e.line.SKU]
		s.cancelled, s.growth = s.cancelled+e.line.Cancelled, s.growth+e.want.Quantity-e.line.Quantity
		if e.want.Bundle != nil {
			s.each += e.want.Bundle.Each
		}
		bySKU[e.line.SKU] = s
	}
	for _, at := range positions {
		e := &list.edits[at]
		e.isRegrouped = true
		if e.want.Bundle == nil {
			continue
		}
		s, each := bySKU[e.line.SKU], e.want.Bundle.Each
		cancelled := max(0, s.cancelled+min(0, s.growth)) // cancelled units are removed first
		added := max(0, s.growth) * each / s.each
		e.grownFrom = e.want.Quantity - added
		e.regrouped = min(e.grownFrom, cancelled*each/s.each)
		bySKU[e.line.SKU] = sums{cancelled - e.regrouped, max(0, s.growth) - added, s.each - each}
	}
}

// listKeptParts returns the wanted parts of a bundle that the order already has. Its price is final once any part has
// shipped. Until then a new price is divided as in a new order, if that needs no other goods.
func (list *editList) listKeptParts(sent *sentItem, bundle *item) []event.ResolvedLine {
	recipe := bundle.listParts()
	hasShipped := slices.ContainsFunc(recipe, func(l *orderrow.Line) bool { return l.Shipped+l.Substituted > 0 })
	if hasShipped || sent.price == bundle.price {
		return list.applyRecipe(sent.line, recipe, false)
	}
	if hasSameGoods(recipe, sent.resolved) {
		return sent.resolved
	}
	return list.applyRecipe(sent.line, orderrow.RepriceRecipe(list.rows, recipe, sent.price, true), true)
}

// hasSameGoods reports whether today's product has the parts of a recipe.
func hasSameGoods(recipe []*orderrow.Line, resolved []event.ResolvedLine) bool {
	ordered, current := map[lineKind]int64{}, map[lineKind]int64{}
	for _, l := range recipe {
		ordered[lineKind{sku: l.SKU, withoutStock: l.WithoutStock}] += l.Bundle.Each
	}
	for _, w := range resolved {
		if w.Bundle != nil {
			current[lineKind{sku: w.SKU, withoutStock: w.WithoutStock}] += w.Bundle.Each
		}
	}
	return maps.Equal(ordered, current)
}

// applyRecipe returns the parts of a sent bundle by one of the order's recipes. With takesPrice, the sent price is
// divided in the recipe's proportions. Otherwise the recipe's prices stay.
func (list *editList) applyRecipe(sent event.Line, recipe []*orderrow.Line, takesPrice bool) []event.ResolvedLine {
	parts := make([]event.ResolvedLine, len(recipe))
	for i, l := range recipe {
		line := event.Line{Line: sent.Line, SKU: l.SKU, Quantity: sent.Quantity * l.Bundle.Each, UnitPrice: l.UnitPrice}
		if i > 0 {
			list.last++
			line.Line = list.last
		}
		bundle := *l.Bundle
		bundle.Line = sent.Line
		parts[i] = event.ResolvedLine{Line: line, WithoutStock: l.WithoutStock, Bundle: &bundle}
	}
	if takesPrice && sent.UnitPrice != recipe[0].Bundle.UnitPrice {
		list.dividePrice(sent.UnitPrice, recipe, parts)
	}
	return parts
}

// dividePrice prices parts in the proportions of their recipe, or equally if the recipe was free. If a part has one unit
// per bundle, the shares are whole minor units and that part takes the remainder.
func (list *editList) dividePrice(price state.Decimal, recipe []*orderrow.Line, parts []event.ResolvedLine) {
	single := slices.IndexFunc(recipe, func(l *orderrow.Line) bool { return l.Bundle.Each == 1 })
	whole, left, units := orderrow.PriceRecipe(list.level, recipe), price, int64(0)
	for _, l := range recipe {
		units += l.Bundle.Each
	}
	for i, l := range recipe {
		share := l.ShareOf(list.level, whole, price)
		if l.Bundle.UnitPrice == 0 {
			share = price / state.Decimal(units)
		}
		if single >= 0 {
			share -= share % list.minorUnit
		}
		parts[i].UnitPrice, parts[i].Bundle.UnitPrice = share, price
		left -= share * state.Decimal(l.Bundle.Each)
	}
	if single >= 0 && left > 0 {
		parts[single].UnitPrice += left
	}
}

// separateRemovedBundles gives a removed bundle a free number if another bundle has taken its number. Otherwise the
// parts of both would count as one bundle.
func separateRemovedBundles(edits []lineEdit) {
	isUsed, isWanted := map[int64]bool{}, map[int64]bool{}
	for i := range edits {
		if e := &edits[i]; e.line.Bundle != nil {
			number := e.line.Bundle.Line
			isUsed[number], isWanted[number] = true, isWanted[number] || e.want.SKU != ""
		}
	}
	moved, free := map[itemID]int64{}, int64(1)
	for i := range edits {
		e := &edits[i]
		if e.want.SKU != "" || e.line.Bundle == nil || !isWanted[e.line.Bundle.Line] {
			continue
		}
		bundle := *e.line.Bundle
		key := itemID{kind: lineKind{bundle: bundle.SKU}, number: bundle.Line}
		for ; moved[key] == 0; free++ {
			if !isUsed[free] {
				moved[key] = free
			}
		}
		bundle.Line = moved[key]
		e.line.Bundle = &bundle
	}
}
