package policy

import (
	"fmt"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Limits of an action policy.
const (
	maxActionRules = 64
	maxCaps        = 16
	maxCapDays     = 31 // for which contacts are kept
	maxCapMost     = 100
	maxName        = 40
	maxKinds       = 16
	maxSay         = 200
	maxLevels      = 5
	maxValid       = 7 * state.Day // as long as an alert can be found by its id
	maxCoolDown    = 400 * state.Day
)

func (k *checker) actions(p *event.ActionPolicy) {
	k.approach(p)
	if n := len(p.Rules); n > maxActionRules {
		k.faultf("rules: %d, at most %d", n, maxActionRules)
		return
	}
	v, err := NewVocabulary(actionVariables)
	if err != nil {
		k.faultf("rules: %v", err)
		return
	}
	var names []string
	for i := range p.Rules {
		field := fmt.Sprintf("rules[%d]", i)
		names = k.rule(field, p.Rules[i].Rule, names)
		k.action(field, &p.Rules[i])
		k.expression(field+".when", v, p.Rules[i].When, ItemSKU)
		k.expression(field+".suits", v, p.Rules[i].Suits, len(actionVariables))
	}
	names = nil
	if n := len(p.Caps); n > maxCaps {
		k.faultf("caps: %d, at most %d", n, maxCaps)
		return
	}
	for i := range p.Caps {
		names = k.cap(fmt.Sprintf("caps[%d]", i), &p.Caps[i], names)
	}
}

// Idle lists what of a policy of actions can never take effect: rules on what calls for
// nothing, and caps on what no rule does. That is a slip, which whoever proposes a policy is
// told of before it is in the log. Check says nothing of it: a published policy has to pass
// again whenever the log is replayed, also after a kind of trigger is gone.
func Idle(e *event.PolicyPublished) []string {
	if e.Name != NameActions || e.Actions == nil {
		return nil
	}
	k, done := &checker{}, []string(nil)
	for i := range e.Actions.Rules {
		r := &e.Actions.Rules[i]
		k.known(fmt.Sprintf("rules[%d].on", i), r.On, event.Triggers)
		done = append(done, r.Action)
	}
	slices.Sort(done)
	done = slices.Compact(done)
	for i := range e.Actions.Caps {
		k.known(fmt.Sprintf("caps[%d].actions", i), e.Actions.Caps[i].Actions, done)
	}
	return k.faults
}

// approach checks what holds for all rules.
func (k *checker) approach(p *event.ActionPolicy) {
	for _, c := range []struct{ name, clock string }{{"quiet_from", p.QuietFrom}, {"quiet_until", p.QuietUntil}} {
		if _, ok := reference.ParseMinute(c.clock); !ok && (p.QuietFrom != "" || p.QuietUntil != "") {
			k.faultf("%s: %q is no time of day as 21:00", c.name, c.clock)
		}
	}
	var zones reference.TimeZones
	if !zones.Knows(p.Timezone) {
		k.faultf("timezone: %q is not known", p.Timezone)
	}
	k.share("new_share", p.NewShare)
	k.share("nothing", p.Nothing)
	if p.HalfValue <= 0 || p.HalfValue > maxCost {
		k.faultf("half_value: %s is not above 0 and up to %s", p.HalfValue, maxCost)
	}
	k.span("cool_down_us", p.CoolDown, maxCoolDown)
	k.span("delivery_us", p.Delivery, maxCoolDown)
}

func (k *checker) action(field string, r *event.ActionRule) {
	if r.Action == "" || len(r.Action) > maxName {
		k.faultf("%s.action: %d bytes, want 1 to %d", field, len(r.Action), maxName)
	}
	if n := len(r.On); n == 0 || n > maxKinds {
		k.faultf("%s.on: %d kinds, want 1 to %d", field, n, maxKinds)
	}
	for _, c := range []struct {
		name, value string
		of          []string
	}{
		{"purpose", r.Purpose, []string{event.PurposeMarketing, event.PurposeService}},
		{"about", r.About, []string{"", event.AboutTrigger, event.AboutInterests, event.AboutExchange, event.AboutNew}},
		{"to", r.To, []string{event.ToGuide, event.ToAgent, event.ToCustomer}},
		{"once", r.Once, []string{event.OncePerVisit, event.OncePerItem, event.OncePerCase, event.OncePerOrder, event.OncePerTrigger}},
	} {
		if !slices.Contains(c.of, c.value) {
			k.faultf("%s.%s: %q is none of %q", field, c.name, c.value, c.of)
		}
	}
	k.share(field+".propensity", r.Propensity)
	k.share(field+".context", r.Context)
	k.share(field+".lever", r.Lever)
	k.span(field+".again_us", r.Again, maxCapDays*state.Day)
	k.span(field+".valid_us", r.Valid, maxValid)
	k.span(field+".after_us", r.After, maxCoolDown)
	if r.Restocked && r.After == 0 {
		k.faultf("%s.after_us: is missing: how long a customer waits for an item to come back", field)
	}
	if r.Warranty && r.After == 0 {
		k.faultf("%s.after_us: is missing: how long before the end of a warranty a customer is told", field)
	}
	if r.Warranty && r.Restocked {
		k.faultf("%s.warranty: can't go with restocked", field)
	}
	if r.Valid == 0 {
		k.faultf("%s.valid_us: is missing", field)
	}
	if len(r.Say) > maxSay {
		k.faultf("%s.say: above %d bytes", field, maxSay)
	}
	k.escalation(field, r)
}

func (k *checker) escalation(field string, r *event.ActionRule) {
	if n := len(r.Escalation); n > maxLevels {
		k.faultf("%s.escalation: %d steps, at most %d", field, n, maxLevels)
	}
	if len(r.Escalation) > 0 && r.To == event.ToCustomer {
		k.faultf("%s.escalation: a customer has no superior", field)
	}
	all := state.Time(0)
	for _, t := range r.Escalation {
		if t.After < state.Second || t.After > maxValid {
			k.faultf("%s.escalation: %d is not between 1 s and 7 d", field, int64(t.After))
			return
		}
		all += t.After
	}
	if all > r.Valid {
		k.faultf("%s.escalation: takes longer in all than valid_us, after which nobody is told", field)
	}
}

func (k *checker) cap(field string, c *event.ContactCap, names []string) []string {
	names = k.rule(field, c.Cap, names)
	if c.Most < 0 || c.Most > maxCapMost {
		k.faultf("%s.most: %d is not between 0 and %d", field, c.Most, maxCapMost)
	}
	if c.Days < 1 || c.Days > maxCapDays {
		k.faultf("%s.days: %d is not between 1 and %d", field, c.Days, maxCapDays)
	}
	if len(c.Actions) > maxActionRules {
		k.faultf("%s.actions: %d, at most %d", field, len(c.Actions), maxActionRules)
	}
	return names
}

// expression checks a condition that may speak of the variables before a position.
func (k *checker) expression(field string, v *Vocabulary, text string, before int) {
	if text == "" {
		return
	}
	e, fault := v.Compile(text)
	if fault != nil {
		k.condition(field, fault)
		return
	}
	for n := before; n < len(actionVariables); n++ {
		if e.Uses(n) {
			k.faultf("%s: %s is not known yet; ask for it in suits", field, actionVariables[n].Name)
		}
	}
}

func (k *checker) share(field string, d state.Decimal) {
	if d < 0 || d > state.One {
		k.faultf("%s: %s is not between 0 and 1", field, d)
	}
}

func (k *checker) span(field string, t, most state.Time) {
	if t < 0 || t > most {
		k.faultf("%s: %d is not between 0 and %d", field, int64(t), int64(most))
	}
}
