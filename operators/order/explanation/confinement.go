package explanation

import (
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
)

// listedStock is what the lines of one SKU want, and the stock pools that they list.
type listedStock struct {
	wanted    int64
	scale     int64 // converts its quantities to the decision's decimals
	offers    []LineOffered
	isPartial bool // some pools may not be listed
}

// AddStockOfSKU tells a confinement which locations had an SKU when the decision was made. findDecimals returns the
// decimal places of a line's quantities.
func (row *DecisionRow) AddStockOfSKU(to *sourcing.Confinement, sku string, lines []LineExplanation,
	findDecimals func(line int64) int64) {
	stock := map[string]listedStock{}
	for _, l := range lines {
		s := stock[l.SKU]
		s.addLine(&l)
		s.scale = event.Scale(row.Decimals - findDecimals(l.Line))
		stock[l.SKU] = s
	}
	isListed := map[string]bool{}
	for _, offer := range stock[sku].offers {
		isListed[offer.Location] = true
		if offer.ATP > 0 || offer.Taken > 0 {
			to.AddStock(offer.Location, offer.Why)
		}
	}
	if !stock[sku].isPartial {
		return
	}
	// A line lists only the nearest stock pools. The plan also lists its best candidates, however far they are, but
	// it has only the sum of all SKUs that each could fill.
	skus := slices.Sorted(maps.Keys(stock))
	for _, p := range row.Places {
		var listedFills int64
		for _, name := range skus {
			listedFills += stock[name].countFills(&p)
		}
		hasOnlyOtherSKUs := p.Fills > 0 && p.Fills <= listedFills
		if !isListed[p.Location] && p.Why != sourcing.WhyShort && !hasOnlyOtherSKUs {
			to.AddStock(p.Location, p.Why)
		}
	}
}

func (s *listedStock) addLine(l *LineExplanation) {
	s.wanted += l.Quantity
	s.isPartial = s.isPartial || l.Omitted > 0
	for _, offer := range l.Candidates {
		isSamePool := func(o LineOffered) bool { return o.Location == offer.Location && o.Pool == offer.Pool }
		if !slices.ContainsFunc(s.offers, isSamePool) {
			s.offers = append(s.offers, offer)
		}
	}
}

// countFills returns how much a place could fill from the listed pools.
func (s listedStock) countFills(p *PlaceTerms) int64 {
	var units int64
	for _, offer := range s.offers {
		isUsable := offer.Why == "" || offer.Why == p.Why // an excluded pool of a usable place has a reason of its own
		if offer.Location == p.Location && isUsable {
			units += max(offer.ATP, offer.Taken)
		}
	}
	return min(units, s.wanted) * s.scale
}
