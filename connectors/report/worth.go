package report

import (
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// This file has the measure of a brand's worth. It is a level, so a row shows the last of its days, and not their sum.

var worth = &measure{
	name: "worth", help: "What each brand's customers are worth to it, at the end of each day or month", role: "customers", stage: stageOfBrands,
	dimensions: []dimension{byBrand, byDay, byMonth, byCurrency}, usual: []dimension{byBrand}, always: []dimension{byCurrency},
	overlapping: []dimension{byDay, byMonth},
	figures: []figure{
		newCount("customers", 0, "Those who have engaged with the brand; a person counts once for each brand"),
		newAmount("worth", 1, "The sum of their value indexes, each from what they did with that brand"),
		newMeanAmount("per_customer", 1, 0, "worth ÷ customers"),
	},
	limits: []string{
		"Figures are those at the end of a row's last day, or now. A customer is valued at each of their events, and then every week.",
		"The currency is that of the value policy. If it names none, the index takes all amounts at face value.",
		"Imported history counts from the week before its import on. The worth of earlier days is not worked out.",
		limitOfOwnRecords, limitOfDiscounts, limitOfNoPlace,
	},
	forBrands: true,
	begin:     beginWorth,
}

func beginWorth(s *scan, r operators.Reader) (readKey, error) {
	s.warnIfNoRecords(r)
	s.warnIfNoDefaultZone(r)
	zone, today := policy.FindDefaultZone(r, s.findPolicies()), int64(0)
	for _, p := range s.view.Positions() {
		today = max(today, customerstats.FindLocalDay(&s.zones, zone, p.LogTime))
	}
	last := today
	if s.To != "" {
		last = min(last, countDays(s.To))
	}
	table := findTable[customerstats.DailyWorth](s.plan, stageOfBrands, "worth")
	return s.skipOtherBrands(func(r operators.Reader) error {
		var changes []customerstats.DailyWorth
		table.Scan(r, "", func(_ string, d *customerstats.DailyWorth) bool {
			// An earlier zone may have been a day ahead. What was counted by it is part of the worth now.
			changes = append(changes, customerstats.DailyWorth{Day: min(d.Day, today), Change: d.Change})
			return true
		})
		if changes != nil {
			s.addLevels(findBrand(r), changes, last)
		}
		return nil
	}), nil
}

// countDays returns the days since 1970 of a day that has been checked.
func countDays(day string) int64 { return parseDay(day).Unix() / int64(state.Day/state.Second) }

// addLevels adds a brand's worth at the end of each period up to a last day. The changes are sorted by day.
func (s *scan) addLevels(brand string, changes []customerstats.DailyWorth, last int64) {
	levels := map[string]customerstats.Worth{} // by currency
	for day := changes[0].Day; day <= last && !s.isTooLarge(); day++ {
		for ; len(changes) > 0 && changes[0].Day == day; changes = changes[1:] {
			change := changes[0].Change
			levels[change.Currency] = levels[change.Currency].Add(change)
		}
		endsMonth := (state.Time(day+1) * state.Day).Wall().Day() == 1
		if endsPeriod := day == last || s.uses(byDay) || s.uses(byMonth) && endsMonth; !endsPeriod {
			continue
		}
		for _, currency := range slices.Sorted(maps.Keys(levels)) {
			if level := levels[currency]; level != (customerstats.Worth{Currency: currency}) {
				s.addAmount(&fact{byBrand: brand, byDay: formatDayNumber(day), byCurrency: currency}, level.Amount, level.Customers)
			}
		}
	}
}
