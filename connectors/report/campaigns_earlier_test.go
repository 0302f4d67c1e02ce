package report

import (
	"fmt"
	"testing"

	"anabranch.dev/state"
)

// These tests are about the sales for which a journey has no room.

const journeyRoom = 32

var campaignsInEuros = Question{Measure: "campaigns", Filters: map[string]string{"currency": "EUR"}}

func formatMugSale(card, receipt int) string {
	return fmt.Sprintf(`"receipt":"%d-%d","channel":"own_store","location":"east","currency":"EUR","customer":[{"type":"loyalty","value":"card-%[1]d"}],`+
		`"lines":[{"line":1,"sku":"mug","quantity":1,"unit_price":100}]`, card, receipt)
}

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
	const persons, crossing = 24, 3
	m := openMarketingShop(t, 4)
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true}`)
	cross := func(card, first int, kind, fields string) {
		for n := range crossing {
			m.post(fmt.Sprint("sale-", card, "-", first+n), m.Now(), "sale.completed", formatMugSale(card, first+n))
		}
		for range card {
			_, _, err := m.Deliver(m.lanes.IntN)
			check(t, err)
		}
		m.post(fmt.Sprint(kind, card), m.Now(), kind, fmt.Sprintf(`%s"identifiers":[{"type":"loyalty","value":"card-%d"},{"type":"phone","value":"p-%[2]d"}]`, fields, card))
		m.pass(state.Second)
	}
	for card := range persons {
		m.apply("promotion.clicked", `"campaign":"letter","customer":[{"type":"phone","value":"p-%d"}]`, card)
		for n := range journeyRoom + 1 {
			m.apply("sale.completed", "%s", formatMugSale(card, n))
		}
		cross(card, 100, "identity.linked", `"rule":"login","authenticated":true,`)
	}
	const sales = persons * (journeyRoom + 1 + crossing)
	m.expectRows(campaignsInEuros, fmt.Sprintf("[[letter EUR 0 %d 0.00 %d %[2]d00.00 <nil>]]", persons, sales))
	for card := range persons {
		cross(card, 200, "subject.erased", "")
	}
	m.expectNoPaths()
}
