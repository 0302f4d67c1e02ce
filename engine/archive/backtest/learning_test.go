package backtest_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// newCompetingActions has marketing rules whose offers expire, and so are learned from, within a minute.
func newCompetingActions(names ...string) *event.PolicyPublished {
	p := newBuiltIn(policy.NameActions)
	p.Actions.Rules, p.Actions.Caps, p.Actions.Exploration = nil, nil, &event.Exploration{Share: state.One / 2}
	for _, name := range names {
		p.Actions.Rules = append(p.Actions.Rules, event.ActionRule{
			Rule: name, Action: name, Purpose: event.PurposeMarketing,
			On: []string{"cart.added"}, To: event.ToCustomer, Once: event.OncePerTrigger, Valid: 30 * state.Second,
			Propensity: state.One / 2, Context: state.One, Lever: state.One})
	}
	return p
}

// runIgnoredCampaign has carts of customers who never respond.
func runIgnoredCampaign(t *testing.T, groups int, clock core.Clock) *chain {
	c := newChain(t, groups, clock)
	c.publish(newCompetingActions("first", "second"))
	for i := range 4 * minutes {
		ids := []event.Identifier{{Type: "email", Value: fmt.Sprint("e-", i), Authenticated: true}}
		c.produce("consent.changed", &event.ConsentChanged{Identifiers: ids, Purpose: "marketing", Granted: true})
		c.pass(5 * state.Second)
		c.produce("cart.added", &event.Click{Session: fmt.Sprint("s-", i), SKU: "sku-1", Quantity: 1, Customer: ids})
		c.pass(10 * state.Second)
	}
	c.flush()
	return c
}

func listPropensities(records []*operators.Record, rule string) (propensities []state.Decimal) {
	for _, r := range records {
		if offer, ok := r.Payload.Value.(*event.ActionOffered); ok && offer.Rule == rule && r.Time >= changeAt {
			propensities = append(propensities, offer.Score.Propensity)
		}
	}
	return propensities
}

func TestUnchangedTrialRepeatsLearnedChoices(t *testing.T) {
	for clock, groups := range map[core.Clock]int{core.ClockWall: 4, core.ClockReplay: 1} {
		source := runIgnoredCampaign(t, groups, clock).openSource()
		got, err := runBacktest(t.Context(), newQuestion(newCompetingActions("first", "second")), source)
		must(t, err)
		want := listDecisions(got.history, "action.offered")
		must(t, compareLines(listDecisions(got.trials[0], "action.offered"), want))
		learned := listPropensities(got.trials[0], "second")
		if len(learned) < 10 || learned[len(learned)-1] >= learned[0] {
			t.Errorf("%s clock: propensities = %v; want them to fall", clock, learned)
		}
	}
}

func TestTrialLearnsOnlyFromRealOffers(t *testing.T) {
	source := runIgnoredCampaign(t, 4, core.ClockWall).openSource()
	got, err := runBacktest(t.Context(), newQuestion(newCompetingActions("first", "new")), source)
	must(t, err)
	invented, recorded := listPropensities(got.trials[0], "new"), listPropensities(got.trials[0], "first")
	if len(invented) < 10 || invented[len(invented)-1] != state.One/2 {
		t.Errorf("propensities of the new rule = %v; want its prior", invented)
	}
	if len(recorded) < 5 || recorded[len(recorded)-1] >= recorded[0] {
		t.Errorf("propensities of the recorded rule = %v; want them to fall as they really did", recorded)
	}
}
