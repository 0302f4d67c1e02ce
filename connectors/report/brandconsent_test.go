package report

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func (m *mall) keepBrands(isOn bool) {
	m.send("policy.published", `"name":"reports","reports":{"count_sales":false,"brand_customers":%t}`, isOn)
}

// consent sends one that person 0 has given some minutes into the hour before the mall opened.
func (m *mall) consent(side int, minute state.Time, purpose, brand string, granted bool) {
	m.sendIn(operatortest.Envelope{Time: mallOpens - state.Hour + minute*state.Minute}, "consent.changed",
		fmt.Sprintf(`"identifiers":[%s],"purpose":%q,"brand":%q,"granted":%t`, nameInMall(0, side), purpose, brand, granted))
}

// refuseOthers has the first identifier refuse many other brands.
func (m *mall) refuseOthers(minute state.Time, purpose string, brands int) {
	for i := range brands {
		m.consent(0, minute, purpose, fmt.Sprint("other-", i), false)
	}
}

// In each case the person has allowed all marketing, and has later refused Alder's.
func TestRefusalHoldsWhateverOtherBrandsSend(t *testing.T) {
	for name, play := range map[string]func(m *mall){
		"another purpose has all rows": func(m *mall) {
			m.consent(1, 1, "marketing", "", true)
			m.refuseOthers(2, "profiling", 64)
			m.consent(0, 3, "marketing", "Alder", false)
		},
		"it refuses all purposes": func(m *mall) {
			m.consent(1, 1, "marketing", "", true)
			m.refuseOthers(2, "marketing", 64)
			m.consent(0, 3, "all", "Alder", false)
		},
		"an older refusal needs room": func(m *mall) {
			m.refuseOthers(3, "profiling", 63)
			m.consent(0, 3, "marketing", "Alder", false)
			m.consent(0, 1, "Marketing", "Birch", false)
			m.consent(0, 1, "Marketing", "", false)
			m.consent(1, 2, "marketing", "", true)
		},
		"it spells the brand otherwise": func(m *mall) {
			m.consent(0, 1, "marketing", "", true)
			m.refuseOthers(2, "marketing", 64)
			m.consent(0, 3, "marketing", "ALDER", false)
		},
		"it was widened before the switch": func(m *mall) {
			m.keepBrands(false)
			m.consent(1, 1, "marketing", "", true)
			m.refuseOthers(2, "marketing", 64)
			m.consent(0, 3, "marketing", "Alder", false)
			m.keepBrands(true)
			m.consent(0, 4, "marketing", "Birch", false)
		},
		"the other identifier has it from before the switch": func(m *mall) {
			m.consent(0, 1, "marketing", "", true)
			m.keepBrands(false)
			m.consent(1, 2, "marketing", "", false)
			m.keepBrands(true)
			m.refuseOthers(3, "marketing", 70)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := openMall(t, 1)
			m.send("identity.linked", `"identifiers":[%s,%s],"rule":"login","authenticated":true`, nameInMall(0, 0), nameInMall(0, 1))
			m.send("product.viewed", `"customer":[%s],"channel":"own_online","sku":"Alder-0"`, nameInMall(0, 0))
			play(m)
			place, err := m.Query("identifier", "place", "loyalty:0", &operators.NoQuestion{})
			check(t, err)
			whole, err := m.Query(stageOfHomes, "customer", place.(*identity.Status).Home, &customer.Question{Identifier: "loyalty:0"})
			check(t, err)
			for what, v := range map[string]*customer.View{"the profile that offers follow": whole.(*customer.View), "Alder's view": m.lookUp("loyalty:0", "Alder")} {
				if event.ConsentsAt(feature.Newest, v.Profile.Consents).AllowsMarketing("email", "Alder") {
					t.Errorf("%s allows its marketing", what)
				}
			}
		})
	}
}
