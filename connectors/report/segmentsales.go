package report

import (
	"fmt"
	"math/big"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/brandrecord"
)

// This file has the measure of what the members of segments buy.

// The sums of its rows.
const (
	sumOfMembers = iota
	sumOfBuyers
	sumOfUnits
	sumOfSales
	sumOfRefunds
	sumOfNetSales
)

// ofBuyers are the dimensions of a sale. One buyer may be in several rows of each.
var ofBuyers = byPlaceAndDay(byChannel, byBrand, bySegment)

var segmentSales = &measure{
	name: "segment-sales", help: "The members of each segment, and what they have bought", role: "customers", stage: stageOfHomes,
	dimensions: slices.Concat(ofBuyers, []dimension{byCurrency}), usual: []dimension{bySegment}, always: []dimension{byCurrency}, overlapping: ofBuyers,
	figures: []figure{
		newCount("members", sumOfMembers, "All customers who are in the segment now, whether or not they have bought"),
		newCount("buyers", sumOfBuyers, "Those with an order or a sale in this row"),
		newCount("units", sumOfUnits, "Units that they have ordered or bought at a till"),
		newAmount("sales", sumOfSales, "The price of those after discounts"),
		newAmount("refunds", sumOfRefunds, "What was cancelled or paid back"),
		newAmount("net_sales", sumOfNetSales, "sales − refunds"),
		newMeanAmount("per_buyer", sumOfNetSales, sumOfBuyers, "net_sales ÷ buyers"),
	},
	limits: []string{
		"Past sales count for the segments that their customer is in now. Those of anonymous and erased customers are left out.",
		"An order counts when it is placed, and a refund when it is made, each on the local day of its place. Without a place, days follow the timezone of the policy actions.",
		limitOfOwnRecords, limitOfDiscounts,
	},
	begin: beginSegmentSales,
}

// segmentTally sums the sales of a census.
type segmentTally struct {
	members map[string]int64 // by segment
	counted map[*row]bool    // the rows that have the current customer as a buyer
	partial int              // customers who have lost sales of the period
	missing int              // customers who have bought, but not while records were kept
}

func beginSegmentSales(s *scan, r operators.Reader) (readKey, error) {
	s.warnIfNoRecords(r)
	t := &segmentTally{members: map[string]int64{}, counted: map[*row]bool{}}
	c, err := beginCensus(s, r)
	if err != nil {
		return nil, err
	}
	c.visit = t.countCustomer
	s.finish = func() {
		c.addWarnings()
		t.addMembers(s)
		s.warnIf(t.missing > 0, "Customers who have bought only while the feature brand-customers was off, and whose sales are missing: %d.", t.missing)
		s.warnIf(t.partial > 0, "Customers whose oldest sales of this period are missing: %d. %s", t.partial, limitOfSalesDays)
	}
	return c.readHome, nil
}

var limitOfSalesDays = fmt.Sprintf("An identifier keeps %d combinations of day, place and channel for each brand.", brandrecord.MaxSalesDays)

func (t *segmentTally) countCustomer(c *census) {
	if c.hasPlace(c.customer.Facts.First.Location) {
		for _, segment := range c.segments {
			t.members[segment]++
		}
		if c.lacksSales() {
			t.missing++
		}
	}
	var brands []string
	if c.filters[byBrand] != "" {
		brands = []string{c.filters[byBrand]}
	}
	clear(t.counted)
	isPartial := false
	for _, key := range c.customer.Identifiers {
		for _, sales := range c.records.ListSales(c.reader, key, brands) {
			isPartial = isPartial || sales.DroppedDay != "" && sales.DroppedDay >= c.From
			for i := range sales.Days {
				t.addDay(c, sales.Brand, &sales.Days[i])
			}
		}
	}
	if isPartial {
		t.partial++
	}
}

// lacksSales reports whether the current customer may have bought in the period, and has no recorded sales at all.
func (c *census) lacksSales() bool {
	days, last := c.customer.Facts.CountPurchaseDays()
	if days == 0 || formatDayNumber(last+1) < c.From { // a local day may be one ahead
		return false
	}
	return !slices.ContainsFunc(c.customer.Identifiers, func(key string) bool { return c.records.ListSales(c.reader, key, nil) != nil })
}

func (t *segmentTally) addDay(c *census, brand string, d *brandrecord.DaySales) {
	for _, segment := range c.segments {
		f := fact{byPlace: d.Location, byDay: d.Day, byChannel: d.Channel, byBrand: brand, bySegment: segment, byCurrency: d.Currency}
		x := c.ensureRow(&f, sumOfNetSales+1)
		if x == nil {
			continue
		}
		sold, refunded := d.Sold.Millionths(), d.Refunded.Millionths()
		hasBought := d.Units > 0 || sold.Sign() > 0
		x.addNumbers([]int64{sumOfBuyers: countIf(hasBought && !t.counted[x]), sumOfUnits: d.Units})
		t.counted[x] = t.counted[x] || hasBought
		x.sums[sumOfSales].Add(&x.sums[sumOfSales], sold)
		x.sums[sumOfRefunds].Add(&x.sums[sumOfRefunds], refunded)
		x.sums[sumOfNetSales].Add(&x.sums[sumOfNetSales], new(big.Int).Sub(sold, refunded))
	}
}

// addMembers gives each row the size of its segment. If the question is not about segments, everybody is in the empty one.
func (t *segmentTally) addMembers(s *scan) {
	at := slices.Index(s.by, bySegment)
	for _, x := range s.rows {
		segment := s.filters[bySegment]
		if at >= 0 {
			segment = x.values[at]
		}
		x.sums[sumOfMembers].SetInt64(t.members[segment])
	}
}
