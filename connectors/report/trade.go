package report

import (
	"cmp"
	"fmt"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// This file has the measures of orders, sales and demand. They are read from sums by day, and from the journal of trade.

var tradeMeasures = []*measure{netSales, fulfilmentByOrigin, fulfilmentByFulfiller,
	anonymousOrders, conversion, salesByOrigin, salesByFulfiller, returns, feedback, unmetDemand, emptySearches}

const (
	stageOfSums   = "statistics"
	switchOfTrade = "sales-reports"
)

const limitOfOrderDays = "Orders without a location are omitted. Days are in UTC, " +
	"unless local_days is set in the allocation policy."

// warnOfUTC tells who asks for local days that orders and visits are not summed by them.
func (s *scan) warnOfUTC(r operators.Reader) {
	s.warnIf(s.LocalDays && !policy.Allocation(r, s.findPolicies()).Allocation.LocalDays,
		"Days are in UTC. To count future orders and visits by local days, set local_days in the allocation policy.")
}

var anonymousOrders = &measure{
	name: "anonymous-orders", help: "Orders and POS sales without a customer, at order time and after identity resolution",
	role: "orders", stage: "orders",
	dimensions: byPlaceAndDay(byChannel), usual: []dimension{byPlace},
	figures: []figure{
		newCount("orders", sumOrders, "Orders placed and POS sales, including failed and cancelled orders"),
		newCount("anonymous_at_order", sumAnonymous, "Orders and sales that specified no customer"),
		newCount("anonymous_now", sumStillAnonymous,
			"Anonymous orders and sales whose payment token has not been linked to a person since"),
		newShare("share_at_order", sumAnonymous, sumOrders, "anonymous_at_order ÷ orders"),
		newShare("share_now", sumStillAnonymous, sumOrders, "anonymous_now ÷ orders"),
	},
	daysKept: customerstats.RetentionDays,
	limits: []string{limitOfOrderDays,
		fmt.Sprintf("Linking a payment token to a person updates only the token's last %d combinations of day, "+
			"location and channel.", profile.Limits.AnonymousDays)},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnOfUTC(r)
		return readRows(s, "days", func(r operators.Reader, d *customerstats.OrderDay) {
			if d.Orders > 0 {
				s.add(&fact{byPlace: r.Key(), byDay: d.Day, byChannel: d.Channel},
					sumOrders.plus(d.Orders), sumAnonymous.plus(d.Anonymous), sumStillAnonymous.plus(d.Anonymous-d.Identified))
			}
		}), nil
	},
}

var conversion = &measure{
	name: "conversion", help: "Visits to stores, and orders per visit", role: "orders", stage: "orders",
	dimensions: byPlaceAndDay(byChannel), usual: []dimension{byPlace},
	figures: []figure{
		newCount("visits", sumVisits, "Completed visits that beacons have detected"),
		newCount("orders", sumOrders, "Orders and POS sales with the same location, channel and day as the visits"),
		newShare("conversion", sumOrders, sumVisits, "orders ÷ visits"),
	},
	daysKept: customerstats.RetentionDays,
	limits: []string{limitOfOrderDays,
		"Only locations and days with visits count. Beacons miss buyers without a device, so conversion can exceed 100 %."},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnOfUTC(r)
		s.finish = func() {
			exceeds := false
			for _, x := range s.rows {
				exceeds = exceeds || x.findSum(sumOrders).Exceeds(*x.findSum(sumVisits))
			}
			s.warnIf(exceeds, "There are more orders than visits, so beacons miss many visitors. Read conversion only as a trend.")
		}
		return readRows(s, "days", func(r operators.Reader, d *customerstats.OrderDay) {
			if d.Visits > 0 {
				s.add(&fact{byPlace: r.Key(), byDay: d.Day, byChannel: d.Channel}, sumVisits.plus(d.Visits), sumOrders.plus(d.Orders))
			}
		}), nil
	},
}

var unmetDemand = &measure{
	name: "unmet-demand", help: "Enquiries and orders for more units than were available to promise",
	role: "stock", stage: "inventory",
	dimensions: byPlaceAndDay(byBrand, byCategory, bySKU, byKind), usual: []dimension{bySKU},
	figures: []figure{
		newCount("enquiries", sumEvents, "A known customer counts once per SKU and day"),
		newCount("anonymous", sumAnonymous, "Enquiries that specified no customer"),
		newCount("units", sumUnits, "Units asked for"),
	},
	daysKept: int(inventory.UnmetKept / state.Day),
	limits: []string{"A failed order line counts as one enquiry whose kind is order, " +
		"but only while count_sales is set in the reports policy."},
	forBrands: true,
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		if operators.LevelOf(r) < feature.TradeJournal {
			s.limits = []string{}
		} else {
			s.warnIfOff(r, switchOfTrade)
			s.addJournalScan(addFailedLines, journal.Decided)
			s.useDestinationTiers(r)
		}
		catalogue := reference.Catalogue{Products: findBroadcast[event.Product](s, "products"),
			Styles: findBroadcast[reference.Item](s, "styles")}
		return readRows(s, "unmet_demand", func(r operators.Reader, u *inventory.Unmet) {
			f, units := fact{byPlace: u.Location, byDay: u.Day, bySKU: r.Key(), byKind: "enquiry"}, u.Units
			p := catalogue.Products.Get(r, r.Key())
			if p == nil { // a style without a record of its own is described by its first variant
				p, _ = catalogue.FindStyle(r, r.Key(), "")
			}
			if p != nil {
				f[byBrand], f[byCategory], units = p.Brand, p.Category, event.WholeUnits(units, p.Decimals)
			}
			s.add(&f, sumEvents.plus(u.Customers+u.Anonymous), sumAnonymous.plus(u.Anonymous), sumUnits.plus(units))
		}), nil
	},
}

// addFailedLines counts at the store of a pickup, or else where the order was taken.
func addFailedLines(j *journalScan, e *journal.Entry, lines []journal.Line) {
	for i := range lines {
		if l := &lines[i]; l.Unmet > 0 {
			f := j.describeLine(e, l, byFulfiller)
			f[byPlace], f[byKind] = cmp.Or(l.Location, e.Origin), "order"
			j.add(f, sumEvents.plusOneIf(!l.HadFailed), sumAnonymous.plusOneIf(!l.HadFailed && l.IsAnonymous), sumUnits.plus(l.Unmet))
		}
	}
}

var (
	salesByOrigin = newSalesMeasure("sales-by-origin",
		"Goods shipped, collected or sold at a POS, by selling location", byOrigin, byFulfiller)
	salesByFulfiller = newSalesMeasure("sales-by-fulfiller",
		"Goods shipped, collected or sold at a POS, by fulfilling location", byFulfiller, byOrigin)
)

// newSalesMeasure returns the measure whose place is one side of a sale.
func newSalesMeasure(name, help string, place, otherSide dimension) *measure {
	return &measure{
		name: name, help: help, role: "orders", stage: stageOfSums,
		dimensions: byPlaceAndDay(byChannel, otherSide, byBrand, byCategory, byCurrency), usual: []dimension{byPlace}, always: []dimension{byCurrency},
		figures: []figure{
			newCount("units", sumUnits, "Units shipped, collected or sold"),
			newAmount("amount", sumAmount, "The amount after discounts, before returns"),
		},
		daysKept: statistics.DaysKept,
		limits: []string{
			"Live sales count only while count_sales is set in the reports policy. An order counts when it ships. " +
				"Its fees have no fulfiller."},
		forBrands: true,
		begin: func(s *scan, r operators.Reader) (readKey, error) {
			s.warnIfOff(r, switchOfTrade)
			if operators.LevelOf(r) < feature.SpreadDiscounts {
				s.limits = []string{
					"An order counts when it ships, and only while count_sales is set in the reports policy. " +
						"Its fees and discounts have no fulfiller."}
			}
			s.addUnitsAndAmountScan(journal.Sold, func(j *journalScan, e *journal.Entry, l *journal.Line) {
				j.describePlaceAndDay(e, l, place)
				j.setDay(l.Day) // where the goods left, for either side
			})
			if place == byOrigin {
				s.useDestinationTiers(r)
			}
			return readSums(event.StatisticSales, "sums", place)(s, r)
		},
	}
}

// addUnitsAndAmountScan is [scan.addGoodsScan] for a measure with those two figures.
func (s *scan) addUnitsAndAmountScan(kind journal.Kind, describeShared func(*journalScan, *journal.Entry, *journal.Line)) {
	addToRow := func(x *row, _ goodsClass, goods goodsSums) {
		x.add(sumUnits.plus(goods.units), sumAmount.plus(goods.amount))
	}
	s.addGoodsScan(goodsRule{kinds: []journal.Kind{kind}, describeShared: describeShared, addToRow: addToRow})
}

const limitOfStatistics = "Counting begins with feature level 6."

var returns = &measure{
	name: "returns", help: "Returned goods and return reasons", role: "orders", stage: stageOfSums,
	dimensions: byPlaceAndDay(byChannel, byBrand, byCategory, bySKU, byReason, byCurrency), usual: []dimension{bySKU, byReason}, always: []dimension{byCurrency},
	figures: []figure{
		newCount("units", sumUnits, "Units that were returned"),
		newAmount("amount", sumAmount, "The amount refunded for the units"),
	},
	daysKept:  statistics.DaysKept,
	limits:    []string{limitOfStatistics},
	forBrands: true,
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.addUnitsAndAmountScan(journal.Returned, func(j *journalScan, e *journal.Entry, l *journal.Line) {
			j.describePlaceAndDay(e, l, byFulfiller)
			j.fact[byChannel], j.fact[byReason] = e.ReturnChannel, e.Reason
		})
		s.useDestinationTiers(r)
		return readSums(event.StatisticReturns, "sums", byPlace)(s, r)
	},
}

var feedback = &measure{
	name: "feedback", help: "Praise, complaints and wishes, and their reasons", role: "act", stage: stageOfSums,
	dimensions: byPlaceAndDay(byChannel, byBrand, byCategory, bySKU, byKind, byReason), usual: []dimension{bySKU, byKind, byReason},
	figures:   []figure{newCount("feedback", sumEvents, "Events of the type feedback.given")},
	daysKept:  statistics.DaysKept,
	limits:    []string{limitOfStatistics},
	forBrands: true,
	begin:     readSums(event.StatisticFeedback, "sums", byPlace),
}

var emptySearches = &measure{
	name: "empty-searches", help: "Searches that found nothing", role: "act", stage: stageOfSums,
	dimensions: byPlaceAndDay(byChannel, byTerm), usual: []dimension{byTerm},
	figures:  []figure{newCount("searches", sumEvents, "Events of the type product.searched whose found is 0 or missing")},
	daysKept: statistics.SearchDaysKept,
	limits:   []string{limitOfStatistics},
	begin:    readSums(event.StatisticSearches, "searches", byPlace),
}

// readSums reads one subject of the statistics. place is the dimension that serves as the place.
func readSums(subject, table string, place dimension) func(*scan, operators.Reader) (readKey, error) {
	return func(s *scan, _ operators.Reader) (readKey, error) {
		overflowed := false
		s.finish = func() {
			s.warnIf(overflowed, "A location had more than %d combinations of dimensions on one day. "+
				"Further combinations appear as %s, and do not match filters.", statistics.MaxSums, statistics.Other)
		}
		read := readRows(s, table, func(_ operators.Reader, sum *statistics.Sum) {
			f := describeSum(sum)
			f[byPlace] = f[place]
			overflowed = overflowed || sum.Statistic.Reason == statistics.Other && s.hasBrand(sum.Brand)
			if subject == event.StatisticSales || subject == event.StatisticReturns {
				s.add(&f, sumUnits.plus(sum.Count), sumAmount.plusWide(sum.Amount))
			} else {
				s.add(&f, sumEvents.plus(sum.Count))
			}
		})
		return func(r operators.Reader) error {
			if !strings.HasPrefix(r.Key(), subject+"/") {
				return nil
			}
			return read(r)
		}, nil
	}
}

func describeSum(sum *statistics.Sum) fact {
	x := &sum.Statistic
	return fact{byPlace: x.Location, byFulfiller: x.Location, byOrigin: x.Origin, byDay: sum.Day, byChannel: x.Channel, byCurrency: x.Currency,
		byBrand: sum.Brand, byCategory: sum.Category, bySKU: sum.SKU, byKind: x.Kind, byReason: x.Reason, byTerm: x.Term}
}
