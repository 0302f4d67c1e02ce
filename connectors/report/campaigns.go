package report

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/campaign"
	"anabranch.dev/operators/statistics"
)

var campaigns = &measure{
	name: "campaigns", help: "Campaign costs and attributed sales", role: "act", stage: "campaign_sums",
	jobs:       forMarketers,
	dimensions: []dimension{byCampaign, bySource, byMedium, byBrand, byChannel, byDay, byMonth, byCurrency},
	usual:      []dimension{byCampaign}, always: []dimension{byCurrency},
	figures: []figure{
		newCount("impressions", sumImpressions, "Advertisements and promotions that were shown"),
		newCount("clicks", sumClicks, "Clicks, scanned codes, and landings with utm parameters"),
		newAmount("cost", sumCost, "The cost of individual advertisements, plus the latest reported spend for each day"),
		newCount("orders", sumOrders,
			"Orders and receipts in which the campaign has the largest share, unless fully cancelled or returned"),
		newAmount("revenue", sumAmount, "Sales attributed to the campaign, minus later cancellations and returns"),
		newScore("return_on_spend", sumAmount, sumCost, "revenue ÷ cost"),
	},
	daysKept: campaign.DaysKept, forBrands: true,
	limits: []string{
		"Revenue counts on the day of the sale, only for known buyers, and only while the credit policy is on. " +
			"Returns update that day's figures. So do late clicks and identity links, for 31 days.",
		"Only a customer's 32 most recently used identifiers count.",
		"In a sale with more than 256 brands, goods of the remaining brands count as unbranded.",
		"The brand is the campaign's owner. Days use the time zone of the event's location. " +
			"Events without a location use the timezone of the actions policy."},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "credit")
		s.warnIfNotUpgraded(r, feature.CampaignReports)
		reader := &campaignReader{scan: s, days: findTable[campaign.DaySum](s.plan, s.measure.stage, "days")}
		s.finish = reader.addWarnings
		return reader.readCampaign, nil
	},
}

func (s *scan) warnIfNotUpgraded(r operators.Reader, level uint8) {
	s.warnIf(operators.LevelOf(r) < level, "Nothing is counted below feature level %d. To raise it, run: anabranch cluster upgrade", level)
}

// campaignReader reads the sums of campaigns. It warns only of rows that the question admits, so that a brand
// learns nothing about another.
type campaignReader struct {
	*scan
	days operators.Table[campaign.DaySum]

	isShortened, hasOverflowed bool
}

func (cr *campaignReader) readCampaign(r operators.Reader) error {
	currencies := cr.findCurrencies(r)
	cr.days.Scan(r, "", func(_ string, d *campaign.DaySum) bool {
		x := &d.Placement
		f := fact{byCampaign: x.Campaign, bySource: x.Source, byMedium: x.Medium, byBrand: x.Brand, byChannel: x.Channel, byDay: d.Day, byCurrency: d.Currency}
		if d.Currency == "" {
			f[byCurrency] = currencies[x.Brand]
		}
		cr.add(&f, sumImpressions.plus(d.Impressions), sumClicks.plus(d.Clicks), sumOrders.plus(d.Orders),
			sumCost.plusWide(d.Cost), sumAmount.plusWide(d.Revenue))
		if cr.admits(&f, []dimension{bySource, byMedium}) {
			cr.hasOverflowed = cr.hasOverflowed || x.Source == statistics.Other
			cr.isShortened = cr.isShortened || d.Shortened > 0
		}
		return true
	})
	return nil
}

// findCurrencies returns the currency of a campaign's amounts if they have only one, for each brand that has owned it.
// Its clicks then stand in the same row as its cost.
func (cr *campaignReader) findCurrencies(r operators.Reader) map[string]string {
	currencies := map[string]string{}
	cr.days.Scan(r, "", func(_ string, d *campaign.DaySum) bool {
		switch only, isKnown := currencies[d.Placement.Brand]; {
		case d.Currency == "":
		case !isKnown:
			currencies[d.Placement.Brand] = d.Currency
		case only != d.Currency:
			currencies[d.Placement.Brand] = ""
		}
		return true
	})
	return currencies
}

func (cr *campaignReader) addWarnings() {
	cr.warnIf(cr.isShortened, "Some buyers had more campaign touches than can be stored. The dropped touches, "+
		"impressions first, get no share of those buyers' sales.")
	cr.warnIf(cr.hasOverflowed, "A campaign has more than %d combinations of dimensions. "+
		"Further sources and media appear as %s, and do not match filters.",
		campaign.MaxSums, statistics.Other)
}
