package holdout

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Ledger is what one identifier has bought during hold-outs. A profile can't tell that: it sums by day and week,
// in one currency.
type Ledger struct {
	Totals []Total    `v:"totals"`
	Recent []Purchase `v:"recent"` // in the order of their arrival

	Standings []Standing `v:"standings"` // at most one for each period
}

// Total is what was bought in one period of a hold-out and in one currency.
type Total struct {
	HoldOut   string        `v:"hold_out"`
	Version   int64         `v:"version"` // the version of the policy that began the period
	Currency  string        `v:"currency"`
	Purchases int64         `v:"purchases"` // orders and receipts that were not wholly cancelled or returned
	Revenue   state.Decimal `v:"revenue"`   // less discounts and refunds
}

// Purchase is an order or a receipt. It is kept because its lines, edits and refunds come as separate facts.
type Purchase struct {
	Hash  uint64 `v:"hash"`  // of its number and time
	Units int64  `v:"units"` // less those that were cancelled or returned
}

const (
	// Limit (customers): Purchases per identifier that a full refund can still remove from hold-out test results.
	// Beyond (forgets hold_out_purchases): The oldest purchase stays counted in the `lift` report. Its refund still
	// lowers revenue.
	maxRecent = 64
	// Limit (customers): Combinations of hold-out test period and currency in one identifier's purchases.
	// Beyond (forgets hold_out_totals): The `lift` report omits the oldest combination.
	maxTotals = 64
	// No limit: it is hundreds of the largest documents, and only keeps a sum of two from overflowing.
	maxRevenue state.Decimal = 1<<62 - 1
)

// IsCounted reports whether a fact is a purchase in one of the periods, or the refund of one.
func IsCounted(f *event.Fact, periods []event.HoldOutPeriod) bool {
	return findSign(f) != 0 && slices.ContainsFunc(periods, func(p event.HoldOutPeriod) bool { return p.Contains(findPurchaseTime(f)) })
}

// findSign returns 1 for a purchase, -1 for a refund, and 0 for any other fact.
func findSign(f *event.Fact) int64 {
	switch f.Kind {
	case "order.placed", "sale.completed":
		return 1
	case "order.cancelled", "return.received":
		return -1
	}
	return 0
}

// findPurchaseTime falls back on a refund's own time if it names no purchase.
func findPurchaseTime(f *event.Fact) state.Time { return cmp.Or(f.Ordered, f.Time) }

// AddFact adds a fact that [IsCounted], and drops the totals of periods that the policy no longer has.
// It replaces the ledger's lists, which a stored row may share.
func (l *Ledger) AddFact(r operators.Reader, f *event.Fact, periods []event.HoldOutPeriod) {
	l.Totals = slices.DeleteFunc(slices.Clone(l.Totals), func(t Total) bool {
		return !slices.ContainsFunc(periods, func(p event.HoldOutPeriod) bool { return t.isOf(&p) })
	})
	change := Total{Currency: f.Currency, Revenue: state.Decimal(findSign(f)) * f.Amount}
	change.Purchases = l.addUnits(f)
	for i := range periods {
		if p := &periods[i]; p.Contains(findPurchaseTime(f)) {
			change.HoldOut, change.Version = p.HoldOut, p.Version
			l.Totals = AddTotal(l.Totals, change)
		}
	}
	if excess := len(l.Recent) - maxRecent; excess > 0 {
		operators.CountForgotten(r, "hold_out_purchases", excess)
		l.Recent = l.Recent[excess:]
	}
	if excess := len(l.Totals) - maxTotals; excess > 0 {
		operators.CountForgotten(r, "hold_out_totals", excess)
		l.Totals = l.Totals[excess:]
	}
}

// addUnits books a fact's units on its purchase, and returns the change in the number of purchases.
func (l *Ledger) addUnits(f *event.Fact) int64 {
	sign := findSign(f)
	if sign < 0 && f.Ordered == 0 {
		return 0 // a till has taken goods back, and does not say of which purchase
	}
	hash := hashPurchase(f)
	at := slices.IndexFunc(l.Recent, func(p Purchase) bool { return p.Hash == hash })
	isAmendment := sign < 0 || f.Source == event.SourceAllocation
	if at < 0 && isAmendment && len(l.Recent) == maxRecent {
		return 0 // its purchase was counted, and has been dropped from the list
	}
	l.Recent = slices.Clone(l.Recent)
	if at < 0 {
		at = len(l.Recent)
		l.Recent = append(l.Recent, Purchase{Hash: hash})
	}
	p := &l.Recent[at]
	wasKept := p.Units > 0
	p.Units += sign * f.Quantity
	if isKept := p.Units > 0; isKept == wasKept {
		return 0
	}
	return sign
}

// hashPurchase includes the time, because tills use their numbers again.
func hashPurchase(f *event.Fact) uint64 {
	name := binary.BigEndian.AppendUint64(make([]byte, 0, 64), uint64(findPurchaseTime(f)))
	sum := sha256.Sum256(append(name, cmp.Or(f.Order, f.Receipt)...))
	return binary.BigEndian.Uint64(sum[:])
}

func (t *Total) isOf(p *event.HoldOutPeriod) bool {
	return t.Version == p.Version && t.HoldOut == p.HoldOut
}

// AddTotal adds to the list's total of the same period and currency, in place, or appends a new one.
func AddTotal(list []Total, more Total) []Total {
	for i := range list {
		t := &list[i]
		if t.Version == more.Version && t.HoldOut == more.HoldOut && t.Currency == more.Currency {
			t.Purchases += more.Purchases
			t.Revenue = max(-maxRevenue, min(t.Revenue+more.Revenue, maxRevenue))
			return list
		}
	}
	return append(list, more)
}
