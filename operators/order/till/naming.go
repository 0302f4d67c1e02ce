package till

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
)

// This file finds the lines of a receipt that a return means, as an order would: by SKU, and among those by price and
// number.

// listChoices returns the sold goods, among which the prices of a return select.
func (s *storedSale) listChoices() *trade.Choices {
	choices := trade.NewChoices(s.currency)
	for i, l := range s.lines {
		if !l.IsSold() {
			continue
		}
		note := &s.notes[i]
		var bundle *event.Bundle
		if note.Bundle != "" {
			bundle = &event.Bundle{Line: note.BundleLine, SKU: note.Bundle, Each: note.Each}
		}
		choices.Add(l, bundle, s.basket[i].DiscountOf(0, l.Quantity), l.Quantity-note.Returned)
	}
	return choices
}

// listCandidates returns the sold lines that a return's line may mean, beginning with that of its number.
// isComponent says that the number may be that of a bundle's component.
func (s *storedSale) listCandidates(l *event.Line, isComponent bool) []int {
	var numbered, others []int
	for _, i := range s.bySKU[l.SKU] {
		note := &s.notes[i]
		hasNumber := (note.Bundle == "" || isComponent) && s.lines[i].Line == l.Line
		if hasNumber || note.Bundle == l.SKU && note.BundleLine == l.Line {
			numbered = append(numbered, i)
		} else {
			others = append(others, i)
		}
	}
	slices.SortStableFunc(others, s.compareSold)
	return append(numbered, others...)
}

// compareSold sorts lines by their numbers, however the receipt lists them, and the parts of bundles last.
func (s *storedSale) compareSold(a, b int) int {
	x, y := &s.notes[a], &s.notes[b]
	switch {
	case x.Bundle == "" && y.Bundle == "":
		return cmp.Compare(s.lines[a].Line, s.lines[b].Line)
	case x.Bundle == "":
		return -1
	case y.Bundle == "":
		return 1
	}
	return cmp.Compare(x.BundleLine, y.BundleLine)
}

// priceDiscounts returns a copy of a return's lines in which all that name a discount have a negative price.
func (s *storedSale) priceDiscounts(sent []event.Line) []event.Line {
	discounts, out := map[string][]event.Line{}, map[string]int64{}
	for i, l := range s.lines {
		if trade.IsDiscount(l) {
			discounts[l.SKU] = append(discounts[l.SKU], l)
		} else if l.IsSold() {
			out[l.SKU] += l.Quantity - s.notes[i].Returned
		}
	}
	read, wanted := slices.Clone(sent), trade.SumBySKU(slices.DeleteFunc(slices.Clone(sent), trade.IsDiscount))
	for i := range read {
		l := &read[i]
		left, hasGoods := discounts[l.SKU], s.bySKU[l.SKU] != nil
		at := slices.IndexFunc(left, func(d event.Line) bool { return d.Line == l.Line })
		// Under the SKU of goods, a discount needs its number, and all those goods beside it.
		isBesideGoods := at >= 0 && out[l.SKU] > 0 && wanted[l.SKU]-l.Quantity >= out[l.SKU]
		switch {
		case len(left) == 0:
		case l.UnitPrice > 0 && !hasGoods:
			l.UnitPrice = -l.UnitPrice
		case l.UnitPrice == 0 && (!hasGoods || isBesideGoods):
			at = max(0, at)
			l.UnitPrice, l.Quantity, l.Decimals = left[at].UnitPrice, min(l.Quantity, left[at].Quantity), left[at].Decimals
			if len(left) > 1 { // a further line means another one
				discounts[l.SKU] = slices.Delete(left, at, at+1)
			}
		}
	}
	return read
}
