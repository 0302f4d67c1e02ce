package action_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func (w *world) recommendItems(t *testing.T, d *datadriven.TestData) (out string) {
	q := &action.ShortlistQuestion{Profile: *w.person(d.CmdArgs[0].Key), IgnoreRest: d.HasArg("ignore-rest")}
	d.MaybeScanArgs(t, "location", &q.Location)
	list, err := w.Query("action", "shortlist", d.CmdArgs[0].Key, q)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	items, asked, err := list.(*action.Shortlist).PickInStock(10, func(want *event.StockRequested) (*event.StockFound, error) {
		answer, err := w.Query("inventory", "near", want.SKU, want)
		found, _ := answer.(*event.StockFound)
		return found, err
	})
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	for i := range items {
		out += operatortest.Print(&items[i], "sku", "score", "message", "new", "consent", "stock") + "\n"
	}
	return fmt.Sprintf("%sasked=%d\n", out, asked)
}

func (w *world) addPopularItems(t *testing.T, d *datadriven.TestData) (out string) {
	n, err := strconv.Atoi(d.CmdArgs[0].Key)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	for i := 1; i <= n; i++ {
		effects, err := w.Rig.Tell("neighbours", &event.Neighbours{SKU: fmt.Sprint("P-", i), Popularity: state.One / state.Decimal(i)}, operatortest.Envelope{})
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		out += w.Print(effects)
	}
	return out
}

// Two triggers wait for the stock of the same item. The second gets the next best.
func TestCrossingTriggersSkipNoItem(t *testing.T) {
	w := newWorld(t, 3)
	offered := map[string][]string{}
	w.Rig.Emitted = func(r *operators.Record) {
		if e, is := r.Payload.Value.(*event.ActionOffered); is {
			offered[e.Customer] = append(offered[e.Customer], e.Facts.SKU)
		}
	}
	send := func(eventType string, e state.Visitable) {
		if _, err := w.Rig.Tell(eventType, e, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	p := *policy.Default(policy.NameActions).Actions
	p.Caps, p.Rules = nil, []event.ActionRule{{Rule: "new", Action: "tell", On: []string{"visit.started"}, About: event.AboutNew, To: event.ToCustomer,
		Purpose: event.PurposeMarketing, Once: event.OncePerTrigger, Valid: state.Day, Propensity: state.One, Context: state.One, Lever: state.One}}
	send("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: &p})
	for i, sku := range []string{"best", "second", "third"} {
		send("neighbours", &event.Neighbours{SKU: sku, Popularity: state.One >> i})
		send("stock.counted", &event.StockCounted{SKU: sku, Location: "S1", Quantity: 5})
	}
	w.Rig.Slow(true)
	customers := []string{"A", "B", "C", "D", "E", "F"} // some are in another group than the item
	for i, name := range slices.Repeat(customers, 2) {
		profile := w.person(name)
		profile.Media, profile.Consents = []string{"push"}, []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}
		send("action.asked", &event.ActionTriggered{Portrait: *profile, Trigger: event.Fact{Kind: "visit.started", ID: fmt.Sprint(i), Time: w.Now(), Location: "S1"}})
	}
	for more := true; more; {
		var err error
		if _, more, err = w.Rig.Deliver(func(int) int { return 0 }); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range customers {
		if want := []string{"best", "second"}; !slices.Equal(offered[name], want) {
			t.Errorf("offered to %s = %v; want %v", name, offered[name], want)
		}
	}
}

// Only the receipt names the brand.
func TestConsentCoversBrandOfPurchase(t *testing.T) {
	answer, err := newWorld(t, 1).Query("action", "shortlist", "C", &action.ShortlistQuestion{Profile: event.CustomerProfile{
		Bought:   []event.Interest{{SKU: "pot", Brand: "ACME", Bought: 1, LastBought: 1}},
		Consents: []event.Consent{{Purpose: "marketing", Brand: "ACME", Granted: true, Time: 1}}}})
	if err != nil {
		t.Fatal(err)
	}
	if items := answer.(*action.Shortlist).Items; len(items) != 1 || !items[0].Consent {
		t.Errorf("shortlist = %+v; want the pot, with consent", items)
	}
}
