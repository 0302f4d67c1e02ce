package report

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

const mallBuyer = `"customer":[{"type":"loyalty","value":"card-1"}]`

var byCampaignOnly = Question{Measure: "campaigns"}

func openCreditedMall(t *testing.T) *marketingShop {
	m := openMarketingShop(t, 2)
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true}`)
	m.apply("product", `"sku":"mug","brand":"Halda"`)
	return m
}

func (m *marketingShop) sellMug(receipt int) {
	m.t.Helper()
	m.apply("sale.completed", `"receipt":"%d","channel":"own_store","location":"east","currency":"EUR",%s,"lines":[{"line":1,"sku":"mug","quantity":1,"unit_price":100}]`, receipt, mallBuyer)
}

func (m *marketingShop) expectWarning(q Question, want string) {
	m.t.Helper()
	if got := strings.Join(m.ask(q).Warnings, " "); !strings.Contains(got, want) || want == "" && got != "" {
		m.t.Errorf("warnings of %s = %q; want %q", q.Measure, got, want)
	}
}

// The floods also make the sale's credit final, before the brand's last click arrives.
func TestOtherBrandsDisplaceNoTouch(t *testing.T) {
	m, halda := openCreditedMall(t), Question{Measure: "campaigns", Brands: []string{"Halda"}}
	flood := func() {
		for n := range 500 {
			m.sendAs(fmt.Sprint("brand-", min(n, 350)))
			m.apply("ad.shown", `"campaign":"brand-%d:sale","clicked":true,%s`, min(n, 350), mallBuyer)
		}
		m.sendAs("Halda")
	}
	m.sendAs("Halda")
	m.apply("ad.shown", `"campaign":"Halda:early",%s`, mallBuyer)
	clicked := m.Now()
	flood()
	m.sellMug(1)
	m.expectRows(halda, "[[Halda:early EUR 1 0 0.00 1 100.00 <nil>]]")
	flood()
	m.applyAt(clicked, "promotion.clicked", `"campaign":"Halda:late",%s`, mallBuyer)
	m.expectRows(halda, "[[Halda:early  1 0 0.00 0 0.00 <nil>] [Halda:late EUR 0 1 0.00 1 100.00 <nil>]]")
	m.expectWarning(halda, "")
}

func TestOwnerOfACampaignWithAColon(t *testing.T) {
	for _, test := range []struct{ name, record, source, want string }{
		{"Sale: Black Friday", "", "web", ""},
		{"mall:summer", "", "urn:mall:web", ""},
		{"Halda:new", "", "Halda:web", "Halda"},
		{"Halda:new", "", "web", ""},
		{"Halda:new", "", "Orrin:web", ""},
		{"Halda:new", `"brands":["Halda"]`, "web", "Halda"},
		{"Halda:new", `"brands":[]`, "Halda:web", ""},
		{"Halda:new", `"brands":["Halda"],"deleted":true`, "web", ""},
	} {
		m := openCreditedMall(t)
		if test.record != "" {
			m.apply("campaign", `"campaign":%q,%s`, test.name, test.record)
		}
		m.source = test.source
		m.apply("promotion.clicked", `"campaign":%q,%s`, test.name, mallBuyer)
		m.apply("campaign.spent", `"campaign":%q,"day":"2024-10-04","cost":50,"currency":"EUR"`, test.name)
		m.sellMug(1)
		m.expectRows(Question{Measure: "campaigns", By: []string{"brand"}}, fmt.Sprintf("[[%s EUR 0 1 50.00 1 100.00 2.00]]", test.want))
	}
}

func TestErasureDeletesTheMostPaths(t *testing.T) {
	m := openCreditedMall(t)
	for n := range 2_001 {
		m.sendAs(fmt.Sprint("brand-", n))
		m.apply("ad.shown", `"campaign":"brand-%d:sale",%s`, n, mallBuyer)
	}
	m.expectWarning(Question{Measure: "campaigns", Brands: []string{"brand-1999"}}, "")
	m.expectWarning(Question{Measure: "campaigns", Brands: []string{"brand-2000"}}, "more campaign touches than can be stored")
	m.apply("subject.erased", `"identifiers":[{"type":"loyalty","value":"card-1"}]`)
	m.expectNoPaths()
	if got := m.Forgotten["campaign_touches"]; got != 1 {
		t.Errorf("%d touches were forgotten; want 1", got)
	}
}

func TestLongestCampaignNamesFit(t *testing.T) {
	m := openMarketingShop(t, 2)
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true,"media_model":"linear"}`)
	for n := range 60 {
		name := fmt.Sprintf("%01024d", n)
		m.apply("campaign", `"campaign":%q,"brands":[%q]`, name[600:], name)
		m.apply("ad.shown", `"campaign":%q,"platform":%[1]q,"medium":%[1]q,%s`, name, mallBuyer)
		m.apply("campaign.spent", `"campaign":%q,"platform":%[1]q,"day":"2024-10-04","cost":1,"currency":"EUR"`, name)
	}
	m.sellMug(1)
	m.expectRows(Question{Measure: "campaigns", By: []string{Total}}, "[[EUR 60 0 60.00 1 100.00 1.666667]]")
}

func TestLongPathsKeepTheirClickAndWarn(t *testing.T) {
	m := openCreditedMall(t)
	m.apply("promotion.clicked", `"campaign":"letter",%s`, mallBuyer)
	for range 120 {
		m.apply("ad.shown", `"campaign":"video",%s`, mallBuyer)
	}
	m.sellMug(1)
	m.expectRows(byCampaignOnly, "[[letter EUR 0 1 0.00 1 100.00 <nil>] [video  120 0 0.00 0 0.00 <nil>]]")
	m.expectWarning(byCampaignOnly, "more campaign touches than can be stored")
}

func TestRevenueFollowsSplitsButNotErasure(t *testing.T) {
	m, total := openCreditedMall(t), Question{Measure: "campaigns", Filters: map[string]string{"currency": "EUR"}}
	pair := func(n int) string {
		return fmt.Sprintf(`"identifiers":[{"type":"loyalty","value":"card-1"},{"type":"session","value":"s-%d"}]`, n)
	}
	for n := range 30 { // more than a chain of messages may have
		m.apply("promotion.clicked", `"campaign":"k-%d","session":"s-%[1]d"`, n)
		m.apply("identity.linked", `"rule":"login","authenticated":true,%s`, pair(n))
	}
	m.sellMug(1)
	m.pass(state.Minute)
	m.expectRows(total, "[[k-29 EUR 0 1 0.00 1 100.00 <nil>]]")
	m.apply("identity.split", "%s", pair(29))
	m.pass(state.Minute)
	m.expectRows(total, "[[k-28 EUR 0 1 0.00 1 100.00 <nil>]]")
	m.apply("subject.erased", `"identifiers":[{"type":"loyalty","value":"card-1"}]`)
	m.pass(state.Minute)
	m.expectRows(total, "[[k-28 EUR 0 1 0.00 1 100.00 <nil>]]")
	paths := 0
	for _, key := range m.copyStages("path") {
		paths += len(key.tables)
	}
	if paths != 1 {
		t.Errorf("%d identifiers have paths after the erasure; want the one that was split off", paths)
	}
}

func TestEditedOrderEarnsForAFurtherBrand(t *testing.T) {
	m := openCreditedMall(t)
	for _, sku := range []string{"mug", "plain"} {
		m.apply("stock.counted", `"sku":%q,"location":"east","quantity":9,"document":"1"`, sku)
	}
	m.sendAs("Halda")
	m.apply("promotion.clicked", `"campaign":"Halda:new",%s`, mallBuyer)
	place := func(more, sku string) {
		m.apply("order.placed", `"order":"A","channel":"own_online","currency":"EUR",%s%s,"lines":[{"line":1,"sku":"plain","quantity":1,"unit_price":5},`+
			`{"line":2,"sku":%q,"quantity":1,"unit_price":40}]`, mallBuyer, more, sku)
	}
	place("", "plain")
	m.expectRows(byCampaignOnly, "[[Halda:new  0 1 0.00 0 0.00 <nil>]]")
	place(`,"edit":true`, "mug")
	m.expectRows(byCampaignOnly, "[[Halda:new EUR 0 1 0.00 1 40.00 <nil>]]")
	m.apply("order.cancelled", `"order":"A"`)
	m.expectRows(byCampaignOnly, "[[Halda:new  0 1 0.00 0 0.00 <nil>]]")
}

func TestReturnKeepsTheRestOfGoodsThatGotABrandSince(t *testing.T) {
	m := openCreditedMall(t)
	m.apply("stock.counted", `"sku":"new","location":"east","quantity":9,"document":"1"`)
	m.apply("promotion.clicked", `"campaign":"letter",%s`, mallBuyer)
	const sale = `"location":"east","currency":"EUR",` + mallBuyer + `,"lines":[{"line":1,"sku":"new","quantity":2,"unit_price":50}]`
	const back = `"location":"east","lines":[{"line":1,"sku":"new","quantity":1}]`
	day := formatMallDay("east", m.Now())
	m.apply("sale.completed", `"receipt":"1","channel":"own_store",%s`, sale)
	m.apply("order.placed", `"order":"A","channel":"own_online",%s`, sale)
	m.apply("order.shipped", `"order":"A","document":"1"`)
	m.apply("product", `"sku":"new","brand":"Halda"`)
	m.apply("return.received", `"document":"back-1","receipt":"1","receipt_location":"east","receipt_day":%q,%s`, day, back)
	m.expectRows(byCampaignOnly, "[[letter EUR 0 1 0.00 2 150.00 <nil>]]")
	m.pass(40 * state.Day)
	m.apply("return.received", `"document":"back-2","order":"A",%s`, back)
	m.expectRows(byCampaignOnly, "[[letter EUR 0 1 0.00 2 100.00 <nil>]]")
}

func TestSpendIsReplacedAndNeverConverted(t *testing.T) {
	m := openMarketingShop(t, 1)
	spend := func(at state.Time, fields string) {
		m.post("the same id", at, "campaign.spent", `"campaign":"autumn",`+fields)
	}
	spend(m.Now(), `"day":"2024-10-03","cost":50,"currency":"EUR"`)
	spend(m.Now(), `"day":"2024-10-03","cost":45,"currency":"EUR"`)
	spend(m.Now()-state.Hour, `"day":"2024-10-03","cost":99,"currency":"EUR"`)
	m.apply("promotion.viewed", `"campaign":"autumn"`)
	m.expectRows(byCampaignOnly, "[[autumn EUR 1 0 45.00 0 0.00 0.00]]")
	spend(m.Now(), `"day":"2024-10-03","cost":7,"currency":"USD"`)
	m.expectRows(byCampaignOnly, "[[autumn  1 0 0.00 0 0.00 <nil>] [autumn EUR 0 0 45.00 0 0.00 0.00] [autumn USD 0 0 7.00 0 0.00 0.00]]")
	spend(m.Now(), `"day":"2024-10-03","cost":0,"currency":"USD"`)
	m.expectRows(byCampaignOnly, "[[autumn EUR 1 0 45.00 0 0.00 0.00]]")
	m.expectWarning(byCampaignOnly, "anabranch policy enable credit")

	var codes []string
	m.Emitted = func(r *operators.Record) { codes = append(codes, operatortest.DeadLetterOf(r).Code) }
	spend(m.Now(), `"day":"3.10.2024","cost":1,"currency":"EUR"`)
	m.apply("ad.shown", `"campaign":"autumn","cost":1`)
	if got, want := fmt.Sprint(codes), "[spend_invalid]"; got != want {
		t.Errorf("dead letters = %s; want %s", got, want)
	}
	m.expectRows(byCampaignOnly, "[[autumn EUR 2 0 45.00 0 0.00 0.00]]")
}

func TestClickWeightOfAPublishedPolicyStays(t *testing.T) {
	m := openMarketingShopAt(t, feature.CampaignReports-1, 1)
	media := Question{Measure: "credits", By: []string{"account"}, Filters: map[string]string{"role": "media"}}
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true}`)
	check(t, m.Raise(feature.Newest))
	m.apply("product.viewed", `"sku":"mug","url":"https://shop.example/?utm_source=news&utm_medium=email",%s`, mallBuyer)
	m.apply("ad.shown", `"medium":"video",%s`, mallBuyer)
	m.sellMug(1)
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true,"saved_points":4}`)
	m.sellMug(2)
	m.expectRows(media, "[[media:video EUR 20.00]]")
	m.apply("policy.published", `"name":"credit","credit":{"enabled":true,"click_weight":4,"media_model":"linear"}`)
	m.sellMug(3)
	m.expectRows(media, "[[media:email EUR 8.00] [media:video EUR 22.00]]")
}

func TestCreditAndPointsHaveLocalDays(t *testing.T) {
	m := openCreditedMall(t)
	m.pass(20 * state.Hour) // it is the next day in the east
	m.sellMug(1)
	m.apply("staff.assisted", `"staff":"lin","kind":"contact_captured","location":"east",%s`, mallBuyer)
	m.expectRows(Question{Measure: "credits", By: []string{"day"}}, "[[2024-10-05 EUR 100.00]]")
	m.expectRows(Question{Measure: "points", By: []string{"day"}}, "[[2024-10-05 1]]")
}
