package profile

import (
	"sort"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// purchaseHistory is the input of the forecast, which is pure arithmetic: BG/NBD for future
// purchase days and Gamma-Gamma for the spending on each (Fader, Hardie and Lee, 2005).
type purchaseHistory struct {
	repeated int64         // x: purchase days after the first
	last     int64         // tₓ: days from the first to the last
	age      int64         // T: days from the first until now
	spent    state.Decimal // on the repeat days, net of refunds
}

func (p *PartialProfile) purchaseHistory(now state.Time) (h purchaseHistory, ok bool) {
	n, first, last := countDays(p.Days)
	if n == 0 {
		return h, false
	}
	returned := p.Returned
	if dayOf(p.FirstRefundDay) == first { // the first day is not a repeat
		returned -= p.FirstRefund
	}
	return purchaseHistory{repeated: n - 1, last: last - first, age: max(last, dayOf(now)) - first,
		spent: max(0, p.Spent-p.FirstSpent-returned)}, true
}

// probabilityAlive returns the probability that the customer is still active: 1 / (1 +
// a/(b+x−1) · ((α+T)/(α+tₓ))^(r+x)), or 1 after a single purchase.
func probabilityAlive(m *event.PurchaseModel, h purchaseHistory) state.Decimal {
	if h.repeated == 0 {
		return state.One
	}
	silence := logWeeks(m, h.age) - logWeeks(m, h.last)
	x := state.Decimal(h.repeated) * state.One
	odds := fixed.Log2(uint64(m.A)) - fixed.Log2(uint64(m.B+x-state.One)) + int64(m.R+x)*silence/int64(state.One)
	const one = 1 << 62
	small := decayFactor(uint64(saturatingAbs(odds)), 1<<fixed.LogBits) >> 1
	if odds > 0 {
		return fixed.MulDiv(state.One, state.Decimal(small), state.Decimal(one+small))
	}
	return fixed.MulDiv(state.One, one, state.Decimal(one+small))
}

// ChanceDays is how far the chance of a purchase looks ahead.
const ChanceDays = 30

// PurchaseChance returns the chance that a customer buys within [ChanceDays] of a time. The model
// says nothing before their first purchase, and the result is then 0.
func PurchaseChance(parts []*PartialProfile, now state.Time, r *ValueRules, m *event.PurchaseModel) (_ state.Decimal, hasBought bool) {
	p := foldPartials(parts, r).applyRefunds(r)
	if h, bought := p.purchaseHistory(max(now, p.Newest)); bought {
		return forecastChance(m, h), true
	}
	return 0, false
}

// forecastChance returns the probability of at least one purchase within t = [ChanceDays]:
// P(alive) · (1 − ((α+T)/(α+T+t))^(r+x)). In this model nobody leaves before their next purchase.
func forecastChance(m *event.PurchaseModel, h purchaseHistory) state.Decimal {
	stretch := logWeeks(m, h.age+ChanceDays) - logWeeks(m, h.age)
	exponent := mulDecimal(m.R+state.Decimal(h.repeated)*state.One, state.Decimal(stretch))
	none := mulShift(uint64(state.One), decayFactor(uint64(exponent), 1<<fixed.LogBits), 63)
	return mulDecimal(probabilityAlive(m, h), state.One-state.Decimal(none))
}

// logWeeks returns the [fixed.Log2] of α plus so many days, in millionths of a week.
func logWeeks(m *event.PurchaseModel, days int64) int64 {
	return fixed.Log2(uint64(m.Alpha) + uint64(days)*uint64(state.One)/daysPerWeek)
}

// forecastPurchases returns an active customer's expected purchase days within the horizon, by
// bilinear interpolation in the policy's table.
func forecastPurchases(m *event.PurchaseModel, h purchaseHistory) state.Decimal {
	row, down, height := findInterval(len(m.Expected), h.repeated, func(i int) int64 { return m.Expected[i].Repeated })
	upper := interpolateAge(m.Expected[row].Since, h.age)
	if down == 0 {
		return upper
	}
	lower := interpolateAge(m.Expected[row+1].Since, h.age)
	return upper + (lower-upper)*state.Decimal(down)/state.Decimal(height)
}

func interpolateAge(row []event.ExpectedSince, age int64) state.Decimal {
	column, right, width := findInterval(len(row), age, func(i int) int64 { return row[i].Weeks * daysPerWeek })
	if right == 0 {
		return row[column].Days
	}
	return row[column].Days + (row[column+1].Days-row[column].Days)*state.Decimal(right)/state.Decimal(width)
}

// findInterval locates n on a scale, clamped to its ends: the mark at or before it, the
// distance from that mark, and the interval's width.
func findInterval(marks int, n int64, mark func(int) int64) (i int, far, width int64) {
	next := sort.Search(marks, func(i int) bool { return mark(i) > n })
	switch next {
	case 0:
		return 0, 0, 1
	case marks:
		return marks - 1, 0, 1
	}
	return next - 1, n - mark(next-1), mark(next) - mark(next-1)
}

// forecastSpend returns the expected spending per purchase day: p·(γ + spent) / (p·x + q − 1).
func forecastSpend(m *event.SpendModel, h purchaseHistory) state.Decimal {
	x := state.Decimal(h.repeated)
	return fixed.MulDiv(m.P, saturatingAdd(m.Gamma, h.spent), m.P*x+m.Q-state.One)
}
