package action_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// noon is in UTC, which is the time zone of a campaign's customers.
const noon = 20_605*state.Day + 12*state.Hour

// campaign runs some rules on the real core, and keeps the records.
type campaign struct {
	t          *testing.T
	plan       *topology.Plan
	rig        *operatortest.Rig
	triggers   int
	offers     []campaignOffer
	suppressed []*event.ActionSuppressed
	withdrawn  []*event.ActionWithdrawn
}

type campaignOffer struct {
	*event.ActionOffered
	id   string
	time state.Time
}

func startCampaign(t *testing.T, level uint64, groups int) *campaign {
	c := &campaign{t: t, plan: plan(t)}
	var err error
	c.rig, err = operatortest.NewRigAt(level, groups, c.plan, noon)
	c.checkError(err)
	c.rig.Emitted = func(r *operators.Record) {
		switch e := r.Payload.Value.(type) {
		case *event.ActionOffered:
			c.offers = append(c.offers, campaignOffer{e, r.ID, r.Time})
		case *event.ActionSuppressed:
			c.suppressed = append(c.suppressed, e)
		case *event.ActionWithdrawn:
			c.withdrawn = append(c.withdrawn, e)
		}
	}
	return c
}

// runRules starts a campaign with the built-in settings, but without caps.
func runRules(t *testing.T, rules ...event.ActionRule) *campaign {
	c := startCampaign(t, feature.Newest, 2)
	c.publishPolicy(func(*event.ActionPolicy) {}, rules...)
	return c
}

func newRule(name string, percent state.Decimal) event.ActionRule {
	return event.ActionRule{Rule: name, Action: name, Purpose: event.PurposeMarketing, On: []string{"code.scanned"},
		To: event.ToCustomer, Once: event.OncePerTrigger, Valid: state.Hour, Propensity: percent * state.One / 100,
		Context: state.One, Lever: state.One}
}

func (c *campaign) checkError(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *campaign) sendEvent(kind string, e state.Visitable) {
	c.t.Helper()
	_, err := c.rig.Tell(kind, e, operatortest.Envelope{})
	c.checkError(err)
}

func (c *campaign) publishPolicy(change func(*event.ActionPolicy), rules ...event.ActionRule) {
	p := policy.Default(policy.NameActions).Actions
	p.Rules, p.Caps = rules, nil
	change(p)
	c.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: p})
}

func (c *campaign) passTime(d state.Time) {
	c.t.Helper()
	_, err := c.rig.Step(d)
	c.checkError(err)
}

// sendTrigger lets something happen to a customer who has consented to marketing.
func (c *campaign) sendTrigger(customer, kind string, changes ...func(*event.ActionTriggered)) {
	c.triggers++
	e := &event.ActionTriggered{
		Trigger: event.Fact{Kind: kind, Source: "test", ID: fmt.Sprint("e-", c.triggers), Time: c.rig.Now()},
		Portrait: event.CustomerProfile{Customer: customer, Media: []string{"push"}, Last: c.rig.Now(), Timezone: "UTC",
			Consents: []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}},
	}
	for _, change := range changes {
		change(e)
	}
	e.Causes = []string{e.Trigger.ID}
	c.sendEvent("action.asked", e)
}

// sendScans lets n new customers scan a code, and returns their offers.
func (c *campaign) sendScans(n int, changes ...func(*event.ActionTriggered)) []campaignOffer {
	before := len(c.offers)
	for range n {
		c.sendTrigger(fmt.Sprint("c-", c.triggers), "code.scanned", changes...)
	}
	return c.offers[before:]
}

func (c *campaign) reportOutcome(offer campaignOffer, outcome string) {
	c.sendEvent("alert.outcome", &event.AlertOutcome{Alert: offer.id, Outcome: outcome})
}

func (c *campaign) readModel(rule string) (m response.Model) {
	c.passTime(2 * response.PublishDelay)
	models := c.plan.Stage("action").Operator.(*action.Operator).Models
	c.rig.ReadKey("action", "anybody", func(r operators.Reader) {
		if stored := models.Get(r, response.Key(rule, rule)); stored != nil {
			m = *stored
		}
	})
	return m
}

func buySKU(sku string, at state.Time) func(*event.ActionTriggered) {
	return func(e *event.ActionTriggered) { e.Trigger.SKU, e.Trigger.Quantity, e.Trigger.Time = sku, 1, at }
}

func refusePurpose(purpose string) func(*event.ActionTriggered) {
	return func(e *event.ActionTriggered) {
		e.Portrait.Consents = append(e.Portrait.Consents, event.Consent{Purpose: purpose, Time: 2})
	}
}

func TestWhatAnOfferTeaches(t *testing.T) {
	type step func(*campaign)
	expire := func(c *campaign) { c.passTime(2 * state.Hour) }
	report := func(outcome string) step { return func(c *campaign) { c.reportOutcome(c.offers[0], outcome) } }
	buy := func(customer, sku string, after state.Time) step {
		return func(c *campaign) {
			c.passTime(max(0, noon+after-c.rig.Now()))
			c.sendTrigger(customer, "sale.completed", buySKU(sku, noon+after))
		}
	}
	refuse := func(purpose string) step {
		return func(c *campaign) { c.sendTrigger("ann", "consent.changed", refusePurpose(purpose)) }
	}
	acknowledge := func(c *campaign) {
		c.sendEvent("alert.acknowledged", &event.AlertAcknowledged{Alert: c.offers[0].id})
	}
	merge := func(c *campaign) {
		c.sendEvent("customer.succeeded", &event.CustomerSucceeded{Customer: "anna", Former: "ann", Version: 1})
	}
	objectAsAnna := func(c *campaign) { c.sendTrigger("anna", "consent.changed", refusePurpose("profiling")) }
	erase := func(c *campaign) { c.sendEvent("customer.erased", &event.CustomerErased{Customer: "ann"}) }
	for _, x := range []struct {
		name, about       string
		steps             []step
		offers, responses state.Decimal
	}{
		{"still valid", "", []step{report("bought")}, 0, 0},
		{"unanswered", "", []step{expire}, 1, 0},
		{"declined", "", []step{report("declined"), expire}, 1, 0},
		{"reported twice", "", []step{report("bought"), report("bought"), expire, report("bought")}, 1, 1},
		{"a late response", "", []step{expire, report("bought")}, 1, 1},
		{"ignored, and bought later", "", []step{report("ignored"), expire, report("bought")}, 1, 1},
		{"not met", "", []step{report("not_met"), expire}, 0, 0},
		{"not met, reported late", "", []step{expire, report("not_met")}, 0, 0},
		{"not met, and a purchase", "", []step{report("not_met"), buy("ann", "cup", state.Minute), expire}, 0, 0},
		{"a purchase, and not met", "", []step{buy("ann", "cup", state.Minute), report("not_met"), expire}, 0, 0},
		{"any purchase", "", []step{buy("ann", "cup", state.Minute), expire}, 1, 1},
		{"a purchase and its report", "", []step{buy("ann", "cup", state.Minute), report("bought"), expire}, 1, 1},
		{"a purchase, reported as ignored", "", []step{buy("ann", "cup", state.Minute), report("ignored"), expire}, 1, 1},
		{"the offered product", "pot", []step{acknowledge, buy("ann", "pot", state.Minute), expire}, 1, 1},
		{"another product", "pot", []step{buy("ann", "cup", state.Minute), expire}, 1, 0},
		{"a late upload", "", []step{expire, buy("ann", "cup", state.Minute)}, 1, 1},
		{"a purchase after the expiry", "", []step{buy("ann", "cup", 2*state.Hour)}, 1, 0},
		{"a purchase before the offer", "", []step{buy("ann", "cup", -state.Minute), expire}, 0, 0},
		{"a purchase after a merge", "", []step{acknowledge, merge, buy("anna", "cup", state.Minute), expire}, 1, 1},
		{"consent withdrawn", "", []step{refuse("marketing"), expire}, 1, 0},
		{"a late upload after a merge", "", []step{expire, merge, buy("anna", "cup", state.Minute)}, 1, 1},
		{"an objection after a merge", "", []step{report("bought"), merge, objectAsAnna, expire}, 0, 0},
		{"an objection to profiling", "", []step{report("bought"), refuse("profiling"), expire}, 0, 0},
		{"an erasure", "", []step{report("bought"), erase, expire}, 0, 0},
	} {
		t.Run(x.name, func(t *testing.T) {
			rule := newRule("coupon", 20)
			if x.about != "" {
				rule.About = event.AboutTrigger
			}
			c := runRules(t, rule)
			c.sendTrigger("ann", "code.scanned", func(e *event.ActionTriggered) { e.Trigger.SKU = x.about })
			for _, s := range x.steps {
				s(c)
			}
			if m := c.readModel("coupon"); m.Offers != x.offers*state.One || m.Responses != x.responses*state.One {
				t.Errorf("offers, responses = %s, %s; want %d, %d", m.Offers, m.Responses, x.offers, x.responses)
			}
		})
	}
}

func TestOfferThatIsValidForAWeekIsCounted(t *testing.T) {
	rule := newRule("coupon", 20)
	rule.Valid = 7 * state.Day
	c := runRules(t, rule)
	c.sendScans(1)
	c.passTime(8 * state.Day)
	if m := c.readModel("coupon"); m.Offers != state.One {
		t.Errorf("offers = %s; want 1", m.Offers)
	}
}

func TestServiceLearnsNothingFromAnObjector(t *testing.T) {
	rule := newRule("care", 20)
	rule.Purpose = event.PurposeService
	c := runRules(t, rule)
	offers := c.sendScans(1, refusePurpose("profiling"))
	c.passTime(2 * state.Hour)
	if m := c.readModel("care"); len(offers) != 1 || m.Offers != 0 {
		t.Errorf("%d offers, and %s counted; want 1 and 0", len(offers), m.Offers)
	}
}

func TestTraitsChangeThePropensity(t *testing.T) {
	setTrait := func(value string) func(*event.ActionTriggered) {
		return func(e *event.ActionTriggered) { e.Portrait.Traits = []event.Trait{{Trait: "life_stage", Value: value}} }
	}
	c := runRules(t, newRule("coupon", 20))
	for i, offer := range c.sendScans(100, setTrait("student")) {
		if i%2 == 0 {
			c.reportOutcome(offer, "bought")
		}
	}
	c.sendScans(100, setTrait("retired"))
	c.passTime(2 * state.Hour)
	student, retired := c.sendScans(1, setTrait("student"))[0], c.sendScans(1, setTrait("retired"))[0]
	if student.Score.Propensity < state.One*4/10 || retired.Score.Propensity > state.One/10 {
		t.Errorf("propensities = %s and %s; want about 0.5 and 0", student.Score.Propensity, retired.Score.Propensity)
	}
}

// checkProbabilities compares the offers for n triggers with the probability of each rule.
func checkProbabilities(t *testing.T, offers []campaignOffer, n int, want map[string]float64) {
	t.Helper()
	counts := map[string]float64{}
	for _, offer := range offers {
		counts[offer.Rule]++
		if p := float64(offer.Probability) / float64(state.One); math.Abs(p-want[offer.Rule]) > 1e-5 {
			t.Fatalf("an offer of %s has the probability %s; want %.4f", offer.Rule, offer.Probability, want[offer.Rule])
		}
	}
	for rule, p := range want {
		if expected := p * float64(n); math.Abs(counts[rule]-expected) > 4*math.Sqrt(expected*(1-p)) {
			t.Errorf("%s has %.0f offers; want about %.0f", rule, counts[rule], expected)
		}
	}
}

func TestOffersAreAsLikelyAsTheySay(t *testing.T) {
	best, second, third, weak := newRule("best", 30), newRule("second", 20), newRule("third", 10), newRule("weak", 1)
	service, disabled := newRule("service", 1), newRule("disabled", 20)
	service.Purpose, disabled.Lever = event.PurposeService, 0
	setShare := func(percent state.Decimal) func(*event.ActionPolicy) {
		return func(p *event.ActionPolicy) { p.Exploration = &event.Exploration{Share: percent * state.One / 100} }
	}
	holdOutSecond := func(p *event.ActionPolicy) {
		setShare(30)(p)
		p.HoldOuts = []event.HoldOut{{HoldOut: "control", Share: state.One - 1, Actions: []string{"second"}}}
	}
	for _, x := range []struct {
		name   string
		change func(*event.ActionPolicy)
		rules  []event.ActionRule
		want   map[string]float64
	}{
		{"the built-in share", func(*event.ActionPolicy) {}, []event.ActionRule{second, best},
			map[string]float64{"best": 0.96, "second": 0.04}},
		{"a rule below doing nothing", setShare(30), []event.ActionRule{best, second, weak, disabled},
			map[string]float64{"best": 0.8, "second": 0.1, "weak": 0.1}},
		{"only that rule", setShare(30), []event.ActionRule{weak}, map[string]float64{"weak": 0.3}},
		{"a hold-out", holdOutSecond, []event.ActionRule{best, second, third},
			map[string]float64{"best": 0.85, "third": 0.15}},
		{"service first", setShare(100), []event.ActionRule{best, service}, map[string]float64{"service": 1}},
		{"no exploration", setShare(0), []event.ActionRule{best, second}, map[string]float64{"best": 1}},
	} {
		t.Run(x.name, func(t *testing.T) {
			c := startCampaign(t, feature.Newest, 1)
			c.publishPolicy(x.change, x.rules...)
			checkProbabilities(t, c.sendScans(1000), 1000, x.want)
		})
	}
}

func TestSecondLineOfAnOrderDrawsAgain(t *testing.T) {
	c := startCampaign(t, feature.Newest, 1)
	c.publishPolicy(func(p *event.ActionPolicy) { p.Exploration = &event.Exploration{Share: state.One / 2} },
		newRule("a", 30), newRule("b", 20), newRule("c", 10))
	offers := c.sendScans(600, func(e *event.ActionTriggered) {
		e.Trigger.Items = []event.FactItem{{SKU: "pot", Quantity: 1}, {SKU: "cup", Quantity: 1}}
	})
	var afterA []campaignOffer
	for pair := range slices.Chunk(offers, 2) {
		if pair[0].Rule == "a" {
			afterA = append(afterA, pair[1])
		}
	}
	checkProbabilities(t, afterA, max(300, len(afterA)), map[string]float64{"b": 0.75, "c": 0.25})
}

func TestExplorationKeepsToConsentAndCaps(t *testing.T) {
	c := startCampaign(t, feature.Newest, 1)
	c.publishPolicy(func(p *event.ActionPolicy) {
		p.Exploration = &event.Exploration{Share: state.One}
		p.Caps = []event.ContactCap{{Cap: "rarely", Actions: []string{"second"}, Most: 1, Days: 7}}
	}, newRule("best", 30), newRule("second", 20))
	if offers := c.sendScans(20, refusePurpose("marketing")); len(offers) > 0 {
		t.Errorf("%d offers without consent", len(offers))
	}
	for range 20 {
		c.sendTrigger("ann", "code.scanned")
	}
	capped := slices.DeleteFunc(c.offers, func(o campaignOffer) bool { return o.Rule != "second" })
	if len(capped) != 1 {
		t.Errorf("%d offers of the capped action; want 1", len(capped))
	}
}

func TestChoicesDependOnlyOnTheTriggers(t *testing.T) {
	var choices [2][]string
	for run := range choices {
		c := startCampaign(t, feature.Newest, 1+3*run)
		for range 1 + run { // another policy version and other log positions
			c.publishPolicy(func(p *event.ActionPolicy) { p.Exploration = &event.Exploration{Share: state.One} },
				newRule("best", 30), newRule("second", 20))
			c.passTime(state.Minute)
		}
		for _, offer := range c.sendScans(50) {
			choices[run] = append(choices[run], offer.Rule)
		}
	}
	if len(choices[0]) != 50 || !slices.Equal(choices[0], choices[1]) {
		t.Errorf("choices = %v and %v; want the same 50", choices[0], choices[1])
	}
}

func TestEarlierPolicyExploresOnlyOnRequest(t *testing.T) {
	rules := []event.ActionRule{newRule("best", 30), newRule("second", 20)}
	c := startCampaign(t, feature.ResponseModels-1, 1)
	c.publishPolicy(func(*event.ActionPolicy) {}, rules...)
	c.checkError(c.rig.Raise(feature.ResponseModels))
	checkProbabilities(t, c.sendScans(200), 200, map[string]float64{"best": 1})
	c.publishPolicy(func(*event.ActionPolicy) {}, rules...)
	checkProbabilities(t, c.sendScans(200), 200, map[string]float64{"best": 1})
	c.publishPolicy(func(p *event.ActionPolicy) { p.Exploration = &event.Exploration{Share: state.One / 2} }, rules...)
	checkProbabilities(t, c.sendScans(200), 200, map[string]float64{"best": 0.75, "second": 0.25})
}

func TestRuleThatLosesToNothingIsReportedAndRetried(t *testing.T) {
	for _, level := range []uint64{feature.ResponseModels - 1, feature.ResponseModels} {
		c := startCampaign(t, level, 1)
		c.publishPolicy(func(*event.ActionPolicy) {}, newRule("coupon", 5))
		c.checkError(c.rig.Raise(feature.ResponseModels))
		c.sendScans(100)
		c.passTime(2 * state.Hour)
		offers := c.sendScans(500)
		checkProbabilities(t, offers, 500, map[string]float64{"coupon": 0.08})
		if len(offers)+len(c.suppressed) != 500 || c.suppressed[0].Reason != action.ReasonNotWorthIt {
			t.Errorf("level %d: %d offers and %d suppressions; want 500 together", level, len(offers), len(c.suppressed))
		}
	}
}

func TestCustomersWithTheSameSessionDrawApart(t *testing.T) {
	for _, source := range []string{event.SourceSession, event.SourceVisit} {
		c := runRules(t, newRule("best", 50), newRule("other", 1))
		explored := 0
		for _, offer := range c.sendScans(500, func(e *event.ActionTriggered) {
			e.Trigger.Source, e.Trigger.ID = source, "web@noon"
		}) {
			if offer.Rule == "other" {
				explored++
			}
		}
		if explored < 8 || explored > 35 {
			t.Errorf("%s: %d of 500 offers explore; want about 20", source, explored)
		}
	}
}

// A customer buys under another id, which is merged only afterwards.
func TestMergeRevealsAResponse(t *testing.T) {
	for _, x := range []struct {
		name, survivor, alias string
		bought                state.Time
		responses             state.Decimal
	}{
		{"the offer's id survives", "ann", "card", noon + state.Minute, state.One},
		{"the purchase's id survives", "card", "ann", noon + state.Minute, state.One},
		{"the purchase is older than the offer", "card", "ann", noon - state.Minute, 0},
	} {
		c := runRules(t, newRule("coupon", 20))
		c.sendTrigger("ann", "code.scanned")
		c.passTime(2 * state.Minute)
		c.sendTrigger("card", "sale.completed", buySKU("cup", x.bought))
		c.sendEvent("customer.succeeded", &event.CustomerSucceeded{Customer: x.survivor, Former: x.alias, Version: 1})
		c.sendTrigger(x.survivor, "customer.regrouped", func(e *event.ActionTriggered) {
			e.Portrait.Purchases = 1
			e.Portrait.Bought = []event.Interest{{SKU: "cup", Bought: 1, LastBought: x.bought}}
		})
		c.passTime(state.Hour)
		m := c.readModel("coupon")
		if m.Offers != state.One || m.Responses != x.responses || len(c.withdrawn) != int(x.responses/state.One) {
			t.Errorf("%s: %s offers, %s responses, %d withdrawals; want 1, and %s of the others",
				x.name, m.Offers, m.Responses, len(c.withdrawn), x.responses)
		}
	}
}
