package report

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// openShirtShop has the style oxford in the sizes S, M and L. The store has 1 of S and 2 of M.
func openShirtShop(t *testing.T, groups int) *marketingShop {
	m := openMarketingShop(t, groups)
	for _, size := range []string{"S", "M", "L"} {
		m.addShirt("halda", size, "")
	}
	m.apply("stock.counted", `"sku":"halda-S","location":"harbour","pool":"floor","quantity":1,"document":"1"`)
	m.apply("stock.counted", `"sku":"halda-M","location":"harbour","pool":"back","quantity":2,"document":"1"`)
	return m
}

func (m *marketingShop) addShirt(brand, size, more string) {
	m.t.Helper()
	m.apply("product", `"sku":"%s-%s","brand":%q,"category":"shirts","style":"oxford",`+
		`"variant":[{"name":"size","value":%q}]%s`, brand, size, brand, size, more)
}

func (m *marketingShop) listUnmet(q Question) string {
	m.t.Helper()
	m.pass(state.Second)
	q.Measure, q.By = "unmet-demand", []string{"brand", "category", "sku", "place"}
	view := offerView{mallView{m.copyStages("inventory"), m.broadcasts}, m.Rig}
	a, err := Compute(m.t.Context(), Source{m.plan, view}, q, nil)
	check(m.t, err)
	return fmt.Sprint(a.Rows)
}

func TestEnquiryForAStyleIsUnmetIfItsVariantsLackTheUnits(t *testing.T) {
	const (
		elsewhere = `"sku":"oxford","location":"airport"`
		known     = elsewhere + `,"customer":[{"type":"email","value":"a@example.org"}]`
		once      = "[[halda shirts oxford airport 1 1 1]]"
	)
	for name, test := range map[string]struct {
		prepare   func(*marketingShop)
		enquiries []string
		want      string
	}{
		"a size is here":            {nil, []string{`"sku":"oxford","location":"harbour"`}, "[]"},
		"the sizes together do":     {nil, []string{`"sku":"oxford","location":"harbour","quantity":3`}, "[]"},
		"no size is here":           {nil, []string{elsewhere}, once},
		"anonymous people ask":      {nil, []string{elsewhere, elsewhere}, "[[halda shirts oxford airport 2 2 2]]"},
		"a customer asks twice":     {nil, []string{known, known}, "[[halda shirts oxford airport 1 0 1]]"},
		"two brands share the code": {func(m *marketingShop) { m.addShirt("other", "M", "") }, []string{elsewhere}, "[]"},
		"too few are here": {nil, []string{`"sku":"oxford","location":"harbour","quantity":4`},
			"[[halda shirts oxford harbour 1 1 4]]"},
		"too few are in the pool": {nil, []string{`"sku":"oxford","location":"harbour","pool":"floor","quantity":2`},
			"[[halda shirts oxford harbour 1 1 2]]"},
		"the code has its brand": {func(m *marketingShop) { m.addShirt("other", "M", "") },
			[]string{`"sku":"other:oxford","location":"harbour"`}, "[[other shirts other:oxford harbour 1 1 1]]"},
		"the parent record has no stock": {func(m *marketingShop) {
			m.apply("product", `"sku":"oxford","brand":"halda","category":"shirts","without_stock":true`)
		}, []string{elsewhere}, once},
		"stock is kept under the style's code": {func(m *marketingShop) {
			m.apply("stock.counted", elsewhere+`,"quantity":1,"document":"1"`)
		}, []string{elsewhere}, "[]"},
		"a size needs no stock": {func(m *marketingShop) { m.addShirt("halda", "XL", `,"without_stock":true`) },
			[]string{elsewhere}, "[]"},
		"the style is too large": {func(m *marketingShop) {
			for i := range 254 {
				m.addShirt("halda", fmt.Sprint(i), "")
			}
		}, []string{elsewhere}, "[]"},
	} {
		for _, groups := range []int{1, 3} {
			t.Run(fmt.Sprint(name, " in ", groups), func(t *testing.T) {
				m := openShirtShop(t, groups)
				if test.prepare != nil {
					test.prepare(m)
				}
				for _, fields := range test.enquiries {
					m.apply("stock.asked", "%s", fields)
				}
				if got := m.listUnmet(Question{}); got != test.want {
					t.Errorf("unmet demand = %s; want %s", got, test.want)
				}
			})
		}
	}
}

// A proposal for the style's code would find no stock under it, and advise the store to list what it already sells.
func TestUnmetStyleIsNoDemandForProposals(t *testing.T) {
	m := openShirtShop(t, 1)
	for _, code := range []string{"oxford", "halda-M"} {
		m.apply("stock.asked", `"sku":%q,"location":"east"`, code)
	}
	m.pass(state.Second)
	for code, want := range map[string]bool{"oxford": false, "halda-M": true} {
		hasDemand := false
		check(t, m.Rows("proposal", code, func(table *state.Table, _ string, _ state.Visitable) {
			hasDemand = hasDemand || table.Name == "demands"
		}))
		if hasDemand != want {
			t.Errorf("%s has demand for proposals: %t; want %t", code, hasDemand, want)
		}
	}
}

func TestUnmetStyleBelongsToItsBrandAndRaisesNoAlert(t *testing.T) {
	m := openShirtShop(t, 1)
	m.records = nil
	m.apply("stock.asked", `"sku":"oxford","location":"airport","staff":"ann"`)
	for brand, want := range map[string]string{"halda": "[[halda shirts oxford airport 1 1 1]]", "other": "[]"} {
		if got := m.listUnmet(Question{Brands: []string{brand}}); got != want {
			t.Errorf("unmet demand of %s = %s; want %s", brand, got, want)
		}
	}
	for _, r := range m.records {
		if alert, isAlert := r.Payload.Value.(*event.StockAlert); isAlert {
			t.Errorf("alert = %+v; want none", alert)
		}
	}
}
