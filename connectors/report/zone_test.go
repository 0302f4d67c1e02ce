package report

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// The batch counts have this zone for what has no place. No location has it, and its clocks never change.
const (
	defaultZone       = "Pacific/Tongatapu"
	defaultZoneOffset = 13 * state.Hour
)

// These are 25 hours apart, so they never have the same day.
const eastmostZone, westmostZone = "Pacific/Kiritimati", "Pacific/Pago_Pago"

func newZonePolicy(zone string) *event.PolicyPublished {
	p := policy.Default(policy.NameActions).Actions
	p.Timezone = zone
	return &event.PolicyPublished{Name: policy.NameActions, Actions: p}
}

func (m *mall) setDefaultZone(zone string) {
	m.t.Helper()
	m.sendEvent("policy.published", newZonePolicy(zone), operatortest.Envelope{})
}

func TestMorningInShanghaiCountsInTheNewMonth(t *testing.T) {
	m := openMall(t, 1)
	expectWarning := func(want bool) {
		t.Helper()
		for _, measure := range []string{"worth", "stage-flow"} {
			warnings := m.ask(Question{Measure: measure, LocalDays: true}).Warnings
			if strings.Contains(fmt.Sprint(warnings), "Days are in UTC") != want {
				t.Errorf("warnings of %s = %q; want one of UTC: %t", measure, warnings, want)
			}
		}
	}
	expectWarning(true)
	m.setDefaultZone("Asia/Shanghai")
	expectWarning(false)
	m.stepTo(state.Time(countDays("2024-11-01"))*state.Day - state.Hour)
	m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Alder-0"`, nameInMall(0, 1))
	m.expect(Question{Measure: "stage-flow", By: []string{"month"}, Filters: map[string]string{"brand": "Alder"}}, mallFigures{"2024-11": {1}})
	m.expect(Question{Measure: "stage-flow", By: []string{"month"}, Brands: mallBrands}, mallFigures{"2024-11": {1}})
	m.expect(Question{Measure: "worth", By: []string{"month"}, Brands: mallBrands}, mallFigures{"2024-11 ": {1}})
}

func TestWorthSurvivesAZoneThatIsADayBehind(t *testing.T) {
	m, q := openMall(t, 1), Question{Measure: "worth", By: []string{"day"}, Brands: mallBrands}
	m.setDefaultZone(eastmostZone)
	for person := range 2 {
		m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Alder-0"`, nameInMall(person, 1))
	}
	m.setDefaultZone(westmostZone)
	m.expect(q, mallFigures{"2024-10-15 ": {2}})
	m.send("subject.erased", `"identifiers":[%s]`, nameInMall(0, 1))
	m.stepTo(m.Now() + state.Day)
	m.expect(q, mallFigures{"2024-10-16 ": {1}})
}

// Each event brings a new identifier with its link, which takes the identifier's move back. The zone changes meanwhile.
func TestMovesAreTakenBackFromTheirOwnDay(t *testing.T) {
	const people, cookie = 40, `{"type":"cookie","value":"%[1]d","authenticated":true}`
	m, lanes := openMall(t, 4), rand.New(rand.NewPCG(1, 2))
	view := func(who string, person int) {
		m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Alder-0"`, fmt.Sprintf(who, person))
	}
	deliver := func(messages int) {
		for range messages {
			_, _, err := m.Deliver(lanes.IntN)
			check(t, err)
		}
	}
	m.setDefaultZone(westmostZone)
	for person := range people {
		view(cookie, person)
	}
	m.stepTo(m.Now() + state.Second)
	m.Slow(true)
	for person := range people {
		view(`{"type":"phone","value":"%[1]d","authenticated":true},`+cookie, person)
		deliver(lanes.IntN(8))
		m.setDefaultZone([]string{eastmostZone, westmostZone}[person%2])
		deliver(1000)
	}
	m.Slow(false)
	m.stepTo(m.Now() + state.Day)
	m.expect(Question{Measure: "stage-flow", By: []string{"day"}, Brands: mallBrands}, mallFigures{"2024-10-15": {people}})
	m.expect(Question{Measure: "worth", By: []string{"day"}, Brands: mallBrands}, mallFigures{"2024-10-15 ": {people}, "2024-10-16 ": {people}})
}

func TestCancellationChangesTheDayOfItsSaleInAnyZone(t *testing.T) {
	inOneGroupAndFour(t, func(t *testing.T, groups int) {
		m := openMarketingShop(t, groups)
		guided, campaigns := Question{Measure: "guided-sales", By: []string{"day"}}, Question{Measure: "campaigns", By: []string{"day"}}
		m.openDesk()
		m.setDefaultZone(westmostZone)
		for _, brand := range []string{"Halda", "Orrin"} {
			m.apply("product", `"sku":%q,"brand":%[1]q`, brand)
			m.apply("stock.counted", `"sku":%q,"location":"east","quantity":9,"document":"1"`, brand)
		}
		m.apply("agent.status", `"staff":"mei","available":true`)
		m.apply("service.contacted", `"case":"A","medium":"phone",%s`, mallBuyer)
		m.apply("ad.shown", `"campaign":"fair","clicked":true,"currency":"EUR",%s`, mallBuyer)
		const order = `"order":"1","edit":%t,"channel":"own_online","currency":"EUR",%s,"lines":[{"line":1,"sku":"Halda","quantity":1,"unit_price":8}%s]`
		m.apply("order.placed", order, false, mallBuyer, "")
		m.expectRows(guided, "[[2024-10-03 EUR 1 8.00 0.00 8.00]]")

		m.setDefaultZone(eastmostZone)
		// Another brand's goods join the order, and are the last to leave it.
		m.apply("order.placed", order, true, mallBuyer, `,{"line":2,"sku":"Orrin","quantity":1,"unit_price":5}`)
		m.expectRows(guided, "[[2024-10-03 EUR 1 13.00 0.00 13.00]]")
		m.expectRows(campaigns, "[[2024-10-03 EUR 1 1 0.00 1 8.00 <nil>] [2024-10-04 EUR 0 0 0.00 0 5.00 <nil>]]")
		m.apply("order.cancelled", `"order":"1","document":"1","lines":[{"line":1,"sku":"Halda","quantity":1}]`)
		m.apply("order.cancelled", `"order":"1","document":"2"`)
		m.expectRows(guided, "[]")
		m.expectRows(campaigns, "[[2024-10-03  1 1 0.00 0 0.00 <nil>]]")
	})
}
