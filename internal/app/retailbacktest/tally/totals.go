package tally

import (
	"slices"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/state"
)

// timeSteps is the number of equal parts in which the cost is shown over time.
const timeSteps = 60

// totals sums the orders of one run.
type totals struct {
	from, end state.Time

	counts                           comparison.OrderCounts
	promises                         [promiseOpen + 1]int64
	metres                           int64
	wanted, failed, waiting, expired int64 // units
	firstAsked, firstServed          int64
	money                            map[string]*moneyTotals // by currency
	places                           map[string]*placeTotals
}

type moneyTotals struct {
	shipping, handling, split, capacity, acceptance, rules sum
	cost, common, decided, lost, lostAtTills               sum
	overTime                                               [timeSteps]sum
}

type placeTotals struct {
	parcels, units int64
	byDay          []int32
}

// sum does not overflow.
type sum struct{ state.WideDecimal }

func (s *sum) add(amount state.Decimal) { s.WideDecimal = s.Add(amount.Widen()) }

func (s *sum) amount() comparison.Amount { return comparison.Amount(s.String()) }

// findOrAdd returns an element of a map, which begins as zero.
func findOrAdd[T any](all map[string]*T, name string) *T {
	found := all[name]
	if found == nil {
		found = new(T)
		all[name] = found
	}
	return found
}

func (t *totals) addOrder(a *account, costCurrency string, isCommon bool) {
	first := a.decisions[0]
	t.counts.Count++
	t.promises[a.judgePromise(t.end)]++
	t.wanted += a.Wanted
	t.failed += a.Failed
	t.waiting += a.Waiting
	t.expired += a.Expired
	t.firstAsked += first.Asked
	t.firstServed += first.sumUnits()
	if a.Failed > 0 {
		t.counts.Failed++
		findOrAdd(t.money, a.Currency).lost.add(a.Lost)
	}
	if len(a.parcels) > 1 {
		t.counts.Split++
	}
	for i := range a.parcels {
		t.addParcel(&a.parcels[i])
	}

	m := findOrAdd(t.money, costCurrency)
	m.shipping.add(a.terms.Shipping)
	m.handling.add(a.terms.Handling)
	m.split.add(a.terms.Split)
	m.capacity.add(a.terms.Capacity)
	m.acceptance.add(a.terms.Acceptance)
	m.rules.add(a.terms.Rules)
	m.cost.add(a.cost)
	m.decided.add(a.decided)
	m.overTime[(t.clampTime(first.Time)-t.from)*timeSteps/(t.end-t.from+1)].add(a.cost)
	if isCommon {
		t.counts.Common++
		m.common.add(a.cost)
	}
}

// clampTime moves a time into the period. That of a shipment is its sender's, and may be any.
func (t *totals) clampTime(at state.Time) state.Time { return max(t.from, min(at, t.end)) }

func (t *totals) addParcel(p *bookedParcel) {
	if p.IsPickup {
		t.counts.Pickups++
	} else {
		t.counts.Parcels++
		t.metres += p.Metres
	}
	place := findOrAdd(t.places, p.Location)
	place.parcels++
	place.units += p.Units
	day := int(t.clampTime(p.given)/state.Day - t.from/state.Day)
	for len(place.byDay) <= day {
		place.byDay = append(place.byDay, 0)
	}
	place.byDay[day]++
}

// fillRun lists the currencies and places of all runs.
func (t *totals) fillRun(run *comparison.Run, currencies, locations []string) {
	run.Orders = t.counts
	o := &run.Orders
	o.Kilometres = float64(t.metres) / 1000
	o.Units, o.FailedUnits = inUnits(t.wanted), inUnits(t.failed)
	o.WaitingUnits, o.ExpiredUnits = inUnits(t.waiting), inUnits(t.expired)
	o.FillRate, o.FirstFillRate = divide(t.wanted-t.failed-t.waiting, t.wanted), divide(t.firstServed, t.firstAsked)

	kept, late, failed := t.promises[promiseKept], t.promises[promiseLate], t.promises[promiseFailed]
	run.Promises = comparison.PromiseCounts{Kept: kept, Late: late, Failed: failed, Open: t.promises[promiseOpen], Rate: divide(kept, kept+late+failed)}

	run.Money, run.Places = []comparison.Money{}, []comparison.PlaceLoad{}
	for _, currency := range currencies {
		run.Money = append(run.Money, findOrAdd(t.money, currency).describe(currency))
	}
	for _, location := range locations {
		p := findOrAdd(t.places, location)
		run.Places = append(run.Places, comparison.PlaceLoad{Location: location, Parcels: p.parcels, Units: inUnits(p.units),
			BusiestDay: int64(slices.Max(append(p.byDay, 0)))})
	}
}

func (m *moneyTotals) describe(currency string) comparison.Money {
	money := comparison.Money{Currency: currency, Cost: m.cost.amount(), CommonCost: m.common.amount(), DecidedCost: m.decided.amount(),
		LostOrders: m.lost.amount(), LostTillSales: m.lostAtTills.amount(),
		Terms: comparison.TermSums{Shipping: m.shipping.amount(), Handling: m.handling.amount(), Split: m.split.amount(),
			Capacity: m.capacity.amount(), Acceptance: m.acceptance.amount(), Rules: m.rules.amount()}}
	for _, cost := range m.overTime {
		money.CostOverTime = append(money.CostOverTime, cost.amount())
	}
	return money
}

func inUnits(thousandths int64) float64 { return float64(thousandths) / perUnit }

// divide returns nil for a share of nothing.
func divide(part, whole int64) *float64 {
	if whole == 0 {
		return nil
	}
	return new(float64(part) / float64(whole))
}
