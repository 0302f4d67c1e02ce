package report

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// lookUp returns nil if the brand does not know the identifier.
func (m *mall) lookUp(key, brand string) *customer.View {
	m.t.Helper()
	place, _ := m.Query("identifier", "place", key, &operators.NoQuestion{})
	status, _ := place.(*identity.Status)
	if status == nil || status.Home == "" || status.Excluded != "" {
		return nil
	}
	answer, err := m.Query(stageOfHomes, "customer", status.Home, &customer.Question{Identifier: key, Brand: brand})
	check(m.t, err)
	if v := answer.(*customer.View); v.BrandCustomer != "" {
		return v
	}
	return nil
}

// listEntries returns the directory's entries of a brand, or with "" of all, by id.
func (m *mall) listEntries(brand string) (ids []string, entries []brandrecord.Entry) {
	for _, id := range m.listKeys("brand_directory") {
		answer, _ := m.Query("brand_directory", "entry", id, &operators.NoQuestion{})
		if e, _ := answer.(*brandrecord.Entry); e != nil && (brand == "" || e.Brand == brand) {
			ids, entries = append(ids, id), append(entries, *e)
		}
	}
	return ids, entries
}

// showBrand returns all that a brand can learn of its customers, a line for each answer.
func (m *mall) showBrand(brand string) (lines []string) {
	for _, x := range ListMeasures(m.plan) {
		if x.ForBrands && x.Role == "customers" {
			by := slices.DeleteFunc(x.Dimensions, func(name string) bool { return name == "segment" })
			for _, by := range [][]string{by, {Total}} {
				a := m.ask(Question{Measure: x.Name, By: by, Brands: []string{brand}})
				lines = append(lines, fmt.Sprint(x.Name, a.Rows, a.Totals, a.Warnings, a.Limits))
			}
		}
	}
	ids, entries := m.listEntries(brand)
	for i, e := range entries {
		v := m.lookUp(e.Identifier, brand)
		isListed := e.Listing.Customer != ""
		if isListed != (v.BrandCustomer == ids[i]) {
			m.t.Errorf("%s is listed: %t, but a lookup gives %s", ids[i], isListed, v.BrandCustomer)
		}
		e.Listing.Customer, v.Profile.Customer = "", "" // the retailer's ids
		text, err := wire.MarshalJSON(v)
		check(m.t, err)
		lines = append(lines, fmt.Sprint(ids[i], e.Listing, string(text)))
	}
	return lines
}

// shopElsewhere has an identifier buy from many other brands, and give or refuse consent to some.
func (m *mall) shopElsewhere(who string, first, brands int) {
	var lines []mallLine
	for i := first; i < first+brands; i++ {
		lines = append(lines, mallLine{sku: fmt.Sprint("other-", i), units: 1, price: 9})
		m.send("product", `"sku":"other-%d","brand":"other-%[1]d","category":"o%[1]d"`, i)
	}
	for some := range slices.Chunk(lines, 100) {
		m.send("sale.completed", `"customer":[%s],"location":"jiaxing","channel":"own_store","receipt":%q,"currency":"CNY",%s`,
			who, fmt.Sprint(first, brands, some[0].sku), formatMallLines(some))
	}
	for i := range min(brands, 70) {
		m.send("consent.changed", `"identifiers":[%s],"purpose":"marketing","brand":"other-%d","granted":%t`, who, first+i, i < 66)
	}
}

func TestBrandIsUnaffectedByOtherBrands(t *testing.T) {
	const brand = "Alder"
	inOneGroupAndFour(t, func(t *testing.T, groups int) {
		alone, among := openMall(t, groups), openMall(t, groups)
		compare := func(when string) {
			t.Helper()
			want, got := alone.showBrand(brand), among.showBrand(brand)
			if len(got) != len(want) {
				t.Fatalf("%s: %d answers; alone it has %d", when, len(got), len(want))
			}
			for i := range want {
				if got[i] != want[i] {
					t.Fatalf("%s:\n%s\nalone it is\n%s", when, got[i], want[i])
				}
			}
		}
		both := func(id, kind, fields string, args ...any) {
			t.Helper()
			for _, m := range []*mall{alone, among} {
				m.stepTo(m.Now() + 2*state.Minute)
				m.sendIn(operatortest.Envelope{ID: id}, kind, fmt.Sprintf(fields, args...))
				m.stepTo(m.Now() + 2*state.Minute)
			}
		}
		// The other brands know person 0 first, and by the identifier that then moves to the other's home.
		among.shopElsewhere(nameInMall(0, 0), 0, 1000)
		among.shopElsewhere(nameInMall(1, 1), 0, 70)
		among.Peak.Work = alone.Peak.Work // the lines of a large sale may exceed the budget
		both("grant", "consent.changed", `"identifiers":[%s],"purpose":"marketing","granted":true`, nameInMall(1, 1))
		both("own grant", "consent.changed", `"identifiers":[%s],"purpose":"marketing","brand":%q,"granted":true`, nameInMall(0, 0), brand)
		regroupings := 0
		for n, a := range planMallActs(11) {
			if a.person < 2 && a.lines == nil {
				regroupings++
			}
			among.play(a, a.lines)
			own := slices.DeleteFunc(slices.Clone(a.lines), func(l mallLine) bool { return l.brand != brand })
			if len(own) > 0 || a.lines == nil {
				alone.play(a, own)
			}
			if n == 200 {
				check(t, among.Peak.CheckBudget())
				among.stepTo(among.Now() + state.Minute)
				among.shopElsewhere(nameInMall(1, 1), 70, 70)
				among.stepTo(among.Now() + state.Minute)
				alone.stepTo(among.Now())
				compare("on the way")
			}
		}
		if regroupings < 4 {
			t.Fatalf("persons 0 and 1 have merged or split %d times; want a load with more", regroupings)
		}
		alone.stepTo(among.Now())
		both("link", "identity.linked", `"identifiers":[%s,%s],"rule":"login","authenticated":true`, nameInMall(0, 0), nameInMall(0, 1))
		// One event brings a new identifier's first fact, and its link to a home that is large only among the others.
		for i, typ := range []string{"phone", "email", "device"} {
			both(typ, "product.viewed", `"customer":[{"type":%q,"value":"0","authenticated":true},{"type":"cookie","value":"0","authenticated":true}],
				"channel":"own_online","sku":"Alder-%d"`, typ, i%2)
		}
		compare("at the end")
		if v := among.lookUp("loyalty:0", brand); v == nil || len(v.Profile.Bought) == 0 || len(v.Profile.Consents) != 1 {
			t.Errorf("person 0 = %+v; want purchases, and the brand's consent", v)
		}
		if other := among.lookUp("loyalty:0", "other-999"); other == nil || other.BrandCustomer == among.lookUp("loyalty:0", brand).BrandCustomer {
			t.Errorf("another brand sees person 0 as %+v; want an id of its own", other)
		}

		both("erase", "subject.erased", `"identifiers":[%s]`, nameInMall(0, 1))
		compare("after an erasure")
		check(t, among.Peak.CheckBudget())
		isErased := func(key string) bool { return strings.HasSuffix(key, ":0") }
		_, entries := among.listEntries("")
		if slices.ContainsFunc(entries, func(e brandrecord.Entry) bool { return isErased(e.Identifier) }) {
			t.Error("the directory still has person 0")
		}
		if homes := among.listKeys(stageOfHomes); slices.ContainsFunc(homes, isErased) {
			t.Errorf("person 0 still has rows or timers, among %v", homes)
		}
		if rows := among.ask(Question{Measure: "worth", Brands: []string{"other-999"}}).Rows; len(rows) > 0 {
			t.Errorf("a brand that only person 0 knew is worth %v", rows)
		}
	})
}

// Facts, links, splits and an exclusion overtake the records of two identifiers, of which one makes its home large.
func TestRecordsMeetMessagesInFlight(t *testing.T) {
	for seed := range uint64(4) {
		m, random, views := openMall(t, 4), rand.New(rand.NewPCG(seed, 1)), int64(0)
		m.shopElsewhere(nameInMall(0, int(seed%2)), 0, 140)
		deliver := func(most int) {
			for more := true; more && most > 0; most-- {
				effects, delivered, err := m.Deliver(random.IntN)
				m.checkEffects(effects, err)
				more = delivered
			}
		}
		const device = `{"type":"device","value":"0"}`
		m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Birch-0"`, device)
		m.send("identity.linked", `"identifiers":[%s,%s],"rule":"login","authenticated":true`, nameInMall(0, 0), device)
		m.Slow(true)
		for n := range 41 {
			m.Skip(state.Millisecond)
			if n%4 == 0 { // the last of these is a link
				kind, proof := []string{"identity.linked", "identity.split"}[n/4%2], []string{`,"authenticated":true`, ""}[n/4%2]
				m.send(kind, `"identifiers":[%s,%s],"rule":"login"%s`, nameInMall(0, 0), nameInMall(0, 1), proof)
				// A split keeps both sides in one home. A smaller key makes all their records move.
				m.send("identity.linked", `"identifiers":[%s,{"type":"cookie","value":"-%d"}],"rule":"login"`,
					nameInMall(0, 0), 99-n)
			} else {
				m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Alder-0"`, nameInMall(0, random.IntN(2)))
				views++
			}
			deliver(random.IntN(60))
		}
		m.send("staff", `"staff":"lin","location":"bund","role":"guide","own":[%s]`, device)
		deliver(1 << 20)
		m.Slow(false)
		// An employee's identifier leaves its customer at its next event.
		m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Birch-0"`, device)
		m.stepTo(m.Now() + state.Minute)
		if homes := m.listKeys(stageOfHomes); !slices.Equal(homes, []string{"cookie:-59"}) {
			t.Errorf("seed %d: the homes are %v; want only that of the smallest key", seed, homes)
		}

		brands := []string{"Alder", "Birch", "other-0", "other-139"}
		m.expect(Question{Measure: "worth", Brands: brands}, mallFigures{"Alder ": {1}, "other-0 ": {1}, "other-139 ": {1}})
		m.expect(Question{Measure: "stages", By: []string{"brand"}, Brands: brands},
			mallFigures{"Alder interested": {1}, "other-0 purchased": {1}, "other-139 purchased": {1}})
		if v := m.lookUp("cookie:0", "Alder"); v.Profile.Interests[0].Viewed != views {
			t.Errorf("seed %d: %d views; want %d", seed, v.Profile.Interests[0].Viewed, views)
		}
		m.showBrand("Alder") // compares the list with lookups
	}
}

func TestOtherBrandsRefusalsDoNotReachABrand(t *testing.T) {
	m := openMall(t, 1)
	consent := func(fields string, args ...any) {
		m.Skip(state.Second)
		m.send("consent.changed", `"identifiers":[{"type":"email","value":"e"}],`+fields, args...)
	}
	isAllowed := func() bool {
		return event.ConsentsAt(feature.Newest, m.lookUp("email:e", "Alder").Profile.Consents).AllowsMarketing("email", "Alder")
	}
	m.send("product.viewed", `"customer":[{"type":"email","value":"e"}],"channel":"own_online","sku":"Alder-0"`)
	consent(`"purpose":"marketing","granted":true`)
	for i := range 70 { // the identifier has no room for the last ones, and refuses all marketing instead
		consent(`"purpose":"marketing","brand":"other-%d","granted":false`, i)
	}
	m.expect(Question{Measure: "customers", By: []string{Total}, Brands: []string{"Alder"}}, mallFigures{"": {1, 1, 1, 1}})
	if !isAllowed() {
		t.Error("other brands' refusals have withdrawn a consent for all brands")
	}
	consent(`"purpose":"marketing","brand":"Alder","medium":"email","granted":false`)
	for i := range 40 {
		consent(`"purpose":"purpose-%d","brand":"Alder","granted":true`, i)
	}
	if isAllowed() || m.Forgotten["brand_consents"] == 0 {
		t.Errorf("marketing is allowed: %t, after %d consents were dropped; want the brand's refusal to outlast its limit", isAllowed(), m.Forgotten["brand_consents"])
	}
}

// The fact arrives before the link, in a small home and in one that other brands have made large.
func TestIdentifierThatComesWithItsLinkIsNoNewCustomer(t *testing.T) {
	inOneGroupAndFour(t, func(t *testing.T, groups int) {
		m, cookie := openMall(t, groups), `{"type":"cookie","value":"%[1]d","authenticated":true}`
		m.shopElsewhere(nameInMall(1, 1), 0, 140)
		for person := range 2 {
			for _, who := range []string{cookie, `{"type":"phone","value":"%[1]d","authenticated":true},` + cookie, `{"type":"account","value":"%[1]d","authenticated":true},` + cookie} {
				m.stepTo(m.Now() + state.Second)
				m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Alder-0"`, fmt.Sprintf(who, person))
			}
		}
		m.stepTo(m.Now() + state.Second)
		m.expect(Question{Measure: "stage-flow", Brands: []string{"Alder"}}, mallFigures{"Alder none interested": {2}})
	})
}

func TestCrowdedBrandFollowsWithinAMinute(t *testing.T) {
	m := openMall(t, 4)
	const cookies = 260
	for i := range cookies {
		m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Alder-0"`, nameInMall(i, 1))
	}
	for i := range cookies {
		m.send("identity.linked", `"identifiers":[{"type":"account","value":"a"},%s],"rule":"login","authenticated":true`, nameInMall(i, 1))
		m.stepTo(m.Now() + 100*state.Millisecond)
	}
	m.stepTo(m.Now() + 2*state.Minute)
	m.send("sale.completed", `"customer":[%s],"location":"bund","channel":"own_store","receipt":"1","currency":"CNY",%s`,
		nameInMall(5, 1), formatMallLines([]mallLine{{sku: "Alder-1", units: 1, price: 9}}))
	m.stepTo(m.Now() + state.Minute)
	m.expect(Question{Measure: "stage-flow", Brands: mallBrands},
		mallFigures{"Alder none interested": {cookies}, "Alder interested none": {cookies - 1}, "Alder interested purchased": {1}})
	m.expect(Question{Measure: "worth", Brands: mallBrands}, mallFigures{"Alder ": {1}})
	if v := m.lookUp("account:a", "Alder"); len(v.Timeline) != 100 || v.Timeline[0].SKU != "Alder-1" || v.Profile.Interests[0].Viewed != cookies {
		t.Errorf("the customer = %+v; want all views, and the sale first in a full timeline", v)
	}
}

func TestWorthWaitsForARateAndLapses(t *testing.T) {
	m := openMall(t, 1)
	p := m.dropForecast()
	p.Currency, p.Worth = "CNY", event.EngagementWorth{Spent: state.One}
	m.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameValue, Value: p}, operatortest.Envelope{})
	m.send("sale.completed", `"customer":[%s],"location":"bund","channel":"own_store","receipt":"1","currency":"USD",%s`,
		nameInMall(0, 0), formatMallLines([]mallLine{{sku: "Alder-0", units: 1, price: 10}}))
	q := Question{Measure: "worth", Brands: mallBrands}
	m.expect(q, mallFigures{"Alder CNY": {1, 0}})
	m.send("exchange_rate", `"base":"USD","currency":"CNY","day":"2024-10-01","rate":"7"`)
	m.stepTo(m.Now() + state.Hour)
	m.expect(q, mallFigures{"Alder CNY": {1, 70}})
	m.stepTo(mallOpens + 800*state.Day)
	m.expect(q, mallFigures{"Alder CNY": {1, 0}})
	m.expect(Question{Measure: "stage-flow", By: []string{"day", "to_stage"}, Brands: mallBrands}, mallFigures{"2024-10-16 purchased": {1}, "2025-10-22 none": {1}})
}

func TestBrandHasNoSegments(t *testing.T) {
	m := openMall(t, 1)
	_, err := Compute(t.Context(), Source{m.plan, m}, Question{Measure: "stages", By: []string{"segment"}, Brands: mallBrands}, nil)
	if !errors.Is(err, ErrQuestion) {
		t.Errorf("stages by segment for a brand: error %v; want a refusal", err)
	}
}
