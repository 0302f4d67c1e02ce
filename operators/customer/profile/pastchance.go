package profile

import (
	"math/bits"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// pastChanceAges are how many days ago the chances are taken that calibrate the model. They cover a year, because
// one month says little about the next. The latest lie closer together, and so weigh more.
var pastChanceAges = [...]int64{ChanceDays, 35, 40, 45, 50, 55, 60, 90, 120, 150, 180, 210, 240, 270, 300, 330, 360}

// HasPastChance reports whether the customer had bought more than [ChanceDays] before a time.
func (p *PartialProfile) HasPastChance(now state.Time) bool {
	n, first, _ := countDays(p.Days)
	return n > 0 && first < dayOf(now)-ChanceDays
}

// VisitPastChances visits the chance that a model would have given at the start of some earlier days, from the purchases
// before each, and whether the customer then bought within [ChanceDays].
func (p *PartialProfile) VisitPastChances(m *event.PurchaseModel, now state.Time, r *ValueRules,
	visit func(chance state.Decimal, hasBought bool)) {
	days := p.applyRefunds(r).Days
	_, first, _ := countDays(days)
	for _, age := range pastChanceAges {
		day := dayOf(now) - age
		before, last := countDaysBefore(days, day)
		if before == 0 {
			return
		}
		after, _ := countDaysBefore(days, day+ChanceDays)
		visit(forecastChance(m, purchaseHistory{repeated: before - 1, last: last - first, age: day - first}), after > before)
	}
}

// countDaysBefore returns the number of purchase days before a day, and the last of them.
func countDaysBefore(list []Days, day int64) (n, last int64) {
	for _, d := range list {
		earlier := d.Set & (1<<max(0, day-d.From*64) - 1) // a shift by 64 or more gives 0, which keeps all days
		if earlier != 0 {
			n += int64(bits.OnesCount64(earlier))
			last = d.From*64 + int64(bits.Len64(earlier)) - 1
		}
	}
	return n, last
}
