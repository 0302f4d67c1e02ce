package report

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/state"
)

// These tests are about the sales for which a journey has no room.

const journeyRoom = 32

var campaignsInEuros = Question{Measure: "campaigns", Filters: map[string]string{"currency": "EUR"}}

func (m *marketingShop) expectNoPaths() {
	m.t.Helper()
	for _, key := range m.copyStages("path") {
		if len(key.tables) > 0 {
			m.t.Errorf("%s has rows after its erasure", key.key)
		}
	}
}

func TestEarlierSalesFollowClicksAndSplitsButNotErasure(t *testing.T) {
	const sales = 1_100 // more than one step erases
	const pair = `"identifiers":[{"type":"loyalty","value":"card-1"},{"type":"session","value":"s"}]`
	m := openCreditedMall(t)
	began := m.Now()
	m.apply("identity.linked", `"rule":"login","authenticated":true,%s`, pair)
	for n := range sales {
		m.sellMug(n)
	}
	m.pass(20 * state.Day)
	m.applyAt(began, "promotion.clicked", `"campaign":"letter","session":"s"`)
	m.expectRows(campaignsInEuros, "[[letter EUR 0 1 0.00 1100 110000.00 <nil>]]")
	m.apply("identity.split", pair)
	m.expectRows(campaignsInEuros, "[]")
	m.apply("identity.linked", `"rule":"login","authenticated":true,%s`, pair)
	m.apply("subject.erased", pair)
	m.expectRows(campaignsInEuros, "[[letter EUR 0 1 0.00 1100 110000.00 <nil>]]")
	m.expectNoPaths()
}

func TestClicksDuringARenewalReachAllEarlierSales(t *testing.T) {
	m := openCreditedMall(t)
	m.apply("product", `"sku":"cap","brand":"Orrin"`)
	began := m.Now()
	m.apply("sale.completed", `"receipt":"cap","channel":"own_store","location":"east","currency":"EUR",%s,`+
		`"lines":[{"line":1,"sku":"cap","quantity":1,"unit_price":7}]`, mallBuyer)
	for n := range 200 {
		m.sellMug(n)
	}
	for _, brand := range []string{"Birch", "Halda", "Orrin"} {
		m.sendAs(brand)
		m.post(brand, began, "promotion.clicked", fmt.Sprintf(`"campaign":"%s:new",%s`, brand, mallBuyer))
		m.pass(2 * state.Millisecond)
	}
	m.pass(state.Second)
	m.expectRows(campaignsInEuros, "[[Halda:new EUR 0 1 0.00 200 20000.00 <nil>] [Orrin:new EUR 0 1 0.00 1 7.00 <nil>]]")
}

func TestEditedEarlierOrderEarnsForAFurtherBrand(t *testing.T) {
	m := openCreditedMall(t)
	for _, sku := range []string{"mug", "plain"} {
		m.apply("stock.counted", `"sku":%q,"location":"east","quantity":99,"document":"1"`, sku)
	}
	m.sendAs("Halda")
	m.apply("promotion.clicked", `"campaign":"Halda:new",%s`, mallBuyer)
	const order = `"order":"%d","channel":"own_online","currency":"EUR",%s,"lines":[{"line":1,"sku":%q,"quantity":1,"unit_price":40}]`
	for n := range journeyRoom + 1 {
		m.apply("order.placed", order, n, mallBuyer, "plain")
	}
	m.apply("order.placed", `"edit":true,`+order, 0, mallBuyer, "mug")
	m.expectRows(campaignsInEuros, "[[Halda:new EUR 0 1 0.00 1 40.00 <nil>]]")
}

// The sales that overflow a journey are on their way between groups while its identifier moves, or is erased.
func TestEarlierSalesCrossLinksAndErasures(t *testing.T) {
	const (
		persons, crossing = 40, 12

		cookie = `{"type":"cookie","value":"k-#"}`
		card   = `{"type":"loyalty","value":"card-#"}`
		phone  = `{"type":"phone","value":"p-#"}`
		email  = `{"type":"email","value":"e-#"}`
		link   = `"rule":"login","authenticated":true,"identifiers":`
	)
	m := openMarketingShop(t, 4)
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true}`)
	post := func(person int, kind, fields string) {
		m.ids++
		m.post(fmt.Sprint(m.ids), m.Now(), kind, strings.ReplaceAll(fields, "#", fmt.Sprint(person)))
	}
	sell := func(person, sales int) {
		for range sales {
			post(person, "sale.completed", fmt.Sprintf(`"receipt":"%d","channel":"own_store","location":"east","currency":"EUR","customer":[%s],`+
				`"lines":[{"line":1,"sku":"mug","quantity":1,"unit_price":100}]`, m.ids, cookie))
			for range m.lanes.IntN(8) {
				_, _, err := m.Deliver(m.lanes.IntN)
				check(t, err)
			}
		}
	}
	for person := range persons {
		post(person, "promotion.clicked", `"campaign":"letter","customer":[`+phone+`]`)
		post(person, "identity.linked", link+"["+phone+","+email+"]")
		post(person, "identity.linked", link+"["+card+","+cookie+"]")
		m.pass(state.Second)
		sell(person, journeyRoom+crossing)
		post(person, "identity.linked", link+"["+card+","+phone+"]")
		m.pass(state.Second)
	}
	const sales = persons * (journeyRoom + crossing)
	m.expectRows(campaignsInEuros, fmt.Sprintf("[[letter EUR 0 %d 0.00 %d %[2]d00.00 <nil>]]", persons, sales))
	for person := range persons {
		sell(person, crossing)
		post(person, "subject.erased", `"identifiers":[`+cookie+`]`)
		m.pass(state.Second)
	}
	m.expectNoPaths()
}
