package report

import (
	"fmt"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/operators/statistics/journal"
)

var netSales = &measure{
	name: "trade", help: "Net sales and units, with discounts and returns", role: "orders", stage: stageOfTrade,
	dimensions: byPlaceAndDay(byChannel, byFulfiller, byBrand, byCategory, byStyle, bySKU, byCurrency),
	usual:      []dimension{byPlace}, always: []dimension{byCurrency},
	figures: []figure{
		newCount("units_sold", sumUnits, "Units that were shipped, collected or sold at a POS"),
		newCount("units_returned", sumUnitsReturned, "Units that were returned"),
		newCount("net_units", sumNetUnits, "units_sold − units_returned"),
		newAmount("gross_sales", sumGross, "The amount sold, before discounts"),
		newAmount("discounts", sumDiscounts, "Discounts on the sold units"),
		newAmount("returns", sumReturns, "The amount refunded"),
		newAmount("net_sales", sumNet, "gross_sales − discounts − returns"),
	},
	daysKept: journal.DaysKept,
	limits: []string{
		"Live events count only while count_sales is set in the reports policy. An order counts when it ships. " +
			"A return counts on the day of the return.",
		"Sales and their returns both count under the location and channel of the sale.",
		fmt.Sprintf("Figures counted before the upgrade to feature level %d are kept for only %d days.",
			feature.TradeJournal, statistics.DaysKept)},
	forBrands: true,
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, switchOfTrade)
		addEarlyTrade(s, operators.LevelOf(r) < feature.TradeJournal)
		s.addGoodsScan(goodsRule{
			kinds: []journal.Kind{journal.Sold, journal.Returned}, skipped: journal.Unmatched,
			describeShared: func(j *journalScan, e *journal.Entry, l *journal.Line) { j.describePlaceAndDay(e, l, byOrigin) },
			addToRow:       addTrade,
		})
		s.useDestinationTiers(r)
		return nil, nil
	},
}

func addTrade(x *row, class goodsClass, goods goodsSums) {
	if class == goodsReturned {
		x.addNumber(sumUnitsReturned, goods.units)
		x.addNumber(sumNetUnits, -goods.units)
		x.addNumber(sumReturns, goods.amount)
		x.addNumber(sumNet, -goods.amount)
		return
	}
	x.addNumber(sumUnits, goods.units)
	x.addNumber(sumNetUnits, goods.units)
	x.addNumber(sumGross, goods.amount)
	x.addNumber(sumGross, goods.discount)
	x.addNumber(sumDiscounts, goods.discount)
	x.addNumber(sumNet, goods.amount)
}

// addEarlyTrade adds the daily sums from before the journal, so that an upgrade loses no net sales.
func addEarlyTrade(s *scan, isBelowLevel bool) {
	hasEarly := false
	s.finish = func() {
		s.warnIf(hasEarly || isBelowLevel,
			"Figures counted below feature level %d have less detail. Sales have no SKU, style or discounts. "+
				"Returns count at the location that received them, even for periods in which sales were not counted.",
			feature.TradeJournal)
	}
	read := readRowsOf(s.plan, stageOfSums, "sums", func(_ operators.Reader, sum *statistics.Sum) {
		f := describeSum(sum)
		isSale := sum.Statistic.Subject == event.StatisticSales
		if isSale {
			f[byPlace] = f[byOrigin]
		}
		s.deriveDimensions(&f)
		hasEarly = hasEarly || s.admits(&f, []dimension{bySKU, byStyle}) // a filter on these misses it
		if isSale {
			s.add(&f, sumUnits.plus(sum.Count), sumNetUnits.plus(sum.Count),
				sumGross.plusWide(sum.Amount), sumNet.plusWide(sum.Amount))
		} else {
			s.add(&f, sumUnitsReturned.plus(sum.Count), sumNetUnits.plus(-sum.Count),
				sumReturns.plusWide(sum.Amount), sumNet.plusWide(sum.Amount.Negate()))
		}
	})
	s.laterPasses = append(s.laterPasses, pass{stage: stageOfSums, read: func(r operators.Reader) error {
		if subject, _, _ := strings.Cut(r.Key(), "/"); subject != event.StatisticSales && subject != event.StatisticReturns {
			return nil
		}
		return read(r)
	}})
}
