package customer_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Purchases, discounts and refunds in yen give the values that they give in euros, whenever the rate
// comes, and through merges and splits.
func TestConvertedValuesEqualThoseAtHome(t *testing.T) {
	bothKinds(t, func(t *testing.T, newPlan planMaker, _ int) {
		plan := newPlan(t)
		for seed := range uint64(6) {
			want := shopInCurrency(t, plan, seed, "EUR", 1, 0)
			for _, rateAt := range []int{0, 30, 59} {
				if got := shopInCurrency(t, plan, seed, "JPY", 150, rateAt); !slices.Equal(got, want) {
					t.Errorf("seed %d, rate at step %d: values = %q; want %q", seed, rateAt, got, want)
				}
			}
		}
	})
}

// shopInCurrency returns the value of each identifier's customer after 60 steps.
func shopInCurrency(t *testing.T, plan *topology.Plan, seed uint64, currency string, perEuro state.Decimal, rateAt int) (values []string) {
	rig, err := operatortest.NewRigOf(2, plan, start)
	must := (&observer{t: t}).must
	must(nil, err)
	tell := func(eventType string, e state.Visitable) { must(rig.Tell(eventType, e, operatortest.Envelope{})) }
	value := plainValue()
	value.Currency = "EUR"
	tell("policy.published", &event.PolicyPublished{Name: policy.NameValue, Value: value})
	var ids []event.Identifier
	for _, typ := range []string{"account", "cookie", "device", "email", "phone"} {
		ids = append(ids, event.Identifier{Type: typ, Value: "1"})
	}
	r, bought := rand.New(rand.NewPCG(seed, 1)), []event.ActivityRecorded(nil)
	discount := event.FactItem{Amount: -perEuro * state.One}
	for step := range 60 {
		if step == rateAt {
			tell("exchange_rate", &event.ExchangeRate{Base: "EUR", Currency: "JPY", Day: "2020-01-01", Rate: 150 * state.One})
		}
		i := r.IntN(len(ids))
		switch pair := []event.Identifier{ids[i], ids[(i+1)%len(ids)]}; r.IntN(9) {
		case 0, 1:
			tell("identity.linked", &event.IdentityLinked{Identifiers: pair, Rule: "login", Authenticated: true})
		case 2:
			tell("identity.split", &event.IdentitySplit{Identifiers: pair})
		case 3:
			if len(bought) > 0 {
				refund := bought[0]
				refund.Fact.Kind, refund.Fact.Ordered, refund.Fact.Time, bought = "return.received", refund.Fact.Time, rig.Now(), bought[1:]
				tell("person.told", &refund)
			}
		case 4:
			tell("person.told", &event.ActivityRecorded{Identifiers: pair[:1], Fact: event.Fact{Kind: "return.received", Time: rig.Now(), ID: fmt.Sprint(step),
				Currency: currency, Receipt: "exchange", Items: []event.FactItem{{SKU: "mug", Quantity: 1, Amount: 9 * perEuro * state.One}, discount}}})
		default:
			f := event.Fact{Kind: "sale.completed", Time: rig.Now() - state.Time(r.IntN(10))*state.Day, ID: fmt.Sprint(step), Currency: currency}
			for range 1 + r.IntN(2) {
				f.Items = append(f.Items, event.FactItem{SKU: "mug", Brand: fmt.Sprint(r.IntN(3)), Quantity: 1, Amount: state.Decimal(1+r.IntN(90)) * perEuro * state.One})
			}
			if r.IntN(2) == 0 {
				f.Items = append(f.Items, discount)
			}
			bought = append(bought, event.ActivityRecorded{Identifiers: pair[:1], Fact: f})
			tell("person.told", new(bought[len(bought)-1]))
		}
		must(rig.Step(5 * state.Minute))
	}
	must(rig.Step(2 * state.Hour))
	for _, id := range ids {
		key := event.IdentifierKey(id)
		place, err := rig.Query("identifier", "place", key, &operators.NoQuestion{})
		must(nil, err)
		view, err := rig.Query("customer", "customer", place.(*identity.Status).Home, &customer.Question{Identifier: key})
		must(nil, err)
		values = append(values, operatortest.Print(&view.(*customer.View).Profile.Value))
	}
	return values
}

func TestMixedCurrenciesRaiseAnAlert(t *testing.T) {
	rig, err := operatortest.NewRigAt(feature.EarnedValue-1, 2, planOf(t), start)
	must := (&observer{t: t}).must
	must(nil, err)
	var alerts []string
	rig.Emitted = func(r *operators.Record) {
		if a, isAlert := r.Payload.Value.(*event.MasterDataAlert); isAlert {
			alerts = append(alerts, fmt.Sprint(a.Kind, a.Names))
		}
	}
	buyers := 0
	sell := func(currencies string, want ...string) {
		t.Helper()
		alerts = nil
		for currency := range strings.SplitSeq(currencies, " ") {
			buyers++
			f := event.Fact{Kind: "sale.completed", Time: rig.Now(), SKU: "A", Amount: state.One, Currency: currency}
			who := []event.Identifier{{Type: "email", Value: fmt.Sprint(buyers)}}
			must(rig.Tell("person.told", &event.ActivityRecorded{Identifiers: who, Fact: f}, operatortest.Envelope{}))
		}
		must(rig.Step(2 * state.Day))
		if !slices.Equal(alerts, want) {
			t.Errorf("sales in %s raise %q; want %q", currencies, alerts, want)
		}
	}
	setHome := func(currency string) {
		must(rig.Tell("home", &event.ValuePolicy{Currency: currency}, operatortest.Envelope{}))
	}
	sell("EUR USD")
	must(nil, rig.Raise(feature.EarnedValue))
	sell("EUR EUR")
	sell("IDR", "mixed_currencies[EUR IDR]")
	sell("IDR EUR")
	sell("CHF", "mixed_currencies[CHF EUR IDR]")
	setHome("EUR")
	sell("USD EUR")
	setHome("")
	sell("EUR")
	sell("IDR", "mixed_currencies[EUR IDR]")
	for range 20 { // both are in use, so neither expires
		sell("EUR IDR")
	}
	for range 20 {
		sell("EUR")
	}
	sell("IDR", "mixed_currencies[EUR IDR]") // it has expired, so it is news
}
