package action_test

import (
	"fmt"
	"testing"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	night   = noon + 11*state.Hour
	morning = noon + 20*state.Hour // when quiet hours end
)

func newLastingRule(name string, percent state.Decimal, valid state.Time) event.ActionRule {
	rule := newRule(name, percent)
	rule.Valid = valid
	return rule
}

func TestQuietHoursDeferAnOfferThatIsStillValid(t *testing.T) {
	for _, x := range []struct {
		valid      state.Time
		isDeferred bool
	}{{state.Day, true}, {morning - night + 5*state.Minute, true}, {morning - night - state.Minute, false}} {
		c := runRules(t, newLastingRule("coupon", 20, x.valid))
		c.passTime(night - noon)
		c.passTime(45 * state.Minute) // so that the jitter is not 0
		c.sendTrigger("ann", "code.scanned", func(e *event.ActionTriggered) { e.Trigger.Time = night })
		c.passTime(state.Day)
		if len(c.suppressed) != 1 || (c.suppressed[0].DeferredUntil != 0) != x.isDeferred ||
			(len(c.offers) == 1) != x.isDeferred {
			t.Fatalf("%+v: suppressions = %+v, with %d offers", x, c.suppressed, len(c.offers))
		}
		if !x.isDeferred {
			continue
		}
		offer := c.offers[0]
		if offer.time != c.suppressed[0].DeferredUntil || offer.time < morning || offer.Valid != night+x.valid {
			t.Errorf("%+v: offered at %s, valid until %s", x, offer.time, offer.Valid)
		}
	}
}

func TestWhatEndsADeferredOffer(t *testing.T) {
	for _, x := range []struct {
		name, kind string
		change     func(*event.ActionTriggered)
		want       string
	}{
		{"a click", "product.viewed", func(*event.ActionTriggered) {}, "[coupon care]"},
		{"a purchase", "sale.completed", buySKU("cup", night+state.Minute), "[care]"},
		{"an earlier purchase", "sale.completed", buySKU("cup", noon), "[coupon care]"},
		{"a refusal", "consent.changed", refusePurpose("marketing"), "[care]"},
		{"the case's resolution", "service.resolved",
			func(e *event.ActionTriggered) { e.Trigger.Case = "K1" }, "[coupon]"},
	} {
		t.Run(x.name, func(t *testing.T) {
			care := newLastingRule("care", 20, state.Day)
			care.Purpose, care.On = event.PurposeService, []string{"service.contacted"}
			c := runRules(t, newLastingRule("coupon", 20, state.Day), care)
			c.passTime(night - noon)
			c.sendTrigger("ann", "code.scanned")
			c.passTime(state.Second)
			c.sendTrigger("ann", "service.contacted", func(e *event.ActionTriggered) { e.Trigger.Case = "K1" })
			c.passTime(state.Minute)
			c.sendTrigger("ann", x.kind, x.change)
			c.passTime(state.Day)
			var got []string
			for _, offer := range c.offers {
				got = append(got, offer.Rule)
			}
			if fmt.Sprint(got) != x.want {
				t.Errorf("offers = %v; want %s", got, x.want)
			}
		})
	}
}

func TestDeferredRulesCompeteForOneOffer(t *testing.T) {
	c := runRules(t, newLastingRule("best", 30, state.Day), newLastingRule("second", 20, state.Day),
		newLastingRule("brief", 40, state.Hour))
	c.passTime(night - noon)
	c.sendScans(500)
	c.passTime(12 * state.Hour)
	checkProbabilities(t, c.offers, 500, map[string]float64{"best": 0.96, "second": 0.04})
	if len(c.offers) != 500 {
		t.Errorf("%d offers; want one for each of 500 triggers", len(c.offers))
	}
}

func TestFloodAtNightDropsNoReminder(t *testing.T) {
	later := newRule("later", 20)
	later.On, later.After = []string{"social.followed"}, 2*state.Day
	c := runRules(t, newLastingRule("coupon", 20, state.Day), later)
	c.sendTrigger("ann", "social.followed")
	c.passTime(night - noon)
	for range 50 {
		c.sendTrigger("ann", "code.scanned")
	}
	c.passTime(2 * state.Day)
	if n := len(c.offers); n != 17 || c.offers[n-1].Rule != "later" || c.suppressed[16].DeferredUntil != 0 {
		t.Errorf("%d offers; want 16 deferred ones, and then the reminder", n)
	}
}

func TestBoughtProductIsNotOfferedInTheMorning(t *testing.T) {
	for bought, want := range map[string]int{"pot": 0, "cup": 1} {
		rule := newLastingRule("coupon", 20, state.Day)
		rule.About = event.AboutTrigger
		c := runRules(t, rule)
		c.passTime(night - noon)
		c.sendTrigger("ann", "code.scanned", func(e *event.ActionTriggered) { e.Trigger.SKU = "pot" })
		c.passTime(state.Minute)
		c.sendTrigger("ann", "sale.completed", buySKU(bought, night+state.Minute))
		c.passTime(state.Day)
		if len(c.offers) != want {
			t.Errorf("after buying a %s: %d offers; want %d", bought, len(c.offers), want)
		}
	}
}

func TestDeferredOfferGoesToOnePerson(t *testing.T) {
	for isSplit, want := range map[bool]string{true: "ann", false: "bob"} {
		c := runRules(t, newLastingRule("coupon", 20, state.Day))
		c.passTime(night - noon)
		c.sendTrigger("ann", "code.scanned")
		c.sendEvent("customer.succeeded",
			&event.CustomerSucceeded{Customer: "bob", Former: "ann", Version: 1, Split: isSplit})
		c.sendTrigger("bob", "customer.regrouped")
		c.passTime(state.Day)
		if len(c.offers) != 1 || c.offers[0].Customer != want {
			t.Errorf("split %t: offers = %+v; want one for %s", isSplit, c.offers, want)
		}
	}
}

func TestLosingRuleIsRetriedAfterQuietHours(t *testing.T) {
	c := runRules(t, newLastingRule("weak", 1, state.Day))
	c.passTime(night - noon)
	c.sendScans(500)
	c.passTime(12 * state.Hour)
	checkProbabilities(t, c.offers, 500, map[string]float64{"weak": 0.08})
}

func TestDeferredOfferHasTheUsualTimeForAResponse(t *testing.T) {
	c := runRules(t, newLastingRule("coupon", 20, morning-night+5*state.Minute))
	c.passTime(night - noon)
	c.sendTrigger("ann", "code.scanned")
	c.passTime(morning - night + 2*state.Hour)
	c.sendTrigger("ann", "sale.completed", buySKU("cup", c.rig.Now()))
	c.passTime(state.Day)
	if m := c.readModel("coupon"); m.Offers != state.One || m.Responses != state.One {
		t.Errorf("offers, responses = %s, %s; want 1, 1", m.Offers, m.Responses)
	}
}

func TestDeferralFollowsAClockChange(t *testing.T) {
	for evening, want := range map[string]string{ // 22:00 and 08:00 in New York
		"2026-11-01T02:00:00Z": "2026-11-01T13:00:00Z",
		"2027-03-14T03:00:00Z": "2027-03-14T12:00:00Z",
	} {
		from, until := parseTime(t, evening), parseTime(t, want)
		c := runRules(t, newLastingRule("coupon", 20, until-from+30*state.Minute))
		c.passTime(from - c.rig.Now())
		c.sendTrigger("ann", "code.scanned", func(e *event.ActionTriggered) { e.Portrait.Timezone = "America/New_York" })
		c.passTime(state.Day)
		if len(c.offers) != 1 || c.offers[0].time < until || len(c.suppressed) != 1 {
			t.Errorf("trigger at %s: offers = %+v, after %d suppressions; want one from %s on, after 1",
				evening, c.offers, len(c.suppressed), want)
		}
	}
}

func parseTime(t *testing.T, text string) state.Time {
	parsed, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return state.Time(parsed.UnixMicro())
}
