package report

import (
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file has the measure of what the members of segments buy.

// ofBuyers are the dimensions of a sale. One buyer may be in several rows of each.
var ofBuyers = byPlaceAndDay(byChannel, byBrand, bySegment)

var segmentSales = &measure{
	name: "segment-sales", help: "The members of each segment, and what they have bought", role: "customers", stage: stageOfHomes,
	jobs:       forMarketers,
	dimensions: slices.Concat(ofBuyers, []dimension{byCurrency}), usual: []dimension{bySegment}, always: []dimension{byCurrency}, overlapping: ofBuyers,
	figures: []figure{
		newCount("members", sumCustomers, "All customers who are in the segment now, whether or not they have bought"),
		newCount("buyers", sumBuyers, "Members with an order or a sale in this row"),
		newCount("units", sumUnits, "Units that members have ordered or bought at a POS"),
		newAmount("sales", sumAmount, "The amount sold, after discounts"),
		newAmount("refunds", sumReturns, "The amount cancelled or refunded"),
		newAmount("net_sales", sumNet, "sales − refunds"),
		newMeanAmount("per_buyer", sumNet, sumBuyers, "net_sales ÷ buyers"),
	},
	limits: []string{
		"Past sales count for the customer's current segments. Sales to anonymous and erased customers are omitted.",
		"An order counts when it is placed, and a refund when it is made. Days use the location's time zone. " +
			"Events without a location use the timezone of the actions policy.",
		limitOfDiscounts,
	},
	begin: beginSegmentSales,
}

// segmentTally sums the sales of a census.
type segmentTally struct {
	members map[string]int64 // by segment
	counted map[*row]bool    // the rows that have the current customer as a buyer
	partial int              // customers who have lost sales of the period

	policies operators.Broadcast[event.Policy]
}

func beginSegmentSales(s *scan, r operators.Reader) (readKey, error) {
	t := &segmentTally{members: map[string]int64{}, counted: map[*row]bool{}, policies: s.findPolicies()}
	c, err := beginCensus(s, r)
	if err != nil {
		return nil, err
	}
	c.visit = t.countCustomer
	advice := s.explainLostPurchases(r)
	s.finish = func() {
		c.addWarnings()
		t.addMembers(s)
		s.warnIf(t.partial > 0, "Customers whose older sales of this period may be missing: %d. %s", t.partial, advice)
	}
	return c.readHome, nil
}

// explainLostPurchases says why a customer's purchases may be gone.
func (s *scan) explainLostPurchases(r operators.Reader) string {
	if feature := policy.FindSwitch("sales-reports"); feature.IsOff(r, s.findPolicies()) {
		return "Older purchases are not being kept after they drop out of a customer's timeline. " + feature.Explain()
	}
	return fmt.Sprintf("While sales are counted or imported, up to %d KiB of purchases per identifier are kept after "+
		"they drop out of the timeline. A report reads up to %d profile events per customer.",
		customer.MaxPurchaseLogBytes>>10, maxPastFacts)
}

func (t *segmentTally) countCustomer(c *census) {
	isOurs := c.hasPlace(c.customer.Facts.First.Location)
	if isOurs {
		for _, segment := range c.segments {
			t.members[segment]++
		}
	}
	if x := c.customer.Facts; len(x.Purchases) == 0 && x.Spent|x.Returned == 0 {
		return
	}
	clear(t.counted)
	facts, past := c.customer.ReadPast(maxPastFacts)
	brandrecord.VisitPaidLines(facts, func(line *event.Fact) { t.addLine(c, line) })
	hasBoughtHere := len(t.counted) > 0
	if gap := past.LastPurchaseGap; (isOurs || hasBoughtHere) && gap != 0 && reference.FormatDay(int64(gap/state.Day)+1) >= c.From { // a local day may be one ahead
		t.partial++
	}
}

func (t *segmentTally) addLine(c *census, line *event.Fact) {
	day := c.calendar.DateAtLocationOrDefault(c.reader, t.policies, c.locations, line.Location, line.Time)
	amount := int64(line.Amount)
	for _, segment := range c.segments {
		f := fact{byPlace: line.Location, byDay: day, byChannel: line.Channel, byBrand: line.Brand, bySegment: segment, byCurrency: line.Currency}
		x := c.ensureRow(&f)
		if x == nil {
			continue
		}
		x.isProvisional = true // a share of a discount may come and go
		if profile.IsRefund(line) {
			x.add(sumReturns.plus(amount), sumNet.plus(-amount))
			continue
		}
		isNewBuyer := (line.Quantity > 0 || amount > 0) && !t.counted[x]
		x.add(sumBuyers.plusOneIf(isNewBuyer), sumUnits.plus(line.Quantity), sumAmount.plus(amount), sumNet.plus(amount))
		t.counted[x] = t.counted[x] || isNewBuyer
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
		x.addNumber(sumCustomers, t.members[segment])
	}
}
