package money

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// Corrections are amounts to add to what an order has booked at the prices of its lines.
type Corrections struct {
	Cancelled, Failed, Shipped state.Decimal // to these totals
	Spent                      state.Decimal // to what the buyer has spent
	Number                     int64         // tells the corrections of Spent apart

	Sales []event.StatisticItem // to the reports, beyond what parcels have counted
}

// TakeCorrections returns what has changed since it was last called. In an import, units count as shipped without
// having entered any total, so only its parcels are corrected.
func (s *Spread) TakeCorrections(isImport bool) Corrections {
	before, row := s.row, &s.row
	row.Cancelled = s.sumBooked(countCancelled) - s.cancelled
	row.Failed = s.sumBooked(countFailed) - s.failed
	row.Shipped, row.Counted = s.CorrectWorth(countShipped), 0
	row.Spent = -row.Cancelled - row.Failed
	if row.Spent != before.Spent {
		row.Notices++
	}
	s.storeRow()

	c := Corrections{Cancelled: row.Cancelled - before.Cancelled, Failed: row.Failed - before.Failed,
		Shipped: row.Shipped - before.Shipped, Spent: row.Spent - before.Spent, Number: row.Notices}
	if isImport {
		c.Shipped = before.Counted
	}
	if sales := s.takeSalesCorrections(c.Shipped - before.Counted); !isImport {
		c.Sales = sales
	}
	return c
}

// takeSalesCorrections divides an amount among the SKUs whose shares have changed since the reports have counted them.
// An order without a [orderrow.Proration] does not know those SKUs.
func (s *Spread) takeSalesCorrections(amount state.Decimal) (items []event.StatisticItem) {
	for i := 0; i < len(s.lines) && s.unit != 0; i++ {
		l := &s.lines[i]
		share := s.sold[i].DiscountOf(0, l.Shipped) + s.stranded.findShare(i)
		if added := share - l.ReadShares().Counted; added != 0 {
			items, amount = append(items, event.StatisticItem{SKU: l.SKU, Amount: -added, Discount: added}), amount+added
			s.editShares(i, func(shares *orderrow.Shares) { shares.Counted = share })
		}
	}
	if amount != 0 {
		items = append(items, event.StatisticItem{Amount: amount, Discount: -amount})
	}
	return items
}

// CorrectWorth returns what to add to the prices of the sold or shipped units of all lines, to get what was paid for them.
func (s *Spread) CorrectWorth(count func(*orderrow.Line) int64) state.Decimal {
	correction := s.sumBooked(count) - s.stranded.sum
	for i := range s.lines {
		correction -= s.sold[i].DiscountOf(0, count(&s.lines[i]))
	}
	return correction
}

// CountParcel returns what to add to the price of units that have just shipped, or with a sign of -1 been voided.
// A discount line then comes to nothing. The spread is of no other use afterwards.
func (s *Spread) CountParcel(line, units, sign int64) (correction state.Decimal) {
	at := s.positions[line]
	l := &s.lines[at]
	after := l.Shipped
	l.Shipped -= sign * units // the line may have more units in the parcel, from another place
	discount := s.sold[at].DiscountOf(min(l.Shipped, after), units)
	if isDiscount(l) {
		discount = event.Amount(l.UnitPrice, units, l.Decimals)
	} else if s.unit != 0 && discount != 0 {
		s.editShares(at, func(shares *orderrow.Shares) { shares.Counted += state.Decimal(sign) * discount })
	}
	correction = -state.Decimal(sign) * discount
	s.row.Counted += correction
	s.storeRow()
	return correction
}

// NoteCancellation remembers what a cancellation has said of the discounts, by naming them or by lower prices. That
// counts instead of the shares of its goods. The lines have just been cancelled and booked at these prices:
// all of them in the totals, and the bought ones with the buyer.
func NoteCancellation(c operators.Context, products Products, rows *orderrow.Rows, all, bought []event.Line) {
	s := Load(c.Level(), rows)
	if s == nil {
		return
	}
	var shares, stated state.Decimal
	for _, g := range all {
		share, below := s.compareCancelled(g)
		s.row.Cancelled -= below
		shares += share
		if g.UnitPrice < 0 {
			s.row.Kept -= below
			stated -= event.LineAmount(&g)
		} else {
			stated += below
		}
	}
	for _, g := range bought {
		_, below := s.compareCancelled(g)
		s.row.Spent += below
		if below > 0 {
			s.lowerBrandDiscount(c, products, g.SKU, below)
		}
	}
	if left, _ := s.ordered.SumShares(); stated > 0 {
		s.row.Waived += max(0, shares-stated)
	} else if left == 0 { // the last goods take what is left
		s.row.Waived = 0
	}
	s.storeRow()
}

// compareCancelled returns the share of units that have just been cancelled, and how much of it their stated price
// leaves out. For a discount line that is cancelled at less than it gave, the latter is negative.
func (s *Spread) compareCancelled(g event.Line) (share, below state.Decimal) {
	at := s.positions[g.Line]
	l := &s.lines[at]
	below = event.Amount(l.UnitPrice, g.Quantity, l.Decimals) - event.Amount(g.UnitPrice, g.Quantity, l.Decimals)
	if isDiscount(l) {
		return 0, min(0, below)
	}
	share = s.ordered[at].DiscountOf(l.Quantity-l.Cancelled, g.Quantity)
	return share, min(max(0, below), share)
}
