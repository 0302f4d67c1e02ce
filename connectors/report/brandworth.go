package report

import (
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/reference"
)

// This file has the worth that a token which is limited to brands gets. It follows from the changes that their own records have counted.

var limitsOfOwnWorth = []string{
	"Figures are as of the end of a row's last day, or as of now. " +
		"Customer value covers only activity with that brand, " +
		"and is updated at each of the customer's events and then weekly.",
	limitOfIndexCurrency,
	"Imported history counts from the week before the import. Customer value is not computed for earlier days.",
	limitOfOwnRecords, limitOfDiscounts, limitOfNoPlace,
}

func beginOwnWorth(s *scan, r operators.Reader, today, last int64) readKey {
	s.warnIfNoRecords(r)
	s.limits = limitsOfOwnWorth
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
	})
}

// addLevels adds a brand's worth at the end of each period up to a last day. The changes are sorted by day.
func (s *scan) addLevels(brand string, changes []customerstats.DailyWorth, last int64) {
	levels := map[string]customerstats.Worth{} // by currency
	for day := changes[0].Day; day <= last && !s.isTooLarge(); day++ {
		for ; len(changes) > 0 && changes[0].Day == day; changes = changes[1:] {
			change := changes[0].Change
			levels[change.Currency] = levels[change.Currency].Add(change)
		}
		if !s.endsPeriod(day, last) {
			continue
		}
		for _, currency := range slices.Sorted(maps.Keys(levels)) {
			if level := levels[currency]; level != (customerstats.Worth{Currency: currency}) {
				s.add(&fact{byBrand: brand, byDay: reference.FormatDay(day), byCurrency: currency},
					sumCustomers.plus(level.Customers), sumAmount.plusWide(level.Amount))
			}
		}
	}
}
