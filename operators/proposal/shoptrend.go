package proposal

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Shop learns the trend of the whole shop from the outcomes that all SKUs report. Its only key is shopKey.
type Shop struct {
	Reported operators.In[Outcome]            `name:"outcome.reported" call:"addOutcome" since:"feature.ShopTrend"`
	Trend    operators.Publication[ShopTrend] `name:"shop_trend" since:"feature.ShopTrend"`

	outcomes operators.Table[DailyOutcomes] `name:"outcomes" rows:"1"`
}

// shopKey is also the row of the published trend.
const shopKey = "shop"

// ShopTrend is the factor by which the demand of the whole shop has lately differed from its paces.
type ShopTrend struct {
	Factor state.Decimal `v:"factor"`
	At     state.Time    `v:"at"`

	IgnoresRefills bool `v:"ignores_refills"` // see uptake.go
}

// DailyOutcomes sums the reports by the day on which they came.
type DailyOutcomes struct {
	Day     int64     `v:"day"`
	Today   Outcome   `v:"today"`
	Earlier []Outcome `v:"earlier"` // from yesterday back, for shopWeeks
}

const (
	daysPerWeek = 7
	shopWeeks   = 3
	// shopPriorDemands keeps a small shop from taking chance for a trend.
	shopPriorDemands = 100 * state.One
	// A trend that no report has renewed for this long is no longer followed.
	shopTrendLifetime = 14 * state.Day
)

// addOutcome publishes the trend with the first report of each day.
func (o *Shop) addOutcome(c operators.Context, e *Outcome) error {
	days, _ := o.outcomes.Get(c, "")
	if today := int64(c.LogTime() / state.Day); today != days.Day {
		days = days.beginDay(today)
		o.Trend.Publish(c, shopKey, ShopTrend{Factor: days.estimateTrend(), At: c.LogTime(), IgnoresRefills: days.ignoresRefills(o.Trend.Get(c, shopKey))})
	}
	days.Today = days.Today.addOutcome(*e)
	o.outcomes.Set(c, "", days)
	return nil
}

// beginDay returns the sums as of another day. If log time was rewound, they begin anew.
func (d DailyOutcomes) beginDay(day int64) DailyOutcomes {
	earlier := make([]Outcome, shopWeeks*daysPerWeek)
	if passed := day - d.Day; passed > 0 && passed <= int64(len(earlier)) {
		earlier[passed-1] = d.Today
		copy(earlier[passed:], d.Earlier)
	}
	return DailyOutcomes{Day: day, Earlier: earlier}
}

// estimateTrend follows a rise as far as each of the last two weeks has shown it. A fall takes three,
// because a closed week lowers the reports of two, and the shelves must be full when the shop opens again.
func (d DailyOutcomes) estimateTrend() state.Decimal {
	last, second, third := d.compareWeek(0), d.compareWeek(1), d.compareWeek(2)
	if rise := min(last, second); rise > state.One {
		return roundTrend(min(rise, highestTrend))
	}
	fall := min(max(last, second, third), state.One)
	return roundTrend(max(fall, lowestShopTrend))
}

// compareWeek returns the ratio of seen to expected demands, so many weeks before the last. A whole week has each weekday once.
func (d DailyOutcomes) compareWeek(back int) state.Decimal {
	sum := Outcome{Seen: shopPriorDemands, Expected: shopPriorDemands}
	for _, day := range d.Earlier[back*daysPerWeek:][:daysPerWeek] {
		sum = sum.addOutcome(day)
	}
	return divide(max(0, sum.Seen), sum.Expected)
}
