package report

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// mallBatch counts from the input alone.
type mallBatch struct {
	value    *event.ValuePolicy
	acts     [mallPeople][]*mallAct // with lines
	isLinked [mallPeople]bool

	stages map[string]*[2]string // by person and brand: what is counted for each identifier
	flows  mallFigures           // by brand, day, from and to
	levels mallFigures           // of stages, by brand, day and stage
	worth  mallFigures           // by brand and day
}

// mallFigures has the figures of rows, by their dimensions.
type mallFigures map[string][]float64

func (f mallFigures) add(key string, figures ...float64) {
	if f[key] == nil {
		f[key] = make([]float64, len(figures))
	}
	for i, n := range figures {
		f[key][i] += n
	}
}

func formatUTC(t state.Time) string { return t.Wall().UTC().Format(time.DateOnly) }

// formatInMallZone returns the day of a time that has no place.
func formatInMallZone(t state.Time) string { return formatUTC(t + defaultZoneOffset) }

// listCustomers returns the acts of each customer that a person is taken for.
func (b *mallBatch) listCustomers(person int) [][]*mallAct {
	if b.isLinked[person] {
		return [][]*mallAct{b.acts[person]}
	}
	sides := make([][]*mallAct, 2)
	for _, a := range b.acts[person] {
		sides[a.side] = append(sides[a.side], a)
	}
	return sides
}

// mallDealings is what a customer has done with one brand.
type mallDealings struct {
	first, newest *mallAct
	units         map[state.Time]int // kept, by the day of purchase
	byWeek        map[state.Time]float64
	net, refunded map[state.Time]float64 // by the day of purchase
}

const anyBrand = "*"

func (b *mallBatch) findDealings(acts []*mallAct, brand string) (d mallDealings) {
	d.units, d.byWeek = map[state.Time]int{}, map[state.Time]float64{}
	d.net, d.refunded = map[state.Time]float64{}, map[state.Time]float64{}
	for _, a := range acts {
		for _, l := range a.lines {
			if l.brand != brand && brand != anyBrand {
				continue
			}
			if d.first == nil || a.at < d.first.at {
				d.first = a
			}
			if d.newest == nil || a.at > d.newest.at {
				d.newest = a
			}
			day, units := cmp.Or(a.order, a).at/state.Day, l.units*(1-2*int(countIf(a.order != nil)))
			switch a.kind {
			case "product.viewed":
				d.byWeek[day/7] += float64(b.value.Worth.Looked) / 1e6
			case "product.favourited":
				d.byWeek[day/7] += float64(b.value.Worth.Wanted) / 1e6
			default:
				d.units[day] += units
				d.net[day] += math.Copysign(l.sumPaid(), float64(units))
				if units < 0 {
					d.refunded[day] += l.sumPaid()
				}
				d.byWeek[day/7] += math.Copysign(l.sumPaid(), float64(units)) * float64(b.value.Worth.Spent) / 1e6
			}
		}
	}
	maps.DeleteFunc(d.units, func(_ state.Time, n int) bool { return n <= 0 })
	return d
}

// findStage relies on the load being too short for a stage to lapse.
func (d mallDealings) findStage() string {
	if d.first == nil {
		return noStage
	}
	return []string{"interested", "purchased", "loyal"}[min(2, len(d.units))]
}

func (b *mallBatch) findValue(d mallDealings, now state.Time) (index float64) {
	today := now / state.Day
	decay := func(days state.Time) float64 {
		return math.Exp2(-float64(max(0, days)) / float64(b.value.HalfLifeDays))
	}
	for week, worth := range d.byWeek {
		index += worth * decay(today-(7*week+6))
	}
	spend := b.value.Spend
	typical := float64(spend.P) * float64(spend.Gamma) / float64(spend.Q-state.One) / 1e6
	for day := range d.units {
		keptShare := min(1, d.net[day]/min(d.refunded[day]/3, typical))
		index += float64(b.value.Worth.Bought) / 1e6 * keptShare * decay(today-day)
	}
	return index
}

func (b *mallBatch) count(a *mallAct) {
	switch a.kind {
	case "identity.linked", "identity.split":
		b.isLinked[a.person] = a.kind == "identity.linked"
	case "subject.erased":
		b.acts[a.person] = nil
	default:
		b.acts[a.person] = append(b.acts[a.person], a)
	}
	for _, brand := range mallBrands {
		key, now := fmt.Sprint(a.person, brand), [2]string{noStage, noStage}
		before := cmp.Or(b.stages[key], new(now))
		for _, acts := range b.listCustomers(a.person) {
			if d := b.findDealings(acts, brand); d.first != nil {
				now[d.first.side] = d.findStage()
				if b.isLinked[a.person] && before[d.first.side] == noStage { // a late event has changed the oldest identifier
					before[0], before[1] = before[1], before[0]
				}
			}
		}
		for side := range now {
			if before[side] != now[side] {
				b.flows.add(strings.Join([]string{brand, formatInMallZone(a.at), before[side], now[side]}, " "), 1)
			}
		}
		b.stages[key] = &now
	}
}

func (b *mallBatch) endDay(now state.Time) {
	for person := range mallPeople {
		for _, acts := range b.listCustomers(person) {
			for _, brand := range mallBrands {
				if d := b.findDealings(acts, brand); d.first != nil {
					b.levels.add(brand+" "+formatInMallZone(now)+" "+d.findStage(), 1)
					b.worth.add(brand+" "+formatInMallZone(now)+" ", 1, b.findValue(d, now-(now-d.newest.at)%(7*state.Day)))
				}
			}
		}
	}
}

func findFirstAct(acts []*mallAct) *mallAct {
	return slices.MinFunc(acts, func(a, b *mallAct) int { return cmp.Compare(a.at, b.at) })
}

func findMallTier(place string, acts []*mallAct) string {
	tier, newest := map[string]string{"bund": "1", "jiaxing": "3"}[place], state.Time(0)
	if tier != "" {
		return tier
	}
	for _, a := range acts {
		if a.kind == "order.placed" && a.at > newest {
			tier, newest = mallDestinations[a.destination].tier, a.at
		}
	}
	return tier
}

func listMallSegments(acts []*mallAct) []string {
	wishes := map[string]bool{}
	for _, a := range acts {
		if a.kind == "product.favourited" {
			wishes[a.lines[0].sku] = true
		}
	}
	return [][]string{{""}, {"fans"}, {"fans", "collectors"}}[min(2, len(wishes))]
}

func (b *mallBatch) eachCustomer(visit func(acts []*mallAct)) {
	for person := range mallPeople {
		for _, acts := range b.listCustomers(person) {
			if len(acts) > 0 {
				visit(acts)
			}
		}
	}
}

// countSales returns members, buyers, units, sales, refunds and net sales. The last dimension is the currency.
func (b *mallBatch) countSales(by []string) mallFigures {
	sums, members, segmentOf := mallFigures{}, map[string]float64{}, map[string]string{}
	b.eachCustomer(func(acts []*mallAct) {
		segments, bought := []string{""}, map[string]bool{}
		if slices.Contains(by, "segment") {
			segments = listMallSegments(acts)
		}
		for _, segment := range segments {
			members[segment]++
			for _, a := range acts {
				labels := map[string]string{"segment": segment, "currency": a.currency, "day": formatUTC(a.at), "place": a.place}
				if a.order != nil { // a refund is charged to the seller
					labels["place"] = a.order.place
				}
				if labels["place"] == "bund" {
					labels["day"] = formatUTC(a.at + 8*state.Hour)
				}
				labels["month"], labels["city_tier"] = labels["day"][:7], findMallTier(labels["place"], acts)
				for _, l := range a.lines {
					labels["brand"] = l.brand
					var values []string
					for _, name := range by {
						values = append(values, labels[name])
					}
					key, amount := strings.Join(values, " "), l.sumPaid()
					segmentOf[key] = segment
					switch a.kind {
					case "order.placed", "sale.completed":
						sums.add(key, 0, float64(countIf(!bought[key])), float64(l.units), amount, 0, amount)
						bought[key] = true
					case "order.cancelled", "return.received":
						sums.add(key, 0, 0, 0, 0, amount, -amount)
					}
				}
			}
		}
	})
	for key := range sums {
		sums.add(key, members[segmentOf[key]])
	}
	return sums
}

// expect compares the first figures of each row, and the totals with what by=total gives.
func (m *mall) expect(q Question, want mallFigures) {
	m.t.Helper()
	a, got := m.ask(q), mallFigures{}
	n := len(a.Question.By)
	for _, cells := range a.Rows {
		var values []string
		var figures []float64
		for i, cell := range cells {
			if i < n {
				values = append(values, cell.(string))
			} else if number, err := strconv.ParseFloat(fmt.Sprint(cell), 64); err == nil {
				figures = append(figures, number)
			}
		}
		got.add(strings.Join(values, " "), figures...)
	}
	if len(got) != len(want) || len(want) == 0 {
		m.t.Errorf("%+v has %d rows; want %d", q, len(got), len(want))
	}
	for key, figures := range want {
		isClose := func(x, y float64) bool { return math.Abs(x-y) < 0.01 } // the decay is in fixed point
		if len(got[key]) < len(figures) || !slices.EqualFunc(got[key][:len(figures)], figures, isClose) {
			m.t.Fatalf("%+v: row %q = %v; want %v", q, key, got[key], figures)
		}
	}
	q.By = []string{Total}
	var totals [][]any
	for _, cells := range a.Totals {
		totals = append(totals, slices.Concat(slices.DeleteFunc(slices.Clone(cells[:n]), func(cell any) bool { return cell == nil }), cells[n:]))
	}
	if whole := m.ask(q).Rows; fmt.Sprint(totals) != fmt.Sprint(whole) {
		m.t.Errorf("%s by %v: totals = %v; want %v", q.Measure, a.Question.By, totals, whole)
	}
}

func TestCustomerMeasuresEqualBatchCount(t *testing.T) {
	inOneGroupAndFour(t, func(t *testing.T, groups int) {
		m, acts := openMall(t, groups), addMallDiscounts(7, planMallActs(7))
		b := &mallBatch{value: m.dropForecast(), stages: map[string]*[2]string{}, flows: mallFigures{}, levels: mallFigures{}, worth: mallFigures{}}
		m.setDefaultZone(defaultZone)
		const untilMidnight = state.Day - defaultZoneOffset
		for _, a := range acts { // they keep their hours, but by local clocks: each day's straddle midnight of UTC
			a.arrives, a.at = a.arrives+untilMidnight, a.at+untilMidnight
		}
		for day := range state.Time(mallDays + 9) { // the last ones are silent
			end := mallOpens + untilMidnight + (day+1)*state.Day - 1
			for ; len(acts) > 0 && acts[0].arrives <= end; acts = acts[1:] {
				m.play(acts[0], acts[0].lines)
				b.count(acts[0])
			}
			m.stepTo(end)
			b.endDay(end)
		}
		m.expectFlows(b)
		m.expectOwnWorth(b)
		m.expectWholeWorth(b)
		m.expectFirstTouches(b)
		for _, by := range [][]string{{"segment"}, {"segment", "day", "place"}, {"brand", "month"}, {"city_tier"}, {}} {
			by = append(by, "currency")
			m.expect(Question{Measure: "segment-sales", By: by}, b.countSales(by))
		}
	})
}

func (m *mall) expectFlows(b *mallBatch) {
	by := []string{"brand", "day", "from_stage", "to_stage"}
	m.expect(Question{Measure: "stage-flow", By: by, Brands: mallBrands}, b.flows)

	// In the retailer's flows, the moves up to each day leave the customers that each stage had then.
	levels := mallFigures{}
	for _, cells := range m.ask(Question{Measure: "stage-flow", By: by}).Rows {
		for day := countDays(cells[1].(string)); cells[0] != "" && day <= countDays(formatInMallZone(m.Now())); day++ {
			levels.add(fmt.Sprint(cells[0], " ", formatDayNumber(day), " ", cells[2]), -float64(cells[4].(int64)))
			levels.add(fmt.Sprint(cells[0], " ", formatDayNumber(day), " ", cells[3]), float64(cells[4].(int64)))
		}
	}
	maps.DeleteFunc(levels, func(key string, n []float64) bool { return n[0] == 0 || strings.HasSuffix(key, noStage) })
	if !maps.EqualFunc(levels, b.levels, slices.Equal) {
		m.t.Errorf("the flows leave %v; want %v", levels, b.levels)
	}
	today := mallFigures{}
	for key, n := range b.levels {
		if parts := strings.Fields(key); parts[1] == formatInMallZone(m.Now()) {
			today.add(parts[0]+" "+parts[2], n...)
		}
	}
	m.expect(Question{Measure: "stages", By: []string{"brand"}, Brands: mallBrands}, today)
}

func (m *mall) expectOwnWorth(b *mallBatch) {
	m.expect(Question{Measure: "worth", By: []string{"brand", "day"}, Brands: mallBrands}, b.worth)
	m.expect(Question{Measure: "worth", By: []string{"month"}, Brands: []string{"Birch"}, From: "2024-10-20", To: "2024-11-05"},
		mallFigures{"2024-10 ": b.worth["Birch 2024-10-31 "], "2024-11 ": b.worth["Birch 2024-11-05 "]})
	m.expect(Question{Measure: "worth", Brands: []string{"Cedar"}, To: "2030-01-01"}, mallFigures{"Cedar ": b.worth["Cedar "+formatInMallZone(m.Now())+" "]})
}

func (m *mall) expectFirstTouches(b *mallBatch) {
	all, own := mallFigures{}, mallFigures{}
	b.eachCustomer(func(acts []*mallAct) {
		all.add(findMallTier(findFirstAct(acts).place, acts), 1)
		acts = slices.DeleteFunc(slices.Clone(acts), func(a *mallAct) bool {
			return !slices.ContainsFunc(a.lines, func(l mallLine) bool { return l.brand == "Alder" })
		})
		if d := b.findDealings(acts, "Alder"); d.first != nil {
			own.add(formatUTC(d.first.at)+" "+findMallTier(d.first.place, acts), 1, float64(countIf(len(d.units) > 0)), float64(countIf(len(d.units) > 1)))
		}
	})
	m.expect(Question{Measure: "customers", By: []string{"city_tier"}}, all)
	m.expect(Question{Measure: "repurchase", By: []string{"day", "city_tier"}, Brands: []string{"Alder"}}, own)
	if warnings := m.ask(Question{Measure: "customers", By: []string{"city_tier"}}).Warnings; !strings.Contains(fmt.Sprint(warnings), "without a city tier") {
		m.t.Errorf("warnings = %q; want one of the orders that go far away", warnings)
	}
}

func TestMovesFromBeforeTheUpgradeHaveNoDay(t *testing.T) {
	m := &mall{t: t, plan: openMall(t, 1).plan, groups: 1}
	var err error
	m.Rig, err = operatortest.NewRigAt(feature.DailyFlows-1, 1, m.plan, mallOpens)
	check(t, err)
	view := func(person int) {
		m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"a","brand":"Alder"`, nameInMall(person, 1))
	}
	view(1)
	check(t, m.Raise(feature.DailyFlows))
	view(2)
	view(3)
	m.expect(Question{Measure: "stage-flow", By: []string{"month"}}, mallFigures{"": {1}, "2024-10": {2}})
	a := m.ask(Question{Measure: "stage-flow", From: "2024-10-01"})
	if got := fmt.Sprint(a.Rows, a.Warnings); !strings.HasPrefix(got, "[[Alder none interested 2]] [Transitions from before feature level 7 have no date") {
		t.Errorf("rows and warnings of a period = %s", got)
	}
	for _, q := range []Question{{Measure: "worth", Brands: mallBrands}, {Measure: "stages", Brands: mallBrands}, {Measure: "stage-flow", Brands: mallBrands}} {
		if a := m.ask(q); len(a.Rows) > 0 || !strings.Contains(fmt.Sprint(a.Warnings), "policy enable brand-customers") {
			t.Errorf("%s while the switch is off = %v, %q; want no rows, and how to switch it on", q.Measure, a.Rows, a.Warnings)
		}
	}
}
