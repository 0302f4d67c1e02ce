package action

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// onePurchase is the ranker of a customer who has bought once.
type onePurchase state.Time

func (p onePurchase) MostBytes() int                   { return 100 }
func (p onePurchase) Pack() string                     { return "" }
func (p onePurchase) HasBoughtSince(t state.Time) bool { return state.Time(p) >= t }

func (p onePurchase) Rank(profile *event.CustomerProfile, _ *any) {
	profile.Bought = []event.Interest{{SKU: "mug", Bought: 1, LastBought: state.Time(p)}}
}

// A purchase during a visit is known without ranking. One before it, or long after, is not the visit's.
func TestWitnessedPurchaseNeedsNoRanking(t *testing.T) {
	const from, until = 1000 * state.Day, 1000*state.Day + state.Hour
	rules, err := policy.NewActionRules(&event.ActionPolicy{Rules: []event.ActionRule{{On: []string{event.FactVisitEnded}, When: "trigger.bought"}}})
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		at     state.Time
		during bool
	}{{from - 1, false}, {from, true}, {until + checkoutSlack, true}, {until + checkoutSlack + 1, false}} {
		tx := &txn{facts: rules.Facts, request: event.ActionTriggered{Trigger: event.Fact{Kind: event.FactVisitEnded, Time: from, Until: until},
			Portrait: event.CustomerProfile{Last: max(test.at, until)}, Ranker: onePurchase(test.at)}}
		tx.trigger, tx.profile = &tx.request.Trigger, &tx.request.Portrait
		holds := tx.evaluateRule(rules.ForTrigger(event.FactVisitEnded)[0])
		if ranked := tx.request.Ranker == nil; holds != test.during || ranked == test.during {
			t.Errorf("bought at %s: the rule holds %t, ranked %t; want %t, %t", test.at, holds, ranked, test.during, !test.during)
		}
	}
}

// presentReader is all that matching reads of a trigger without a place.
type presentReader struct{ operators.Reader }

func (presentReader) LogTime() state.Time { return state.Day }

func TestStoredRuleIsMeteredFromLevel7(t *testing.T) {
	when := "[" + strings.Repeat("0,", 40) + "0].all(a," + strings.Repeat("true&&", 100) + "true)"
	rules, err := policy.NewActionRules(&event.ActionPolicy{Rules: []event.ActionRule{{On: []string{event.FactVisitEnded}, When: when, Valid: state.Day}}})
	if err != nil {
		t.Fatal(err)
	}
	for level, want := range map[uint8]int{feature.MeteredConditions - 1: 1, feature.MeteredConditions: 0} {
		tx := &txn{rules: rules, facts: rules.Facts, request: event.ActionTriggered{Trigger: event.Fact{Kind: event.FactVisitEnded, Time: state.Day}}}
		tx.matchRules(nil, presentReader{}, level)
		if len(tx.matched) != want {
			t.Errorf("level %d: %d rules match; want %d", level, len(tx.matched), want)
		}
	}
}

// A profile drops its oldest purchases, and a released level did so without a trace.
func TestNothingIsNewWhileRecentPurchaseMayBeUnknown(t *testing.T) {
	const now = 1_000 * state.Day
	for _, c := range []struct {
		listed  int
		earlier state.Time
		want    bool
	}{
		{event.MaxInterests - 1, now - state.Day, false},
		{event.MaxInterests, now - state.Day, true},
		{event.MaxInterests, now - 31*state.Day, false},
	} {
		p := &event.CustomerProfile{Earlier: event.NewEarlierPurchase("tea", c.earlier).AppendTo(nil)}
		for range c.listed {
			p.Bought = append(p.Bought, event.Interest{LastBought: now - state.Hour})
		}
		tx := &txn{profile: p, now: now, actions: &event.ActionPolicy{CoolDown: 30 * state.Day}}
		if got := tx.hasUnlistedPurchases(); got != c.want {
			t.Errorf("hasUnlistedPurchases(%d listed, one of %s) = %t; want %t", c.listed, c.earlier, got, c.want)
		}
	}
}
