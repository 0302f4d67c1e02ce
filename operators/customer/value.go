package customer

import (
	"math/bits"
	"sort"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// worthOf is the index and what it is made of.
func (r *ValueRules) worthOf(p *Partial, now state.Time) (index state.Decimal, t event.ValueTerms) {
	for _, use := range p.Channels {
		if use.Last > now-state.Time(r.ChannelDays)*state.Day {
			t.Channels = append(t.Channels, use.Channel)
		}
	}
	t.ChannelFactor = r.ChannelFactors[min(max(1, len(t.Channels)), len(r.ChannelFactors))-1].Factor
	t.Behaviour = r.behaviour(p, dayOf(now))
	if h, bought := p.history(now); bought {
		t.Alive = alive(&r.Purchases, h)
		t.Purchases = times(t.Alive, purchases(&r.Purchases, h))
		t.Spend = spend(&r.Spend, h)
		t.Expected = times(t.Purchases, t.Spend)
	}
	return times(t.ChannelFactor, sum(t.Behaviour, t.Expected)), t
}

// behaviour adds up what he did, faded.
func (r *ValueRules) behaviour(p *Partial, today int64) (all state.Decimal) {
	for i := range p.Weeks {
		w := &p.Weeks[i]
		all = sum(all, r.faded(r.worth(w), today-(w.Week+1)*daysOfWeek+1))
	}
	for _, d := range p.Days {
		for set := d.Set; set != 0; set &= set - 1 {
			all = sum(all, r.faded(r.Worth.Bought, today-d.From*64-int64(bits.TrailingZeros64(set))))
		}
	}
	return all
}

// maxDeeds is how many deeds of one kind count in a week: more than a person can do.
const maxDeeds = 100_000

// worth is what one week's deeds were worth then, but for purchases.
func (r *ValueRules) worth(w *Week) state.Decimal {
	all := times(r.Worth.Spent, max(0, w.Spent-w.Undone))
	for _, d := range [...]struct {
		n     int64
		worth state.Decimal
	}{
		{w.Seen, r.Worth.Seen}, {w.Looked, r.Worth.Looked}, {w.Wanted, r.Worth.Wanted},
		{w.Visited, r.Worth.Visited}, {w.Tried, r.Worth.Tried}, {w.Recommended, r.Worth.Recommended},
	} {
		all = sum(all, state.Decimal(min(d.n, maxDeeds))*d.worth)
	}
	return all
}

// ValueRules are a value policy made ready for use, for one goroutine at a time.
type ValueRules struct {
	policy event.PolicyRef
	event.ValuePolicy
	fading []uint64       // what a deed of so many days ago is worth, times 2³²; 0 until it is needed
	priced map[string]int // which of Prices is a category's
	delta  Partial        // of the fact that is being added
}

// NewValueRules makes the rules of a policy that has a value policy.
func NewValueRules(p *event.Policy) *ValueRules {
	r := &ValueRules{policy: event.PolicyRef{Name: p.Name, Version: p.Version}, ValuePolicy: *p.Value, priced: map[string]int{},
		// A week is worth nothing any more before the first day on which it may be forgotten.
		fading: make([]uint64, (WeeksKept-1)*daysOfWeek+1)}
	for i := range r.Prices {
		r.priced[r.Prices[i].Category] = i
	}
	return r
}

// Of says whether these are the rules of a policy, so that whoever keeps them need not
// make them again. There may be none yet.
func (r *ValueRules) Of(p *event.Policy) bool {
	return r != nil && r.policy == event.PolicyRef{Name: p.Name, Version: p.Version}
}

// faded is what is left of a worth after so many days.
func (r *ValueRules) faded(worth state.Decimal, days int64) state.Decimal {
	if days = max(0, days); days >= int64(len(r.fading)) {
		return 0
	}
	part := &r.fading[days]
	if *part == 0 {
		*part = halved(uint64(days), uint64(r.HalfLifeDays)) >> 31
	}
	return state.Decimal(mulShift(uint64(worth), *part, 32))
}

// fifth places a price among those of its category: 1 is the cheapest fifth, 5 the
// dearest, 0 if the policy does not know the category's prices.
func (r *ValueRules) fifth(category string, price state.Decimal) int64 {
	i, known := r.priced[category]
	if !known {
		return 0
	}
	p := &r.Prices[i]
	n := int64(1)
	for _, from := range [...]state.Decimal{p.Second, p.Third, p.Fourth, p.Fifth} {
		if price >= from {
			n++
		}
	}
	return n
}

// history is what the models know of a customer's purchases.
type history struct {
	repeated int64         // days of purchase after the first one
	last     int64         // days from the first to the last one
	age      int64         // days from the first one until now
	spent    state.Decimal // on the repeated ones, less what he got back
}

func (p *Partial) history(now state.Time) (h history, ok bool) {
	n, first, last := counted(p.Days)
	if n == 0 {
		return h, false
	}
	returned := p.Returned
	if dayOf(p.UndoneDay) == first { // of what does not count among the repeated ones
		returned -= p.Undone
	}
	return history{repeated: n - 1, last: last - first, age: max(last, dayOf(now)) - first,
		spent: max(0, p.Spent-p.FirstSpent-returned)}, true
}

// alive is the probability that he is still a customer:
// 1 / (1 + a/(b+x−1) · ((α+T)/(α+tₓ))^(r+x)), and 1 of who has bought once.
func alive(m *event.PurchaseModel, h history) state.Decimal {
	if h.repeated == 0 {
		return state.One
	}
	weeks := func(days int64) uint64 { return uint64(m.Alpha) + uint64(days)*uint64(state.One)/daysOfWeek }
	silence := log2(weeks(h.age)) - log2(weeks(h.last))
	x := state.Decimal(h.repeated) * state.One
	odds := log2(uint64(m.A)) - log2(uint64(m.B+x-state.One)) + int64(m.R+x)*silence/int64(state.One)
	const one = 1 << 62
	small := halved(uint64(magnitude(odds)), 1<<logBits) >> 1
	if odds > 0 {
		return ratio(state.One, state.Decimal(small), state.Decimal(one+small))
	}
	return ratio(state.One, one, state.Decimal(one+small))
}

// purchases is on how many days of the horizon he buys if he is still a customer:
// between four numbers of the table.
func purchases(m *event.PurchaseModel, h history) state.Decimal {
	row, down, height := between(len(m.Expected), h.repeated, func(i int) int64 { return m.Expected[i].Repeated })
	upper := since(m.Expected[row].Since, h.age)
	if down == 0 {
		return upper
	}
	lower := since(m.Expected[row+1].Since, h.age)
	return upper + (lower-upper)*state.Decimal(down)/state.Decimal(height)
}

func since(row []event.ExpectedSince, age int64) state.Decimal {
	column, right, width := between(len(row), age, func(i int) int64 { return row[i].Weeks * daysOfWeek })
	if right == 0 {
		return row[column].Days
	}
	return row[column].Days + (row[column+1].Days-row[column].Days)*state.Decimal(right)/state.Decimal(width)
}

// between finds where n is on a scale of so many marks: after which one, how far, and
// how far it is to the next. What is before the first or beyond the last is at it.
func between(marks int, n int64, mark func(int) int64) (i int, far, width int64) {
	next := sort.Search(marks, func(i int) bool { return mark(i) > n })
	switch next {
	case 0:
		return 0, 0, 1
	case marks:
		return marks - 1, 0, 1
	}
	return next - 1, n - mark(next-1), mark(next) - mark(next-1)
}

// spend is what he spends on a day of purchase: p·(γ + spent) / (p·x + q − 1).
func spend(m *event.SpendModel, h history) state.Decimal {
	x := state.Decimal(h.repeated)
	return ratio(m.P, sum(m.Gamma, h.spent), m.P*x+m.Q-state.One)
}
