package profile

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Purchase is what a person bought of one brand on one day, net of cancellations and returns.
// Profiles keep it so that a full refund can undo the purchase day.
type Purchase struct {
	Day      int64         `v:"day"`
	Brand    string        `v:"brand"`
	Last     state.Time    `v:"last"`  // the newest on that day
	Units    int64         `v:"units"` // less those refunded
	Spent    state.Decimal `v:"spent"`
	Refunded state.Decimal `v:"undone"`

	// Discounted is the part of both Spent and Refunded that was never paid; see [PartialProfile.addDiscount].
	Discounted state.Decimal `v:"discounted" since:"feature.EarnedValue" rare:"true"`
	// The parts of Spent and Units that are of non-stock products; see fee.go.
	NonStockSpent state.Decimal `v:"non_stock_spent" since:"feature.EarnedValue" rare:"true"`
	NonStockUnits int64         `v:"non_stock_units" since:"feature.EarnedValue" rare:"true"`

	packed packedEntry
}

// purchaseOf converts a fact. A refund is booked on the day of its order.
func purchaseOf(f *event.Fact, item *event.FactItem, amount state.Decimal) Purchase {
	units := countUnits(f, item)
	if f.Ordered != 0 {
		return Purchase{Day: dayOf(f.Ordered), Brand: item.Brand, Units: -units, Refunded: amount}
	}
	return Purchase{Day: dayOf(f.Time), Brand: item.Brand, Last: f.Time, Units: units, Spent: amount}
}

// countUnits counts at least one, except for a return of weighed goods that leaves the customer as many whole units as before.
func countUnits(f *event.Fact, item *event.FactItem) int64 {
	if item.Quantity == 0 && item.SKU != "" && f.Kind == "return.received" && f.Source == event.SourceAllocation {
		return 0
	}
	return max(1, min(saturatingAbs(item.Quantity), maxUnits))
}

func (x *Purchase) compareKey(o *Purchase) int {
	return cmp.Or(cmp.Compare(x.Day, o.Day), strings.Compare(x.Brand, o.Brand))
}

func (x *Purchase) mergeFrom(o *Purchase) {
	x.Last, x.packed = max(x.Last, o.Last), ""
	x.Units += o.Units
	x.Spent, x.Refunded = saturatingAdd(x.Spent, o.Spent), saturatingAdd(x.Refunded, o.Refunded)
	x.Discounted = saturatingAdd(x.Discounted, o.Discounted)
	if o.hasNonStock() {
		x.NonStockSpent = saturatingAdd(x.NonStockSpent, o.NonStockSpent)
		x.NonStockUnits += o.NonStockUnits
	}
}

func (x *Purchase) ageAndSize() (state.Time, int) { return state.Time(x.Day) * state.Day, len(x.Brand) }

// applyRefunds returns a fold without the purchases that were refunded in full. It does not change p.
func (p *PartialProfile) applyRefunds(r *ValueRules) *PartialProfile {
	if p.Returned == 0 || r.level < feature.EarnedValue {
		return p.dropRefunded()
	}
	return p.matchTillRefunds(&r.scale).dropFeeDays(&r.scale).dropRefundedWeeks(&r.scale).dropRefunded()
}

// dropRefundedWeeks returns p without the days that are older than the kept purchases, in the weeks in which all their
// spending but a fee was refunded. Otherwise a refunded purchase would count again once newer ones have displaced it.
func (p *PartialProfile) dropRefundedWeeks(scale *spendScale) *PartialProfile {
	if len(p.Purchases) == 0 {
		return p
	}
	oldestKept, rest := p.Purchases[0].Day, p
	_, first, _ := countDays(p.Days)
	for i := 0; i < len(p.Weeks) && p.Weeks[i].Week*daysPerWeek < oldestKept && first < oldestKept; i++ {
		if p.Weeks[i].Refunded == 0 {
			continue
		}
		from := p.Weeks[i].Week * daysPerWeek
		listed := p.findPurchases(from, daysPerWeek)
		spent, refunded := p.Weeks[i].sumUnlisted(listed)
		left := findMissing(spent, refunded)
		if fee := p.Weeks[i].findUnlistedFee(listed, scale); refunded > fee { // or else the fee may be what was refunded
			left = findMissing(left, fee)
		}
		if refunded == 0 || !scale.isFee(left, spent) {
			continue
		}
		if rest == p {
			rest = new(*p)
			rest.Days = slices.Clone(p.Days)
		}
		for day := from; day < min(from+daysPerWeek, oldestKept); day++ {
			rest.Days = removeDay(rest.Days, day)
		}
	}
	if n, newFirst, _ := countDays(rest.Days); n > 0 && newFirst != first {
		// The new first day's spending is net already. FirstRefundDay stays set, or dropRefunded would do nothing.
		rest.FirstRefundDay, rest.FirstRefund = state.Time(first)*state.Day, 0
		rest.FirstSpent = p.spentOn(newFirst)
	}
	return rest
}

// findPurchases returns the kept purchases of so many days, as a part of p's list.
func (p *PartialProfile) findPurchases(from, days int64) []Purchase {
	first := sort.Search(len(p.Purchases), func(i int) bool { return p.Purchases[i].Day >= from })
	found, _ := cutPurchases(p.Purchases[first:], from+days)
	return found
}

// cutPurchases divides a list into the purchases before a day and the rest.
func cutPurchases(list []Purchase, day int64) (before, rest []Purchase) {
	n := 0
	for n < len(list) && list[n].Day < day {
		n++
	}
	return list[:n], list[n:]
}

// sumUnlisted returns a week's amounts after discounts, without those of its kept purchases.
func (w *Week) sumUnlisted(kept []Purchase) (spent, refunded state.Decimal) {
	spent, refunded, discounted := w.Spent, w.Refunded, w.Discounted
	for i := range kept {
		spent, refunded = findMissing(spent, kept[i].Spent), findMissing(refunded, kept[i].Refunded)
		discounted = findMissing(discounted, kept[i].Discounted)
	}
	discounted = min(discounted, spent, refunded)
	return spent - discounted, refunded - discounted
}

// dropRefunded returns p with fully refunded purchases reduced to interest. Those older than
// the kept purchases stay bought.
func (p *PartialProfile) dropRefunded() *PartialProfile {
	if p.FirstRefundDay == 0 {
		return p
	}
	one := *p
	one.Days, one.Brands = slices.Clone(p.Days), slices.Clone(p.Brands) // those of p may be a stored row's
	_, first, _ := countDays(p.Days)
	for rest := p.Purchases; len(rest) > 0; {
		day, units := rest[0].Day, int64(0)
		for len(rest) > 0 && rest[0].Day == day {
			units += rest[0].Units
			if rest[0].Units <= 0 {
				one.undoBrandPurchase(&rest[0])
			}
			rest = rest[1:]
		}
		if units <= 0 {
			one.Days = removeDay(one.Days, day)
		}
	}
	if n, now, _ := countDays(one.Days); n > 0 && now != first {
		one.FirstRefundDay, one.FirstSpent = 0, p.spentOn(now)
	}
	return &one
}

// spentOn returns a day's spending net of refunds.
func (p *PartialProfile) spentOn(day int64) (spent state.Decimal) {
	for i := range p.Purchases {
		if x := &p.Purchases[i]; x.Day == day {
			spent += x.Spent - x.Refunded
		}
	}
	return max(0, spent)
}

// undoBrandPurchase reduces a purchase of a brand to interest in it.
func (p *PartialProfile) undoBrandPurchase(undone *Purchase) {
	i := slices.IndexFunc(p.Brands, func(b Brand) bool { return b.Brand == undone.Brand })
	if i < 0 {
		return
	}
	b := &p.Brands[i]
	b.Looked, b.packed = max(b.Looked, undone.Last), ""
	var left Brand
	for _, t := range [...]state.Time{b.Bought, b.BoughtBefore} {
		if dayOf(t) != undone.Day {
			left.mergeFrom(&Brand{Bought: t})
		}
	}
	for j := range p.Purchases {
		if x := &p.Purchases[j]; x.Brand == b.Brand && x.Units > 0 {
			left.mergeFrom(&Brand{Bought: x.Last})
		}
	}
	b.Bought, b.BoughtBefore = left.Bought, left.BoughtBefore
}

// dayOf is the day of an event time, by UTC.
func dayOf(t state.Time) int64 { return int64(t / state.Day) }

// Days is a bitmap of the purchase days within 64 days. The forecast counts days, not
// purchases, and bitmaps of several identifiers merge exactly, which counts would not.
type Days struct {
	From int64  `v:"from"` // first day, divided by 64
	Set  uint64 `v:"set"`  // the lowest bit is the first day
}

// MaxDays is how many [Days] a profile keeps: more than eleven years.
//
// Limit (customers): Periods of 64 days for which a profile keeps purchase dates (over 11 years in total).
// Beyond (forgets profile_purchase_days): The oldest period's purchase days are no longer counted.
const MaxDays = 64

func daysWith(day int64) Days { return Days{From: day / 64, Set: 1 << (day % 64)} }

func (d *Days) compareKey(o *Days) int { return cmp.Compare(d.From, o.From) }

func (d *Days) mergeFrom(o *Days) { d.Set |= o.Set }

// countBetween counts the purchase days in [from, until).
func (d *Days) countBetween(from, until int64) int64 {
	from, until = max(0, from-d.From*64), min(64, until-d.From*64)
	if from >= until {
		return 0
	}
	return int64(bits.OnesCount64(d.Set >> from << (64 - until + from)))
}

// removeDay clears a day, in place.
func removeDay(list []Days, day int64) []Days {
	undone := daysWith(day)
	for i := range list {
		if list[i].From == undone.From {
			list[i].Set &^= undone.Set
		}
	}
	return slices.DeleteFunc(list, func(d Days) bool { return d.Set == 0 })
}

// CountPurchaseDays returns the number of days with a purchase, and the last of them.
func (p *PartialProfile) CountPurchaseDays() (n, last int64) {
	n, _, last = countDays(p.Days)
	return n, last
}

// countDays returns the number of purchase days, the first and the last.
func countDays(list []Days) (n, first, last int64) {
	for i, d := range list {
		n += int64(bits.OnesCount64(d.Set))
		if i == 0 {
			first = d.From*64 + int64(bits.TrailingZeros64(d.Set))
		}
		last = d.From*64 + 63 - int64(bits.LeadingZeros64(d.Set))
	}
	return n, first, last
}
