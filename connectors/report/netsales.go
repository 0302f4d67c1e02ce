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
		newCount("units_sold", sumUnits, "Units that were shipped, collected or sold at a till"),
		newCount("units_returned", sumUnitsReturned, "Units that came back"),
		newCount("net_units", sumNetUnits, "units_sold − units_returned"),
		newAmount("gross_sales", sumGross, "The sold units at their prices"),
		newAmount("discounts", sumDiscounts, "Their shares of the discounts"),
		newAmount("returns", sumReturns, "What was paid back"),
		newAmount("net_sales", sumNet, "gross_sales − discounts − returns"),
	},
	daysKept: journal.DaysKept,
	limits: []string{
		"Live events count only while the policy reports says count_sales. An order counts when it ships, and a return on its own day.",
		"The place and the channel are those of the sale, for its returns too.",
		fmt.Sprintf("What a cluster has counted before its upgrade to feature level %d is kept for only %d days.", feature.TradeJournal, statistics.DaysKept)},
	forBrands: true,
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, switchOfTrade)
		addEarlyTrade(s, operators.LevelOf(r) < feature.TradeJournal)
		s.addGoodsScan(goodsRule{
			kinds: []journal.Kind{journal.Sold, journal.Returned}, skipped: journal.Unmatched,
			describeShared: func(j *journalScan, e *journal.Entry, l *journal.Line) { j.describePlaceAndDay(e, l, byOrigin) },
			addToRow:       addTrade,
		})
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
		s.warnIf(hasEarly || isBelowLevel, "What is counted below feature level %d has less detail: its sales have no SKU, style or discounts, "+
			"and its returns count where they came back, even while sales were not counted.", feature.TradeJournal)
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
