package action

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// The stock of a style is the sum of its variants' stock. Each answer is added as it arrives, so a waiting trigger's
// row does not grow with the style. The sum is the same in any order of arrival. Otherwise an offer would depend on
// how the SKUs are spread over groups.

const (
	// Limit (customers): Variants of a style whose stock is checked or awaited for a customer.
	// Beyond (forgets style_variants): The alphabetically last SKUs are not counted. The offer says so, and has
	// `style.partial`.
	maxVariants = 256
	// maxStyleListed is how many variants and how many stock pools the sum lists.
	//
	// No limit: the totals include the others.
	maxStyleListed = 8
)

// listVariants returns the SKUs of a style, and whether it has more than those. The first is the style's own code,
// under which a retailer may also keep stock.
func (sf styleFinder) listVariants(r operators.Reader, code, brand string) (skus []string, isPartial bool) {
	skus = []string{code}
	first, _ := sf.FindStyle(r, code, brand)
	if first == nil {
		return skus, false
	}
	for p := range sf.WalkStyle(r, first) {
		if p.SKU == code {
			continue
		}
		if len(skus) > maxVariants {
			operators.CountForgotten(r, "style_variants", 1)
			return skus, true
		}
		skus = append(skus, p.SKU)
	}
	return skus, false
}

// beginStyleSum returns the empty sum of a style's stock, and the SKUs that belong in it.
func (tx *txn) beginStyleSum(it *item) (sum StockLookup, skus []string) {
	style := &event.StyleStock{Brand: it.Style.Brand}
	skus, style.IsPartial = openStyles(tx.o).listVariants(tx.r, it.SKU, style.Brand)
	if it.interest.Bought > 0 {
		all := len(skus)
		skus = slices.Concat(skus[:1], slices.DeleteFunc(skus[1:], tx.isWrongSize))
		style.IsOwnSize = len(skus) < all
	}
	return StockLookup{SKU: it.SKU, Style: style, Unanswered: int64(len(skus))}, skus
}

// readStyleStock fills in and returns a style's stock, or returns nil if this group can't tell it at once.
// tx.stockRequest must be the request for the style.
func readStyleStock(c operators.Context, tx *txn, it *item) *event.StockFound {
	sum, skus := tx.beginStyleSum(it)
	for _, sku := range skus {
		tx.stockRequest.SKU = sku
		found := operators.TryRead[event.StockFound](c, tx.o.RequestStock, sku, &tx.stockRequest)
		if found == nil {
			return nil
		}
		sum.addVariantStock(found, tx.comparePools)
	}
	it.StockLookup = sum
	return &it.Found
}

// requestStyleStock sends a style's request to each of its SKUs, and returns the sum that waits for their answers.
func requestStyleStock(c operators.Context, tx *txn, it *item, request event.StockRequested) StockLookup {
	sum, skus := tx.beginStyleSum(it)
	for _, sku := range skus {
		request.SKU = sku
		tx.o.RequestStock.Emit(c, sku, new(request))
	}
	return sum
}

// recordVariantStock adds an answer to the sum of a waiting trigger.
func recordVariantStock(o *Operator, c operators.Context, sum *StockLookup, found *event.StockFound) {
	tx := operators.Scratch[txn](c)
	tx.o, tx.r = o, c
	tx.loadRules(o, c, c.Level())
	sum.addVariantStock(found, tx.comparePools)
}

// fillStyleStock sums a style's stock from the lookups of a query. It returns the requests that are still needed.
func (tx *txn) fillStyleStock(it *item, known []StockLookup, request event.StockRequested) []event.StockRequested {
	var wants []event.StockRequested
	sum, skus := tx.beginStyleSum(it)
	for _, sku := range skus {
		variant := item{StockLookup: StockLookup{SKU: sku}}
		isKnown := variant.fillStock(known)
		if isKnown {
			sum.addVariantStock(&variant.Found, tx.comparePools)
		} else {
			request.SKU = sku
			wants = append(wants, request)
		}
	}
	it.StockLookup = sum
	return wants
}

// addVariantStock adds one answer to the sum of a style. It copies what it changes, which may be a stored row's.
func (l *StockLookup) addVariantStock(found *event.StockFound, comparePools func(a, b event.StockNear) int) {
	l.Unanswered--
	l.Known = l.Unanswered == 0
	style := *l.Style
	style.IsPartial = style.IsPartial || found.Fault != ""
	if found.Here+found.Elsewhere > 0 {
		variant := event.VariantStock{SKU: found.SKU, Here: found.Here, Elsewhere: found.Elsewhere}
		style.Variants = keepListed(append(slices.Clone(style.Variants), variant), compareVariants)
	}
	l.Style = &style
	l.Found.Here += found.Here
	l.Found.Elsewhere += found.Elsewhere

	pools := slices.Clone(l.Found.Places)
	for _, more := range found.Places {
		isSame := func(p event.StockNear) bool { return p.Location == more.Location && p.Pool == more.Pool }
		if i := slices.IndexFunc(pools, isSame); i >= 0 {
			pools[i].ATP += more.ATP
		} else {
			pools = append(pools, more)
		}
	}
	l.Found.Places = keepListed(pools, comparePools)
}

// keepListed sorts a list, and returns its first maxStyleListed entries.
func keepListed[T any](list []T, compare func(a, b T) int) []T {
	slices.SortFunc(list, compare)
	return list[:min(len(list), maxStyleListed)]
}

// compareVariants sorts the variants at the customer's location first.
func compareVariants(a, b event.VariantStock) int {
	return cmp.Or(cmp.Compare(min(b.Here, 1), min(a.Here, 1)), strings.Compare(a.SKU, b.SKU))
}

// comparePools sorts stock pools as the answer of one SKU does, except that names break ties. Units can't, because a
// pool that was dropped from the list might gain units from a later answer.
func (tx *txn) comparePools(a, b event.StockNear) int {
	return cmp.Or(
		cmp.Compare(tx.rankByOpening(a.Location), tx.rankByOpening(b.Location)),
		cmp.Compare(uint64(a.Metres-1), uint64(b.Metres-1)), // an unknown distance is 0, and so sorts last
		strings.Compare(a.Location, b.Location), strings.Compare(a.Pool, b.Pool))
}

// rankByOpening returns 0 for an open store if the policy prefers those, and otherwise 1.
func (tx *txn) rankByOpening(location string) int {
	if tx.actions.OpenStoresFirst && tx.zones.IsOpenStore(tx.r, tx.o.Locations.Get(tx.r, location), tx.r.LogTime()) {
		return 0
	}
	return 1
}

// describeVariants returns what a message adds to the stock of a style, such as " (in this store: 4 of M / 2 of S)".
// It returns "" for an SKU.
func (tx *txn) describeVariants(code string) string {
	i := slices.IndexFunc(tx.items, func(it item) bool { return it.SKU == code && it.Style != nil })
	if i < 0 {
		return ""
	}
	style := tx.items[i].Style
	var notes []string
	if style.IsOwnSize {
		notes = append(notes, "only their size was checked")
	}
	if style.IsPartial {
		notes = append(notes, "not all variants were checked")
	}
	if here := openStyles(tx.o).listVariantsHere(tx.r, &tx.items[i]); len(here) > 0 {
		notes = append(notes, "in this store: "+strings.Join(here, " / "))
	}
	if len(notes) == 0 {
		return ""
	}
	return " (" + strings.Join(notes, ", ") + ")"
}

// listVariantsHere returns the units of each listed variant at the customer's location, such as "4 of M, white".
func (sf styleFinder) listVariantsHere(r operators.Reader, it *item) (parts []string) {
	unlisted := it.Found.Here
	for _, v := range it.Style.Variants {
		if v.Here == 0 {
			continue
		}
		p := cmp.Or(sf.Products.Get(r, v.SKU), noProduct)
		name := cmp.Or(dropOverlong(event.FormatVariant(p.Variant)), v.SKU)
		parts = append(parts, event.FormatUnits(v.Here, p.Decimals)+" of "+name)
		unlisted -= v.Here
	}
	if unlisted > 0 {
		parts = append(parts, "others")
	}
	return parts
}
