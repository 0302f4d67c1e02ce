package customer_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// buyFromBrand switches the records of brands on, and gives the phone so many purchases.
func (p *returner) buyFromBrand(purchases int) {
	reports := policy.Default(policy.NameReports).Reports
	reports.CountSales, reports.BrandCustomers = true, true
	published := &event.PolicyPublished{Name: policy.NameReports, Reports: reports}
	p.sendHappening(happening{typ: "policy.published", e: published})
	for i := range purchases {
		id := fmt.Sprint("R", i)
		sale := event.Fact{Kind: "sale.completed", Time: start, ID: id, Receipt: id,
			SKU: "HAT", Brand: "acme", Quantity: 1, Amount: state.One}
		told := &event.ActivityRecorded{Identifiers: []event.Identifier{phone}, Fact: sale}
		p.sendHappening(happening{"person.told", start, id, told})
	}
}

// countHomeRows counts the rows under an identifier's key, by table.
func (p *returner) countHomeRows(home event.Identifier) map[string]int {
	p.t.Helper()
	rows := map[string]int{}
	err := p.rig.Rows("customer", event.IdentifierKey(home), func(table *state.Table, _ string, _ state.Visitable) {
		rows[table.Name]++
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return rows
}

func TestManyPurchasesAreMovedAndErasedInSteps(t *testing.T) {
	const purchases = 1_500
	split := happening{typ: "identity.split", e: &event.IdentitySplit{Identifiers: []event.Identifier{phone, cookie}}}
	for _, step := range []int{1_000, 5} { // with the short step, each message waits for the index
		p := newPromptPerson(t, planWithLimits(t, 32, step))
		p.buyFromBrand(purchases)
		p.view(cookie, "browsed", start)
		for _, c := range []struct {
			name                   string
			change                 func()
			identifiers, purchases int
		}{
			{"link", func() { p.link(phone, cookie) }, 2, purchases},
			{"split", func() { p.sendHappening(split) }, 1, purchases},
			{"erasure", func() { p.eraseAt(p.rig.Now()) }, 0, 0},
		} {
			p.rig.Peak = core.Peak{}
			c.change()
			p.wait(20 * state.Second)
			if p.rig.Peak.Rows >= purchases {
				t.Errorf("step %d: the %s causes %s; want fewer rows than purchases", step, c.name, p.rig.Peak.Work)
			}
			a, b := p.countHomeRows(phone), p.countHomeRows(cookie)
			if a["brand_purchases"]+b["brand_purchases"] != c.purchases || a["large"]+b["large"] > 0 {
				t.Errorf("step %d: the %s leaves %v and %v; want %d purchases in small homes",
					step, c.name, a, b, c.purchases)
			}
			if c.identifiers == 0 {
				continue
			}
			if got := p.did(event.IdentifierKey(phone)); !strings.HasPrefix(got, fmt.Sprint(c.identifiers, " ")) {
				t.Errorf("step %d: after the %s he is %s; want %d identifiers", step, c.name, got, c.identifiers)
			}
		}
	}
}
