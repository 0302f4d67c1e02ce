package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// expectWholeWorth values today's customers at the end of each day, by what they had done until then.
func (m *mall) expectWholeWorth(b *mallBatch) {
	byBrand, whole := mallFigures{}, mallFigures{}
	for end := m.Now(); end > mallOpens; end -= state.Day {
		b.eachCustomer(func(acts []*mallAct) {
			acts = slices.DeleteFunc(slices.Clone(acts), func(a *mallAct) bool { return a.at > end })
			if len(acts) == 0 {
				return
			}
			index := b.findValue(b.findDealings(acts, anyBrand), end)
			whole.add(formatInMallZone(end)+" ", 1, index)
			if slices.ContainsFunc(acts, func(a *mallAct) bool { return a.kind == "sale.completed" }) { // a visit is the shop's own
				byBrand.add(" "+formatInMallZone(end)+" ", 1, index)
			}
			for _, brand := range mallBrands {
				if b.findDealings(acts, brand).first != nil {
					byBrand.add(brand+" "+formatInMallZone(end)+" ", 1, index)
				}
			}
		})
	}
	m.expect(Question{Measure: "worth", By: []string{"day"}}, whole)
	m.expect(Question{Measure: "worth", By: []string{"brand", "day"}}, byBrand)
	m.expect(Question{Measure: "worth", By: []string{"month"}, Filters: map[string]string{"brand": "Birch"}, From: "2024-10-20", To: "2024-11-05"},
		mallFigures{"2024-10 ": byBrand["Birch 2024-10-31 "], "2024-11 ": byBrand["Birch 2024-11-05 "]})
}

// openCountingMall is a mall without tenants, which counts its sales.
func openCountingMall(t *testing.T, groups int) *mall {
	m := openMall(t, groups)
	m.countSales(true)
	return m
}

func (m *mall) countSales(isOn bool) {
	m.send("policy.published", `"name":"reports","reports":{"count_sales":%t}`, isOn)
}

// sell sends a receipt of a person's loyalty number, a second after the last event.
func (m *mall) sell(person int, currency string, lines ...mallLine) {
	m.t.Helper()
	m.stepTo(m.Now() + state.Second)
	m.sellNow(person, currency, lines...)
}

func (m *mall) sellNow(person int, currency string, lines ...mallLine) {
	m.t.Helper()
	m.receipts++
	m.send("sale.completed", `"customer":[%s],"location":"web","channel":"marketplace","receipt":"%d","currency":%q,%s`,
		nameInMall(person, 0), m.receipts, currency, formatMallLines(lines))
}

func (m *mall) browse(person, side, views int) {
	m.t.Helper()
	for range views {
		m.stepTo(m.Now() + state.Second)
		m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Birch-0"`, nameInMall(person, side))
	}
}

func (m *mall) endDay() { m.stepTo((m.Now()/state.Day+1)*state.Day - 1) }

// noteWorth adds the worth that the profiles have now.
func (m *mall) noteWorth(seen mallFigures) {
	m.t.Helper()
	cells := m.ask(Question{Measure: "worth", By: []string{Total}}).Rows[0]
	amount, err := strconv.ParseFloat(cells[2].(string), 64)
	check(m.t, err)
	seen.add(fmt.Sprint(formatUTC(m.Now()), " ", cells[0]), float64(cells[1].(int64)), amount)
}

func (m *mall) expectWarning(q Question, want string) {
	m.t.Helper()
	if got := strings.Join(m.ask(q).Warnings, " "); !strings.Contains(got, want) || want == "" && got != "" {
		m.t.Errorf("warnings of %+v = %q; want %q", q, got, want)
	}
}

// With the forecast, three channels, a foreign currency, and more purchases than a timeline has room for.
func TestWorthOfEarlierDaysIsWhatItWasThen(t *testing.T) {
	inOneGroupAndFour(t, func(t *testing.T, groups int) {
		m, seen := openCountingMall(t, groups), mallFigures{}
		value := policy.Default(policy.NameValue).Value
		value.Currency = "CNY"
		m.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameValue, Value: value}, operatortest.Envelope{})
		for day := range 60 {
			m.send("exchange_rate", `"base":"USD","currency":"CNY","rate":"7.%02d","day":%q`, day, formatUTC(m.Now()))
			for i := range (day + 1) % 9 {
				m.sell(0, []string{"CNY", "USD"}[i%2], mallLine{sku: "Alder-0", units: 1 + i, price: 10 + day})
			}
			if day%20 == 3 {
				m.sell(1, "CNY", mallLine{sku: "Cedar-1", units: 1, price: 200}, mallLine{sku: "voucher", units: 1, price: -20})
				m.send("sale.completed", `"customer":[%s],"location":"bund","channel":"own_store","receipt":"visit-%d","currency":"CNY",%s`,
					nameInMall(1, 0), day, formatMallLines([]mallLine{oneAlder}))
				m.browse(1, 0, 5)
			}
			m.endDay()
			m.noteWorth(seen)
			m.stepTo(m.Now() + state.Hour)
		}
		q := Question{Measure: "worth", By: []string{"day"}, To: formatUTC(m.Now() - state.Day)}
		m.expect(q, seen)
		m.expectWarning(q, "")
	})
}

// The large first receipt is lost, and the small one of the same day is kept. The forecast must not take the first for a repeat.
func TestLostPurchaseKeepsItsBrandAndItsDay(t *testing.T) {
	m, seen := openMall(t, 1), mallFigures{}
	m.countSales(false)
	m.sell(0, "CNY", mallLine{sku: "Cedar-0", units: 1, price: 1000})
	m.browse(0, 0, 200)
	m.sell(0, "CNY", oneAlder)
	for range 2 {
		m.stepTo(m.Now() + 10*state.Day)
		m.sell(0, "CNY", mallLine{sku: "Cedar-0", units: 1, price: 10})
		m.stepTo(m.Now() + 5*state.Day)
	}
	m.endDay()
	m.noteWorth(seen)
	day := formatUTC(m.Now())
	m.stepTo(m.Now() + state.Day)
	m.expect(Question{Measure: "worth", By: []string{"day"}, From: day, To: day}, seen)

	day = formatUTC(mallOpens + 3*state.Day)
	if rows := m.ask(Question{Measure: "worth", By: []string{"day"}, Filters: map[string]string{"brand": "Cedar"}, From: day, To: day}).Rows; len(rows) != 1 {
		t.Errorf("rows of Cedar before its second sale = %v; want one", rows)
	}
}

func TestViewsThatHaveLeftTheTimelineCountFromTheEndOfTheirWeek(t *testing.T) {
	m, seen := openCountingMall(t, 1), mallFigures{}
	m.dropForecast() // and the factor for channels, which such views lose
	m.sell(0, "CNY", mallLine{sku: "Alder-0", units: 1, price: 50})
	for range 3 { // the mall opens on the last day of a week
		m.browse(0, 0, 200)
		m.endDay()
		m.noteWorth(seen)
		m.stepTo(m.Now() + 6*state.Day + state.Hour)
	}
	m.browse(0, 0, 200)
	for day, figures := range seen {
		q := Question{Measure: "worth", By: []string{"day"}, From: day[:10], To: day[:10]}
		m.expect(q, mallFigures{day: figures})
	}
}
