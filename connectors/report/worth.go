package report

import (
	"cmp"
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file has the measure of a brand's worth. It is a level, so a row shows the last of its days, and not their sum.
//
// A value changes with every click, and decays without any. Counting each change would cost an event a row for each of its
// customer's brands. So nothing is counted: the report values each customer at the end of each period that it is asked for.

var worth = &measure{
	name: "worth", help: "Customer value by brand, at the end of each day or month", role: "customers", stage: stageOfHomes,
	dimensions: []dimension{byBrand, byDay, byMonth, byCurrency}, usual: []dimension{byBrand}, always: []dimension{byCurrency},
	overlapping: []dimension{byBrand, byDay, byMonth},
	figures: []figure{
		newCount("customers", sumCustomers, "Customers who have engaged with the brand"),
		newAmount("worth", sumAmount, "The sum of the customers' value indexes"),
		newMeanAmount("per_customer", sumAmount, sumCustomers, "worth ÷ customers"),
	},
	limits: []string{
		"Figures are as of the end of a row's last day, or as of now. Days use the timezone of the actions policy.",
		"A customer counts with their whole value for each of their brands, and once in the total.",
		"Earlier days are computed for today's customers, with today's value policy. Erased customers are omitted.",
		"For earlier days, an event that is no longer stored, such as an old click, counts from the end of its week. " +
			"Its brand and channel may be missing.",
		limitOfIndexCurrency,
		fmt.Sprintf("A customer counts for the brands in their profile, which keeps the last %d.", profile.Limits.Brands),
	},
	forBrands: true, ownStage: stageOfBrands,
	begin: beginWorth,
}

const limitOfIndexCurrency = "Amounts are in the currency of the value policy. If the policy specifies no currency, " +
	"amounts are added without conversion."

func beginWorth(s *scan, r operators.Reader) (readKey, error) {
	s.warnIfNoDefaultZone(r)
	zone, now := policy.FindDefaultZone(r, s.findPolicies()), state.Time(0)
	for _, p := range s.view.Positions() {
		now = max(now, p.LogTime)
	}
	today := s.calendar.DayInDefaultZone(r, s.findPolicies(), now)
	last := today
	if to, isSet := reference.ParseDay(s.To); isSet {
		last = min(last, to)
	}
	if s.Brands != nil {
		return beginOwnWorth(s, r, today, last), nil
	}

	t := &worthTally{currency: policy.Value(r, s.findPolicies()).Value.Currency, rows: map[string][]*row{}}
	var zones reference.TimeZones
	zones.UseLevel(operators.LevelOf(r))
	for day := last; day >= 0 && reference.FormatDay(day) >= s.From; day-- {
		f := fact{byDay: reference.FormatDay(day)}
		s.deriveDimensions(&f)
		if s.endsPeriod(day, last) && s.passesFilters(&f, []dimension{byBrand, byCurrency}) {
			t.periods = append(t.periods, worthPeriod{f[byDay], min(now, zones.TimeAt(zone, day+1, 0)-1), day == today})
		}
	}
	c, err := beginCensus(s, r)
	c.visit = t.countCustomer
	advice := s.explainLostPurchases(r)
	s.finish = func() {
		c.addWarnings()
		s.warnIf(t.rough > 0, "Customers whose purchases in this period may no longer be stored individually, "+
			"and then count from the end of the purchase's week: %d. %s", t.rough, advice)
	}
	return c.readHome, err
}

// endsPeriod reports whether a level has a row for a day, up to a last one. Both are days since 1970.
func (q *query) endsPeriod(day, last int64) bool {
	return day == last || q.uses(byDay) || q.uses(byMonth) && (state.Time(day+1)*state.Day).Wall().Day() == 1
}

// worthTally sums the values of a census.
type worthTally struct {
	currency string
	periods  []worthPeriod     // the latest first
	rows     map[string][]*row // by brand and period, as far as they have been looked up
	rough    int               // customers who may have lost purchases of the period
}

type worthPeriod struct {
	lastDay string
	end     state.Time
	isToday bool
}

func (t *worthTally) countCustomer(c *census) {
	earlier := 0
	if len(t.periods) > 0 && t.periods[0].isToday { // the profile has all facts, also those that are dated ahead
		t.addValue(c, 0, c.customer.Facts)
		earlier = 1
	}
	if earlier == len(t.periods) || !c.customer.Facts.HasEngaged() {
		return
	}
	_, past := c.customer.ReadPast(maxPastFacts)
	came, _ := past.FindNextChange()
	since, _ := slices.BinarySearchFunc(t.periods, came, func(p worthPeriod, at state.Time) int { return cmp.Compare(at-1, p.end) })
	for period := since - 1; period >= earlier; period-- {
		t.addValue(c, period, past.AdvanceTo(t.periods[period].end))
	}
	if since > earlier && t.periods[since-1].end < past.LastPurchaseGap {
		t.rough++
	}
}

// addValue adds a customer as they were at the end of a period.
func (t *worthTally) addValue(c *census, period int, fold *profile.PartialProfile) {
	if !fold.HasEngaged() {
		return
	}
	index := c.homes.ComputeIndex(fold, t.periods[period].end)
	addTo := func(brand string) {
		if x := t.ensureRow(c.scan, brand, period); x != nil {
			x.add(sumCustomers.plus(1), sumAmount.plus(int64(index)))
		}
	}
	if !c.uses(byBrand) {
		addTo("")
		return
	}
	for i := range fold.Brands {
		if brand := fold.Brands[i].Brand; cmp.Or(c.filters[byBrand], brand) == brand {
			addTo(brand)
		}
	}
}

// ensureRow is [scan.ensureRow], which takes longer than a valuation.
func (t *worthTally) ensureRow(s *scan, brand string, period int) *row {
	rows := t.rows[brand]
	if period >= len(rows) {
		rows = append(rows, make([]*row, period+1-len(rows))...)
		t.rows[brand] = rows
	}
	if rows[period] == nil {
		rows[period] = s.ensureRow(&fact{byBrand: brand, byDay: t.periods[period].lastDay, byCurrency: t.currency})
	}
	return rows[period]
}
