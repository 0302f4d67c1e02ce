package order

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// An edited order has two numberings. Decisions keep each line's first number, and locations use that. The shop uses
// the numbers of its newest version. So a number may mean two lines of one SKU.

// candidate is an item that a later event may mean. Its ID has the sender's number.
type candidate struct {
	item
	decided    int64 // its number in decisions
	hasRemoval bool  // an edit that has overtaken the cancellation has removed units of it
}

// identifyLines gives the lines of an event about an edited order the numbers under which the order stores them. A
// line without a match keeps its number if the order lacks its SKU, and otherwise gets 0. The result leaves out the
// units of a cancellation that a later edit has already removed.
func (m *matcher) identifyLines(given []event.Line, p *intake.Parked) []event.Line {
	version := m.rows.ReadVersion()
	isOvertaken := p.Kind == intake.KindCancelled && p.Time <= version.Time
	candidates, removals := m.listCandidates(given, p, isOvertaken)
	isKnown, isBundle := map[lineKind]bool{}, map[string]bool{}
	for i := range candidates {
		isKnown[candidates[i].kind] = true
		if b := candidates[i].lines[0].Bundle; b != nil && p.Kind != intake.KindCancelled {
			isBundle[b.SKU] = true
		}
	}
	// Such a line has no candidate. It keeps its number, even if a discount has the bundle's SKU.
	namesBundle := func(g *event.Line) bool { return isBundle[g.SKU] && g.UnitPrice >= 0 }
	// Only the sign of a price tells a discount from the goods whose SKU it has. A number needs no such help.
	sent := func(i int) (itemID, bool) {
		g := &given[i]
		isDiscount := g.UnitPrice < 0 || g.UnitPrice == 0 && !isKnown[lineKind{sku: g.SKU}]
		kind := lineKind{sku: g.SKU, isDiscount: isDiscount}
		return itemID{kind: kind, number: g.Line, price: g.UnitPrice}, !namesBundle(g) && g.Quantity != 0
	}
	priced := func(i int) (itemID, bool) {
		id, takesPart := sent(i)
		return id, takesPart && id.price != 0
	}
	unpricedDiscount := func(i int) (itemID, bool) {
		id, takesPart := sent(i)
		id.kind.isDiscount = true
		return id, takesPart && id.price == 0
	}
	byShop := func(i int) (itemID, bool) { return candidates[i].itemID, candidates[i].number != 0 }
	byDecision := func(i int) (itemID, bool) {
		id := candidates[i].itemID
		id.number = candidates[i].decided
		return id, !candidates[i].isRemoved() || candidates[i].hasRemoval
	}
	numberings := []describer{byDecision, byShop}
	isFromShop := p.Kind == intake.KindCancelled || p.Kind == intake.KindReturned
	if isBeforeEdits := version.Edits == 1 && p.Time < version.Time; isFromShop && !isBeforeEdits {
		slices.Reverse(numberings)
	}

	pairs := newPairing(len(candidates), len(given))
	for _, numbering := range numberings {
		pairs.pairBy(sameNumber|samePrice, numbering, priced)
	}
	if m.selectsByPrice(p.Kind) {
		pairs.pairBy(samePrice, byDecision, priced)
		mergePricedRows(given, candidates, pairs)
	}
	if isOvertaken && m.statesRefundPrices(p) {
		// Removals are taken below, which is before [trade.Choices.SelectByPrice] could correct a number.
		choices := m.listChoices(p.Kind)
		pairs.pairBy(samePrice, func(i int) (itemID, bool) {
			return candidates[i].itemID, candidates[i].hasRoomFor(p.Kind)
		}, func(i int) (itemID, bool) {
			id, takesPart := priced(i)
			return id, takesPart && id.price > 0 && !choices.IsPaidPrice(&given[i])
		})
	}
	for _, numbering := range numberings {
		pairs.pairBy(sameNumber, numbering, sent)
		pairs.pairBy(sameNumber, numbering, unpricedDiscount)
	}
	pairs.pairBy(samePrice, byDecision, priced)
	pairs.pairBy(sameKind, func(i int) (itemID, bool) {
		return candidates[i].itemID, candidates[i].hasRoomFor(p.Kind)
	}, sent)
	pairs.pairBy(sameKind, byDecision, sent)
	pairs.pairBy(sameKind, func(i int) (itemID, bool) { return candidates[i].itemID, true }, sent)

	for i, at := range pairs.partners {
		g := &given[i]
		if at != unpaired {
			g.Line = candidates[at].findStoredNumber(g.SKU)
			g.Quantity -= removals.takeItem(&candidates[at].item, g)
		} else if !namesBundle(g) && (isKnown[lineKind{sku: g.SKU}] || isKnown[lineKind{sku: g.SKU, isDiscount: true}]) {
			g.Line = 0
		}
	}
	return slices.DeleteFunc(given, func(g event.Line) bool { return g.Quantity == 0 })
}

// mergePricedRows adds each unpaired row of an event to a row that has found a line with its SKU and price.
func mergePricedRows(given []event.Line, candidates []candidate, pairs *pairing) {
	paired := map[event.Line]*event.Line{}
	for i, at := range pairs.partners {
		if g := &given[i]; at != unpaired && g.UnitPrice > 0 && candidates[at].price == g.UnitPrice {
			paired[event.Line{SKU: g.SKU, UnitPrice: g.UnitPrice, Decimals: g.Decimals}] = g
		}
	}
	for i, at := range pairs.partners {
		g := &given[i]
		if to := paired[event.Line{SKU: g.SKU, UnitPrice: g.UnitPrice, Decimals: g.Decimals}]; at == unpaired && to != nil {
			to.Quantity, g.Quantity = to.Quantity+g.Quantity, 0
		}
	}
}

// hasRoomFor reports whether a kind of event can take units of the candidate, or of its removal.
func (c *candidate) hasRoomFor(kind string) bool { return c.hasRemoval || c.lines[0].RoomFor(kind) > 0 }

// findStoredNumber returns the number by which [matcher.matchLines] finds the candidate for an event's SKU.
func (c *candidate) findStoredNumber(sku string) int64 {
	if l := c.lines[0]; l.SKU != sku {
		return l.Bundle.Line
	}
	return c.decided
}

// listCandidates returns the items with the SKUs of an event, best first, and the removals that count for the event.
// The parts of bundles come last, each as an item of its own. Whole bundles are listed only for a cancellation, since
// other events find them by the sender's number alone.
func (m *matcher) listCandidates(given []event.Line, p *intake.Parked, isOvertaken bool) ([]candidate, *removalQueue) {
	isNamed := map[string]bool{}
	for _, g := range given {
		isNamed[g.SKU] = true
	}
	lines := slices.DeleteFunc(m.rows.ListLines(nil), func(l *orderrow.Line) bool {
		return !isNamed[l.SKU] && !isNamed[l.DescribeSent().SKU]
	})
	removals := &removalQueue{matcher: m, cancelled: p.Time}
	if isOvertaken {
		removals.addLines(lines)
	}
	var overtaken, whole, parts []candidate
	for _, it := range listItems(lines) {
		first := it.lines[0]
		c := candidate{item: it, decided: first.Line, hasRemoval: slices.ContainsFunc(it.lines, removals.hasLine)}
		c.kind = lineKind{sku: first.DescribeSent().SKU, isDiscount: it.kind.isDiscount}
		if it.isRemoved() && !c.hasRemoval {
			c.number = 0
		}
		switch {
		case first.Bundle != nil && p.Kind != intake.KindCancelled:
		case c.hasRemoval:
			overtaken = append(overtaken, c)
		default:
			whole = append(whole, c)
		}
	}
	for i, l := range lines {
		if l.Bundle != nil {
			part := item{itemID{kind: lineKind{sku: l.SKU}, price: l.UnitPrice}, lines[i : i+1]}
			parts = append(parts, candidate{item: part, decided: l.Line, hasRemoval: removals.hasLine(l)})
		}
	}
	return slices.Concat(overtaken, whole, parts), removals
}
