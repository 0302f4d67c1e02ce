package profile

import (
	"math/bits"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// A purchase day and the forecast have a worth of their own, whatever was paid. Net spend bounds both, so goods that
// are free, or that come back, earn next to nothing. This holds even if a refund leaves the purchase day in place.

// The typical spend of a purchase day is the mean of the policy's spend model. Amounts are compared with it, so that
// the rules hold in any currency.
const (
	// smallBasketDivisor gives the part of the typical spend from which a purchase counts in full.
	smallBasketDivisor = 10
	// tokenPaymentDivisor gives the part of a small basket below which a purchase day does not count for the forecast.
	// A smaller day would earn less than it takes off the average spend.
	tokenPaymentDivisor = 2
	// A fee is at most a tenth of the refunded amount, and at most half of the typical spend.
	feeDivisor, largestFeeDivisor = 10, 2
	// keptShareDivisor gives the part of a day's refunds that its net spend must reach for the day to count in full.
	keptShareDivisor = 3
)

// spendScale holds the amounts that tell a purchase from a token payment.
type spendScale struct{ typical, smallBasket, tokenPayment, largestFee state.Decimal }

func computeSpendScale(m *event.SpendModel) spendScale {
	typical := forecastSpend(m, purchaseHistory{})
	smallBasket := typical / smallBasketDivisor
	return spendScale{typical: typical, smallBasket: smallBasket, tokenPayment: smallBasket / tokenPaymentDivisor,
		largestFee: typical / largestFeeDivisor}
}

// isFee reports whether what a customer has paid in the end is small enough to be the fee for a refund.
func (s *spendScale) isFee(paid, refunded state.Decimal) bool {
	return paid <= min(refunded/feeDivisor, s.largestFee)
}

// limitWorth returns the part of a worth that a net spend earns. Below a small basket it falls with the square of the
// spend, so that dividing an amount among more days earns less.
func (s *spendScale) limitWorth(worth, net state.Decimal) state.Decimal {
	if net >= s.smallBasket {
		return worth
	}
	return fixed.MulDiv(fixed.MulDiv(worth, net, s.smallBasket), net, s.smallBasket)
}

// limitExpectedSpend keeps the model's prior from giving a typical spend to a customer who has paid next to nothing.
func (s *spendScale) limitExpectedSpend(spend state.Decimal, p *PartialProfile, now state.Time) state.Decimal {
	net := p.Spent - p.Returned
	if net >= s.smallBasket {
		return spend
	}
	// The totals include refunds of purchases that the profile never had. The weeks do not. A week stops counting
	// by its age, or else the new fact that drops it would lower the index.
	var recent state.Decimal
	expired := dayOf(now)/daysPerWeek - WeeksKept
	for i := len(p.Weeks) - 1; i >= 0 && p.Weeks[i].Week > expired; i-- {
		recent = saturatingAdd(recent, findMissing(p.Weeks[i].Spent, p.Weeks[i].Refunded))
	}
	return s.limitWorth(spend, max(net, recent))
}

// computeKeptShare returns the part of its worth that a purchase day keeps after its refunds. Shipping or a fee earns
// little, whereas a typical basket counts in full, whatever came back beside it.
func (s *spendScale) computeKeptShare(net, refunded state.Decimal) state.Decimal {
	full := min(refunded/keptShareDivisor, s.typical)
	if full <= 0 || net >= full {
		return state.One
	}
	return fixed.MulDiv(state.One, max(0, net), full)
}

// paidDays sums up the purchase days that count for the forecast, which are those with more than a token payment.
// Otherwise a free gift every day would look like a frequent buyer.
type paidDays struct {
	count, first, last int64
	firstNet           state.Decimal
	keptShares         state.Decimal // their sum
}

func (d *paidDays) addDay(day int64, net, keptShare state.Decimal) {
	if d.count == 0 {
		d.first, d.firstNet = day, net
	}
	d.count++
	d.last, d.keptShares = day, d.keptShares+keptShare
}

// narrowHistory returns the history of all purchase days without the unpaid ones. There must be a paid day.
func (d *paidDays) narrowHistory(p *PartialProfile, h purchaseHistory) purchaseHistory {
	if d.count == h.repeated+1 {
		return h
	}
	_, first, _ := countDays(p.Days)
	if d.first != first { // the first day is not a repeat
		h.spent = max(0, h.spent-d.firstNet)
	}
	return purchaseHistory{repeated: d.count - 1, last: d.last - d.first, age: h.age - (d.first - first), spent: h.spent}
}

// sumPaidDays returns the decayed worth of a reconciled fold's purchase days, each limited by its net spend. It also
// returns the paid days, which do not depend on today.
func (r *ValueRules) sumPaidDays(p *PartialProfile, today int64) (all state.Decimal, paid paidDays) {
	later, unlisted := p.Purchases, unlistedSpend{week: -1}
	for _, d := range p.Days {
		for set := d.Set; set != 0; set &= set - 1 {
			day := d.From*64 + int64(bits.TrailingZeros64(set))
			var net, refunded, discounted state.Decimal
			for ; len(later) > 0 && later[0].Day <= day; later = later[1:] {
				if later[0].Day == day {
					net += later[0].Spent - later[0].Refunded
					refunded = saturatingAdd(refunded, later[0].Refunded)
					discounted = saturatingAdd(discounted, later[0].Discounted)
				}
			}
			net, refunded = max(0, net), findMissing(refunded, discounted)
			isForgotten := len(p.Weeks) == 0 || day/daysPerWeek < p.Weeks[0].Week
			if net < r.scale.smallBasket && !isForgotten {
				unlisted.selectWeek(p, day/daysPerWeek)
				net, refunded = saturatingAdd(net, unlisted.net), saturatingAdd(refunded, unlisted.refunded)
			}
			worth, share := r.scale.limitWorth(r.Worth.Bought, net), state.One
			if refunded > 0 {
				share = r.scale.computeKeptShare(net, refunded)
				worth = mulDecimal(worth, share)
			}
			all = saturatingAdd(all, r.applyDecay(worth, today-day))
			if net >= r.scale.tokenPayment || isForgotten && !p.listsPurchaseOn(day) {
				paid.addDay(day, net, share)
			}
		}
	}
	return all, paid
}

// listsPurchaseOn reports whether a day's spend is still listed. An entry without a time has only refunds.
func (p *PartialProfile) listsPurchaseOn(day int64) bool {
	return slices.ContainsFunc(p.findPurchases(day, 1), func(x Purchase) bool { return x.Last != 0 })
}

// unlistedSpend divides the net spend that [PartialProfile.Purchases] no longer lists among the purchase days of its
// week that have no listed spend. It caches the last week's result.
type unlistedSpend struct {
	week          int64
	net, refunded state.Decimal // for each of those days
}

// selectWeek sets the amounts to those of a week that has a purchase day.
func (u *unlistedSpend) selectWeek(p *PartialProfile, week int64) {
	if week == u.week {
		return
	}
	*u = unlistedSpend{week: week}
	i, isKept := findEntry(p.Weeks, &Week{Week: week})
	if !isKept {
		return
	}
	from, days := week*daysPerWeek, int64(0)
	for j := range p.Days {
		days += p.Days[j].countBetween(from, from+daysPerWeek)
	}
	listed, counted := p.findPurchases(from, daysPerWeek), int64(-1)
	for j := range listed {
		if x := &listed[j]; x.Spent > x.Refunded && x.Day != counted {
			days, counted = days-1, x.Day
		}
	}
	spent, refunded := p.Weeks[i].sumUnlisted(listed)
	divisor := state.Decimal(max(1, days))
	u.net, u.refunded = findMissing(spent, refunded)/divisor, refunded/divisor
}
