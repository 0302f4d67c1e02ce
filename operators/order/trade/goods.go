package trade

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
)

// Outcomes in totals.
const (
	OutcomeOrdered     = "ordered"
	OutcomeAllocated   = "allocated"
	OutcomeBackordered = "backordered"
	OutcomeFailed      = "failed"
	OutcomeShipped     = "shipped"
	OutcomeCancelled   = "cancelled"
	OutcomeReturned    = "returned"
	OutcomeReleased    = "released"
	OutcomeSold        = "sold"
)

// GoodsLine is a line of a receipt or a return as stock and totals see it, whichever way the goods go.
type GoodsLine struct {
	Line         int64         `v:"line"`
	SKU          string        `v:"sku"`
	Quantity     int64         `v:"quantity"` // 0 for a discount
	Decimals     int64         `v:"decimals"`
	Amount       state.Decimal `v:"amount"` // below 0 for a discount
	WithoutStock bool          `v:"without_stock"`
	Bundle       string        `v:"bundle"` // the SKU of the bundle that it is a part of
}

// NewGoodsLine drops the sign of a line's quantity.
func NewGoodsLine(l event.ResolvedLine) GoodsLine {
	l.Quantity = max(l.Quantity, -l.Quantity)
	g := GoodsLine{Line: l.Line.Line, SKU: l.SKU, Quantity: l.Quantity, Decimals: l.Decimals, Amount: event.LineAmount(&l.Line), WithoutStock: l.WithoutStock}
	if l.UnitPrice < 0 {
		g.Quantity = 0
	}
	if l.Bundle != nil {
		g.Bundle = l.Bundle.SKU
	}
	return g
}

// IsEmpty reports whether the line is a discount of which nothing was left to take back.
func (l GoodsLine) IsEmpty() bool { return l.Quantity == 0 && l.Amount == 0 }

// ListResolved returns what [event.ResolveLines] has returned for some lines, or else those.
func ListResolved(resolved []event.ResolvedLine, lines []event.Line) []event.ResolvedLine {
	if resolved == nil {
		resolved = make([]event.ResolvedLine, len(lines))
		for i := range lines {
			resolved[i].Line = lines[i]
		}
	}
	return resolved
}

// EmitGoodsTotal adds lines to the totals. Discounts alone are no document.
func EmitGoodsTotal(c operators.Context, out operators.Out[event.TotalsAdded], currency, outcome string, lines []GoodsLine) {
	if len(lines) == 0 || currency == "" {
		return
	}
	sum := &event.TotalsAdded{Currency: currency, Outcome: outcome}
	for i := range lines {
		if !lines[i].IsShare() {
			sum.Lines++
		}
		sum.Units += event.WholeUnits(lines[i].Quantity, lines[i].Decimals)
		sum.Amount += lines[i].Amount
	}
	sum.Documents = min(1, sum.Units)
	out.Emit(c, currency, sum)
}

// EmitMovements moves the goods of one line, or of the parts of a bundle, whose tags are codes.
func EmitMovements(c operators.Context, out operators.Out[event.GoodsMoved], products operators.Broadcast[event.Product], movement event.GoodsMoved, parts []GoodsLine, codes []string) {
	if slices.ContainsFunc(parts, isWithoutStock) {
		parts = slices.DeleteFunc(slices.Clone(parts), isWithoutStock)
	}
	tags := shareEPCs(c, products, parts, codes)
	for i, l := range parts {
		m := movement
		m.SKU, m.Line, m.Quantity, m.EPCs = l.SKU, l.Line, l.Quantity, tags.At(i)
		out.Emit(c, l.SKU, &m)
	}
}

func isWithoutStock(l GoodsLine) bool { return l.WithoutStock }

// shareEPCs gives each tag to a part with its GTIN, or else to any part that lacks one. A gate takes
// the units that get no tag for goods whose tags it has yet to see.
func shareEPCs(c operators.Context, products operators.Broadcast[event.Product], parts []GoodsLine, codes []string) event.LineEPCs {
	if len(parts) == 0 || len(codes) == 0 {
		return nil
	}
	if len(parts) == 1 {
		return event.LineEPCs{codes}
	}
	shared, byGTIN := make(event.LineEPCs, len(parts)), map[string][]int{}
	for i := range parts {
		if p := products.Get(c, parts[i].SKU); p != nil && p.GTIN != "" {
			gtin := strings.TrimLeft(p.GTIN, "0")
			byGTIN[gtin] = append(byGTIN[gtin], i)
		}
	}
	lacksTag := func(i int) bool { return int64(len(shared[i])) < parts[i].Quantity }
	var unknown []string
	for _, code := range codes {
		if same := byGTIN[strings.TrimLeft(epc.Identify(code).GTIN, "0")]; same != nil {
			i := same[max(0, slices.IndexFunc(same, lacksTag))]
			shared[i] = append(shared[i], code)
		} else {
			unknown = append(unknown, code)
		}
	}
	i := 0
	for _, code := range unknown {
		for i < len(parts)-1 && !lacksTag(i) {
			i++
		}
		shared[i] = append(shared[i], code)
	}
	return shared
}

// ListPositiveGoods leaves out the lines that come back on a receipt.
func ListPositiveGoods(lines []event.Line) (goods []GoodsLine) {
	for _, l := range lines {
		if l.Quantity > 0 {
			goods = append(goods, NewGoodsLine(event.ResolvedLine{Line: l}))
		}
	}
	return goods
}

// ListLoneGoods returns the lines of a return without a known sale, with parts in place of bundles.
func ListLoneGoods(
	c operators.Context, products operators.Broadcast[event.Product], lines []event.Line, currency string,
) ([]GoodsLine, error) {
	resolved, err := event.ResolveLines(c, products, lines, currency)
	if err != nil {
		return nil, err
	}
	goods := make([]GoodsLine, 0, len(lines))
	for _, l := range ListResolved(resolved, lines) {
		goods = append(goods, NewGoodsLine(l))
	}
	NewBasket(resolved, FindUnit(c.Level(), currency)).DeductShares(goods)
	return goods, nil
}

// ListItems returns lines as reports count them.
func ListItems(goods []GoodsLine) []event.StatisticItem {
	items := make([]event.StatisticItem, len(goods))
	for i, l := range goods {
		items[i] = event.StatisticItem{SKU: l.SKU, Count: event.WholeUnits(l.Quantity, l.Decimals), Amount: l.Amount}
	}
	return items
}

// maxReturnDays caps a period meant as "for ever", which would overflow a time.
const maxReturnDays = 1_000_000

// ReturnDays returns for how many days an SKU may come back.
func ReturnDays(c operators.Context, products operators.Broadcast[event.Product], policies operators.Broadcast[event.Policy], sku string) int64 {
	if p := products.Get(c, sku); p != nil && p.ReturnDays > 0 {
		return min(p.ReturnDays, maxReturnDays)
	}
	return policy.Allocation(c, policies).Allocation.ReturnDays
}

// IsLate reports whether an SKU that left at one time comes back at another after its return period.
func IsLate(c operators.Context, products operators.Broadcast[event.Product], policies operators.Broadcast[event.Policy], sku string, left, back state.Time) bool {
	return back > left+state.Time(ReturnDays(c, products, policies, sku))*state.Day
}

// LineEPCs returns the EPCs of a line. Below feature.Gates the log drops them, but the leader may still
// hold them in memory.
func LineEPCs(c operators.Context, epcs event.LineEPCs, index int) []string {
	if c.Level() < feature.Gates {
		return nil
	}
	return epcs.At(index)
}

// IsRecentDemand reports whether the forecast has a use for a sale. One from before its window shows that the
// SKU was on offer throughout.
func IsRecentDemand(c operators.Context, policies operators.Broadcast[event.Policy], at state.Time) bool {
	return at > c.LogTime()-3*policy.Stock(c, policies).Stock.Proposals.PaceWindow
}

// SumBySKU returns the units of each SKU.
func SumBySKU(lines []event.Line) map[string]int64 {
	units := map[string]int64{}
	for _, l := range lines {
		units[l.SKU] += l.Quantity
	}
	return units
}
