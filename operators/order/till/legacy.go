package till

import (
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// listLimits derives the limits of each feature level from the current ones.
func listLimits(current limits) (byLevel [math.MaxUint8 + 1]limits) {
	for level := range byLevel {
		l := current
		if level < feature.LargeShipments {
			l.effects, l.contentRows = 0, 0
		}
		if level < feature.LateReturns {
			l.lateDays, l.keptForCredit = 0, 0
		}
		if level < feature.OneRowReceipts {
			l.inlineLines = -1 // content always has its own rows
		}
		byLevel[level] = l
	}
	return byLevel
}

// checkLegacyPeriod refuses a late return at the levels that do not book it.
func (o *Sales) checkLegacyPeriod(c operators.Context, lines []event.Line, sold state.Time) error {
	if c.Level() >= feature.LateReturns {
		return nil
	}
	for _, l := range lines {
		if days := trade.ReturnDays(c, o.Products, o.Policies, l.SKU); l.UnitPrice >= 0 && c.EventTime() > sold+state.Time(days)*state.Day {
			return operators.Rejectf(trade.CodeReturnLate, "line %d: more than %d days after the sale", l.Line, days)
		}
	}
	return nil
}

// takeLegacyRefund prices each return as if no other had named a discount.
func (s *storedSale) takeLegacyRefund(sent []event.Line, isPriced bool) (lines []trade.RefundLine, credit state.Decimal, err error) {
	spreads := !isPriced || !slices.ContainsFunc(sent, trade.IsDiscount)
	for _, l := range sent {
		if l.UnitPrice < 0 && !isPriced {
			continue
		}
		first := len(lines)
		lines, err = s.takeLine(lines, &l, s.bySKU[l.SKU])
		if err != nil {
			return nil, 0, err
		}
		for i := first; spreads && i < len(lines); i++ {
			back := &lines[i]
			item := &s.basket[back.Item]
			back.Amount = event.ShareOf(max(0, item.Paid), item.Returned, back.Quantity, item.Quantity)
			item.Returned += back.Quantity
		}
		if isPriced && l.UnitPrice > 0 {
			setAmount(lines[first:], event.LineAmount(&l))
		}
	}
	for i := range lines {
		credit += lines[i].Amount
	}
	return lines, credit, nil
}

// roundLegacySale sums a receipt again, and rounds returned goods as negative amounts.
func roundLegacySale(level uint8, s *event.SaleStated, lines []event.Line) {
	if level >= feature.TillRefunds {
		return
	}
	s.Sold = 0
	for i := range lines {
		s.Sold += event.LineAmount(&lines[i])
	}
}
