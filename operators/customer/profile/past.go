package profile

import (
	"cmp"
	"math/bits"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Past tells what a customer was worth at earlier times, by adding up their facts again in the order of those times.
//
// Not all facts are kept. But the customer's fold has counted all of them, so what it has beyond the kept ones is
// known by its week. That joins at the end of the week, without a brand or a channel.
//
// The zero value is ready, and reuses its memory from customer to customer.
type Past struct {
	// LastPurchaseGap is the latest time that a purchase or a refund which is gone can have had, or 0 if none is gone.
	// A refund is taken to come within [event.BuyerRetention] of its purchase.
	LastPurchaseGap state.Time

	rules   *ValueRules
	facts   []datedFact // that have yet to be added, oldest first
	gaps    []gap       // likewise
	sum     PartialProfile
	current *PartialProfile // sum, reconciled; nil if that has changed
}

// gap is what facts that are gone have added to a fold, and from when on it counts.
type gap struct {
	at    state.Time
	added PartialProfile
}

// datedFact is a fact, and from when on it counts.
type datedFact struct {
	at   state.Time
	fact *event.Fact
}

// sortFacts takes facts in the order of their arrival. A refund follows its purchase, whatever the clock of its sender says.
// And the changes of an order follow each other, although some bear the time of the order.
func sortFacts(facts []event.Fact) []datedFact {
	dated, changed := make([]datedFact, len(facts)), map[string]state.Time{}
	for i := range facts {
		f := &facts[i]
		dated[i] = datedFact{max(f.Time, f.Ordered), f}
		if f.Order != "" && IsPurchaseOrRefund(f) {
			dated[i].at = max(dated[i].at, changed[f.Order])
			changed[f.Order] = dated[i].at
		}
	}
	slices.SortStableFunc(dated, func(a, b datedFact) int { return cmp.Compare(a.at, b.at) })
	return dated
}

// Begin goes back to before a customer's first fact. whole is their fold, not reconciled. The facts are those that are
// kept of it, in the order of their arrival, with their amounts in the home currency.
func (p *Past) Begin(whole *PartialProfile, facts []event.Fact, r *ValueRules) {
	*p = Past{rules: r, facts: sortFacts(facts), gaps: p.gaps[:0], sum: p.sum}
	p.sum.clear()
	for i := range facts {
		p.addFact(&facts[i])
	}
	p.findDayGaps(whole)
	p.findWeekGaps(whole)
	if len(p.gaps) > 0 {
		p.recallPurchases(whole)
		p.recallTouches(whole)
		slices.SortStableFunc(p.gaps, func(a, b gap) int { return cmp.Compare(a.at, b.at) })
	}
	p.sum.clear()
}

func (p *Past) addFact(f *event.Fact) {
	p.rules.delta.setToFact(f, p.rules.level)
	p.addPartial(&p.rules.delta)
}

func (p *Past) addPartial(more *PartialProfile) {
	p.sum.addWithoutGoods(more, p.rules.level, new(Forgotten))
	p.current = nil
}

// noteGap adds a gap that counts from the end of a day on, unless the customer's newest fact is earlier.
func (p *Past) noteGap(whole *PartialProfile, day int64, added PartialProfile) {
	at := min(state.Time(day+1)*state.Day-1, whole.Newest)
	p.gaps = append(p.gaps, gap{at, added})
	switch {
	case added.Returned != 0: // a refund is booked on the day of its purchase, and can't be told from a voucher
		p.LastPurchaseGap = max(p.LastPurchaseGap, min(at+event.BuyerRetention, whole.Newest))
	case added.Days != nil || added.Spent != 0:
		p.LastPurchaseGap = max(p.LastPurchaseGap, at)
	}
}

// findDayGaps notes the purchase days that whole has, and the sum of the kept facts lacks.
func (p *Past) findDayGaps(whole *PartialProfile) {
	_, first, _ := countDays(whole.Days)
	if _, keptFirst, _ := countDays(p.sum.Days); len(p.sum.Days) > 0 && keptFirst == first {
		if missing := findMissing(whole.FirstSpent, p.sum.FirstSpent); missing != 0 { // only a part of the first day is kept
			p.noteGap(whole, first, PartialProfile{Days: []Days{daysWith(first)}, FirstSpent: missing})
		}
	}
	for _, d := range whole.Days {
		if i, known := findEntry(p.sum.Days, &d); known {
			d.Set &^= p.sum.Days[i].Set
		}
		for ; d.Set != 0; d.Set &= d.Set - 1 {
			day := d.From*64 + int64(bits.TrailingZeros64(d.Set))
			added := PartialProfile{Days: []Days{daysWith(day)}}
			if day == first {
				added.FirstSpent = whole.FirstSpent
			}
			if len(whole.Purchases) == 0 || day < whole.Purchases[0].Day { // it can't be undone any more, also not by a kept refund
				added.Purchases = []Purchase{{Day: day, Units: maxUnits}}
			}
			p.noteGap(whole, day, added)
		}
	}
}

// recallPurchases adds the brands of recent purchase days, and what tells whether they were undone, as far as the kept facts lack that.
func (p *Past) recallPurchases(whole *PartialProfile) {
	for _, x := range whole.Purchases {
		if i, known := findEntry(p.sum.Purchases, &x); known {
			kept := &p.sum.Purchases[i]
			x.Units, x.Spent, x.Refunded = x.Units-kept.Units, findMissing(x.Spent, kept.Spent), findMissing(x.Refunded, kept.Refunded)
			x.Discounted = findMissing(x.Discounted, kept.Discounted)
			x.NonStockSpent = findMissing(x.NonStockSpent, kept.NonStockSpent)
			x.NonStockUnits -= kept.NonStockUnits
		}
		x.packed = ""
		if x.Units != 0 || x.Spent|x.Refunded != 0 {
			p.gaps = append(p.gaps, gap{state.Time(x.Day) * state.Day, PartialProfile{Purchases: []Purchase{x}}})
		}
		if x.Last != 0 && x.Spent != 0 {
			p.recallBrand(x.Brand, x.Last)
		}
	}
	first := PartialProfile{FirstRefundDay: whole.FirstRefundDay, FirstRefund: whole.FirstRefund}
	if p.sum.FirstRefundDay == whole.FirstRefundDay {
		first.FirstRefund = findMissing(whole.FirstRefund, p.sum.FirstRefund)
	}
	if first.FirstRefund != 0 {
		p.gaps = append(p.gaps, gap{first.FirstRefundDay, first})
	}
}

// findWeekGaps is findDayGaps for the counts and amounts of weeks, and for the amounts from before those.
func (p *Past) findWeekGaps(whole *PartialProfile) {
	spent, returned := findMissing(whole.Spent, p.sum.Spent), findMissing(whole.Returned, p.sum.Returned)
	for _, w := range whole.Weeks {
		if i, known := findEntry(p.sum.Weeks, &w); known {
			w = w.subtract(&p.sum.Weeks[i])
		}
		if w != (Week{Week: w.Week}) {
			added := PartialProfile{Weeks: []Week{w}, Spent: w.Spent, Returned: saturatingAdd(w.Refunded, w.Exchanged)}
			spent, returned = findMissing(spent, added.Spent), findMissing(returned, added.Returned)
			p.noteGap(whole, (w.Week+1)*daysPerWeek-1, added)
		}
	}
	if spent|returned != 0 {
		p.noteGap(whole, dayOf(whole.First.Time), PartialProfile{Spent: spent, Returned: returned})
	}
	if spent == 0 && returned != 0 { // a return that names no purchase is in no week
		p.LastPurchaseGap = whole.Newest
	}
}

// subtract returns what a week has beyond another.
func (w *Week) subtract(o *Week) Week {
	return Week{
		Week: w.Week, Seen: max(0, w.Seen-o.Seen), Looked: max(0, w.Looked-o.Looked), Wanted: max(0, w.Wanted-o.Wanted),
		Visited: max(0, w.Visited-o.Visited), Tried: max(0, w.Tried-o.Tried), Recommended: max(0, w.Recommended-o.Recommended),
		Spent: findMissing(w.Spent, o.Spent), Refunded: findMissing(w.Refunded, o.Refunded), Exchanged: findMissing(w.Exchanged, o.Exchanged),
		ExchangedUnits: max(0, w.ExchangedUnits-o.ExchangedUnits), ExchangeDays: w.ExchangeDays &^ o.ExchangeDays,
		Discounted: findMissing(w.Discounted, o.Discounted), NonStockSpent: findMissing(w.NonStockSpent, o.NonStockSpent),
	}
}

// roundingError is less than any price, and more than conversions add to a sum by rounding.
const roundingError = state.One / 1000

// findMissing returns what a part lacks of a whole amount. It ignores the rounding of amounts that were converted in one sum.
func findMissing(whole, part state.Decimal) state.Decimal {
	if whole-part < roundingError {
		return 0
	}
	return whole - part
}

// recallTouches adds the few times at which a fold knows a brand or a channel to have been used.
func (p *Past) recallTouches(whole *PartialProfile) {
	for _, b := range whole.Brands {
		first := whole.Newest
		for _, t := range [...]state.Time{b.Seen, b.Looked, b.Bought, b.BoughtBefore, b.Recommended} {
			first = min(first, cmp.Or(t, first))
		}
		p.recallBrand(b.Brand, first)
	}
	for _, use := range whole.Channels {
		p.gaps = append(p.gaps, gap{use.Last, PartialProfile{Channels: []ChannelUse{use}}})
	}
}

func (p *Past) recallBrand(brand string, at state.Time) {
	p.gaps = append(p.gaps, gap{at, PartialProfile{Brands: []Brand{{Brand: brand, Seen: at}}}})
}

// FindNextChange returns the time of the next fact or gap. At first that is when the customer came.
func (p *Past) FindNextChange() (at state.Time, exists bool) {
	switch {
	case len(p.facts) > 0 && (len(p.gaps) == 0 || p.facts[0].at <= p.gaps[0].at):
		return p.facts[0].at, true
	case len(p.gaps) > 0:
		return p.gaps[0].at, true
	}
	return 0, false
}

// AdvanceTo returns the customer's reconciled fold as of a time, which must be no earlier than the last. The result is
// valid until the next call, and must not be changed.
func (p *Past) AdvanceTo(t state.Time) *PartialProfile {
	for at, exists := p.FindNextChange(); exists && at <= t; at, exists = p.FindNextChange() {
		if len(p.facts) > 0 && p.facts[0].at == at {
			p.addFact(p.facts[0].fact)
			p.facts = p.facts[1:]
		} else {
			p.addPartial(&p.gaps[0].added)
			p.gaps = p.gaps[1:]
		}
	}
	if p.current == nil {
		p.current = p.sum.Reconcile(p.rules)
	}
	return p.current
}

// HasEngaged reports whether a fold has anything that a value follows from.
func (p *PartialProfile) HasEngaged() bool {
	return len(p.Brands) > 0 || len(p.Days) > 0 || slices.ContainsFunc(p.Weeks, Week.hasEngagement)
}

func (w Week) hasEngagement() bool {
	return w.Seen|w.Looked|w.Wanted|w.Visited|w.Tried|w.Recommended != 0
}

// ComputeIndex returns the value index of a reconciled fold at a time, or at its newest fact if that is later.
func (r *ValueRules) ComputeIndex(p *PartialProfile, at state.Time) state.Decimal {
	index, _ := r.valueIndex(p, max(at, p.Newest))
	return index
}
