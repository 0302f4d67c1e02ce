package badday

import (
	"fmt"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file follows docs/reference/features/money.md. The amounts are small enough for plain integers.

// ledger has sums by the name of their account.
type ledger map[string]sum

type sum struct {
	units  int64
	amount state.Decimal
}

func (b ledger) add(account string, units int64, amount state.Decimal) {
	b[account] = sum{b[account].units + units, b[account].amount + amount}
}

const (
	accountTotal    = "total "
	accountCredit   = "credit of "
	accountSpending = "spending of "
	allSales        = "sales"
)

func nameReportRow(subject, brand, location, origin string) string {
	return fmt.Sprintf("report of %s of %q at %q from %q", subject, brand, location, origin)
}

func sumPrice(l event.Line) state.Decimal { return state.Decimal(l.Quantity) * l.UnitPrice }

// roundDown rounds to a cent. All prices here are whole cents.
func roundDown(amount state.Decimal) state.Decimal { return amount - amount%(state.One/100) }

// spreadDiscounts sets what is paid for each line. No discount here exceeds its goods, and no two lines sell the same.
func spreadDiscounts(lines []*line) {
	var general, all state.Decimal
	for _, l := range lines {
		switch {
		case l.SKU == skuDiscount:
			general -= sumPrice(l.Line)
		default: // goods come before their own discount
			first := slices.IndexFunc(lines, func(other *line) bool { return other.SKU == l.SKU })
			lines[first].paid += sumPrice(l.Line)
			all += sumPrice(l.Line)
		}
	}
	var running, taken state.Decimal
	for _, l := range lines {
		running += l.paid
		share := roundDown(general*running/all) - taken
		l.paid -= share
		taken += share
	}
}

// sumPaid returns what is paid for some units, which follow so many others.
func (l *line) sumPaid(after, units int64) state.Decimal {
	ofFirst := func(n int64) state.Decimal { return roundDown(l.paid * state.Decimal(n) / state.Decimal(l.Quantity)) }
	return ofFirst(after+units) - ofFirst(after)
}

// countUnits returns what some of a line's quantity counts as. A discount has no units.
func (l *line) countUnits(quantity int64) int64 {
	if l.isDiscount() {
		return 0
	}
	return quantity
}

func (b ledger) addCredit(p *purchase, amount state.Decimal) {
	if p.sale != "" {
		b.add(accountCredit+p.sale, 0, amount)
		b.add(accountCredit+allSales, 0, amount)
	}
}

func (b ledger) addSpending(p *purchase, amount state.Decimal) {
	if p.buyer != "" {
		b.add(accountSpending+p.buyer, 0, amount)
	}
}

// bookSale notes the open units of a line as handed over.
func (b ledger) bookSale(p *purchase, l *line, fulfiller string) {
	units, amount := l.countUnits(l.countOpen()), l.sumPaid(l.shipped, l.countOpen())
	l.shipped += l.countOpen()
	if p.isOrder {
		b.add(accountTotal+"shipped", units, amount)
	} else {
		b.add(accountTotal+"sold", units, amount)
	}
	b.add(nameReportRow("sales", l.SKU, fulfiller, p.origin), units, amount)
	b.addCredit(p, amount)
	b.addSpending(p, amount)
}

func (b ledger) bookReturn(p *purchase, back event.Line, refund state.Decimal, store string) {
	b.add(accountTotal+"returned", back.Quantity, refund)
	b.add(nameReportRow("returns", back.SKU, store, ""), back.Quantity, refund)
	b.addCredit(p, -refund)
	b.addSpending(p, -refund)
}

// hasGoods reports whether any goods have neither failed nor expired nor been cancelled.
func (o *order) hasGoods() bool {
	return slices.ContainsFunc(o.lines, func(l *line) bool { return l.isGoods() && (l.shipped > 0 || l.isOwed()) })
}

func (l *line) isOwed() bool {
	return l.countOpen() > 0 && l.lack != riskFailed && l.lack != riskExpired
}

// closeOrder books the units of an order that have not left by the end of the day.
func (b ledger) closeOrder(o *order) {
	for _, l := range o.lines {
		b.add(accountTotal+"ordered", l.countUnits(l.Quantity), l.paid)
		b.add(accountTotal+"cancelled", l.countUnits(l.cancelled), l.sumPaid(l.Quantity-l.cancelled, l.cancelled))

		open, formerlyFailed := l.sumPaid(l.shipped, l.countOpen()), l.failed
		if l.lack == riskFailed {
			formerlyFailed -= l.countOpen()
			b.add(accountTotal+"failed", l.countUnits(l.countOpen()), open)
		} else {
			b.addSpending(&o.purchase, open)
		}
		// Units that were cancelled or shipped after they had failed stay in that total, at their line's own price.
		b.add(accountTotal+"failed", l.countUnits(formerlyFailed), state.Decimal(formerlyFailed)*l.UnitPrice)
		if l.isOwed() && o.hasGoods() {
			b.addCredit(&o.purchase, open)
		}
	}
}
