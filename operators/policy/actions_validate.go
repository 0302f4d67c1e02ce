package policy

import (
	"fmt"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Limits of an action policy.
const (
	// Limit (policies): Rules in the `actions` policy.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxActionRules = 64
	// Limit (policies): Frequency caps in the `actions` policy.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxCaps    = 16
	maxCapDays = 31 // for which contacts are kept
	maxCapMost = 100
	maxName    = 40
	maxKinds   = 16
	maxSay     = 200
	// Limit (policies): Steps of an escalation.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxLevels   = 5
	maxValid    = 7 * state.Day // as long as an alert can be found by its id
	maxCoolDown = 400 * state.Day
)

// checkActions collects the faults of an action policy: its settings, hold-outs, rules and caps.
func (k *checker) checkActions(p *event.ActionPolicy) {
	k.checkActionSettings(p)
	if n := len(p.Rules); n > maxActionRules {
		k.faultf("rules: %d entries, but at most %d are allowed", n, maxActionRules)
		return
	}
	if k.level >= feature.HoldOuts {
		k.checkHoldOuts(p)
	}
	v, err := NewVocabulary(actionVariables)
	if err != nil {
		k.faultf("rules: %v", err)
		return
	}
	if k.level < feature.Traits { // an older build refuses these names
		delete(v.index, actionVariables[CustomerTraits].Name)
		delete(v.index, actionVariables[CustomerEntitlements].Name)
	}
	var names []string
	for i := range p.Rules {
		field := fmt.Sprintf("rules[%d]", i)
		names = k.checkRuleName(field, p.Rules[i].Rule, names)
		k.checkActionRule(field, &p.Rules[i])
		k.checkActionCondition(field+".when", v, p.Rules[i].When, ItemSKU)
		k.checkActionCondition(field+".suits", v, p.Rules[i].Suits, len(actionVariables))
	}
	names = nil
	if n := len(p.Caps); n > maxCaps {
		k.faultf("caps: %d entries, but at most %d are allowed", n, maxCaps)
		return
	}
	for i := range p.Caps {
		names = k.checkCap(fmt.Sprintf("caps[%d]", i), &p.Caps[i], names)
	}
}

// FindUnreachable lists rules on unknown triggers and caps on unknown actions, for the author
// to see before the policy is in the log. [Check] ignores them: a published policy must pass
// on every replay, even after a kind of trigger is removed.
func FindUnreachable(e *event.PolicyPublished) []string {
	if e.Name != NameActions || e.Actions == nil {
		return nil
	}
	k, done := &checker{}, []string(nil)
	for i := range e.Actions.Rules {
		r := &e.Actions.Rules[i]
		k.checkOneOf(fmt.Sprintf("rules[%d].on", i), r.On, event.Triggers)
		done = append(done, r.Action)
	}
	slices.Sort(done)
	done = slices.Compact(done)
	for i := range e.Actions.Caps {
		k.checkOneOf(fmt.Sprintf("caps[%d].actions", i), e.Actions.Caps[i].Actions, done)
	}
	return k.faults
}

func (k *checker) checkActionSettings(p *event.ActionPolicy) {
	for _, c := range []struct{ name, clock string }{{"quiet_from", p.QuietFrom}, {"quiet_until", p.QuietUntil}} {
		if _, ok := reference.ParseMinute(c.clock); !ok && (p.QuietFrom != "" || p.QuietUntil != "") {
			k.faultf("%s: %q is not a time of day; use HH:MM, such as 21:00", c.name, c.clock)
		}
	}
	var zones reference.TimeZones
	if !zones.HasZone(p.Timezone) && (k.level < feature.ZoneNames || !zones.HasZone(reference.TranslateZone(p.Timezone))) {
		k.faultf("timezone: %q is not a known time zone; use an IANA name, such as Europe/Berlin", p.Timezone)
	}
	k.checkShare("new_share", p.NewShare)
	k.checkShare("nothing", p.Nothing)
	if p.Exploration != nil {
		k.checkShare("exploration.share", p.Exploration.Share)
	}
	if p.HalfValue <= 0 || p.HalfValue > maxCost {
		k.faultf("half_value: %s must be above 0 and at most %s", p.HalfValue, maxCost)
	}
	k.checkDuration("cool_down_us", p.CoolDown, maxCoolDown)
	k.checkDuration("delivery_us", p.Delivery, maxCoolDown)
}

func (k *checker) checkActionRule(field string, r *event.ActionRule) {
	if r.Action == "" || len(r.Action) > maxName {
		k.faultf("%s.action: %d bytes, but must have 1 to %d", field, len(r.Action), maxName)
	}
	if n := len(r.On); n == 0 || n > maxKinds {
		k.faultf("%s.on: %d triggers, but must have 1 to %d", field, n, maxKinds)
	}
	occasions := []string{event.OncePerVisit, event.OncePerItem, event.OncePerCase, event.OncePerOrder, event.OncePerTrigger}
	if k.level >= feature.WelcomeOnce {
		occasions = append(occasions, event.OncePerCustomer)
	}
	for _, c := range []struct {
		name, value string
		of          []string
	}{
		{"purpose", r.Purpose, []string{event.PurposeMarketing, event.PurposeService}},
		{"about", r.About, []string{"", event.AboutTrigger, event.AboutInterests, event.AboutExchange, event.AboutNew}},
		{"to", r.To, []string{event.ToGuide, event.ToAgent, event.ToCustomer}},
		{"once", r.Once, occasions},
	} {
		if !slices.Contains(c.of, c.value) {
			k.faultf("%s.%s: %q is not one of %q", field, c.name, c.value, c.of)
		}
	}
	k.checkShare(field+".propensity", r.Propensity)
	k.checkShare(field+".context", r.Context)
	k.checkShare(field+".lever", r.Lever)
	k.checkDuration(field+".again_us", r.Again, maxCapDays*state.Day)
	k.checkDuration(field+".valid_us", r.Valid, maxValid)
	k.checkDuration(field+".after_us", r.After, maxCoolDown)
	if r.Restocked && r.After == 0 {
		k.faultf("%s.after_us: is missing; with restocked, set it to the maximum wait for the restock", field)
	}
	if r.Warranty && r.After == 0 {
		k.faultf("%s.after_us: is missing; with warranty, set it to the notice period before the warranty ends", field)
	}
	if r.Warranty && r.Restocked {
		k.faultf("%s.warranty: cannot be combined with restocked; remove one of the two", field)
	}
	if r.Valid == 0 {
		k.faultf("%s.valid_us: is missing", field)
	}
	if len(r.Say) > maxSay {
		k.faultf("%s.say: longer than %d bytes", field, maxSay)
	}
	k.checkEscalation(field, r)
}

func (k *checker) checkEscalation(field string, r *event.ActionRule) {
	if n := len(r.Escalation); n > maxLevels {
		k.faultf("%s.escalation: %d steps, but at most %d are allowed", field, n, maxLevels)
	}
	if len(r.Escalation) > 0 && r.To == event.ToCustomer {
		k.faultf("%s.escalation: offers to a customer cannot escalate; remove escalation, or address an employee", field)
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
		k.faultf("%s.escalation: the timeouts add up to more than valid_us; shorten them or raise valid_us", field)
	}
}

func (k *checker) checkCap(field string, c *event.ContactCap, names []string) []string {
	names = k.checkRuleName(field, c.Cap, names)
	if c.Most < 0 || c.Most > maxCapMost {
		k.faultf("%s.most: %d is not between 0 and %d", field, c.Most, maxCapMost)
	}
	if c.Days < 1 || c.Days > maxCapDays {
		k.faultf("%s.days: %d is not between 1 and %d", field, c.Days, maxCapDays)
	}
	if len(c.Actions) > maxActionRules {
		k.faultf("%s.actions: %d entries, but at most %d are allowed", field, len(c.Actions), maxActionRules)
	}
	return names
}

// checkActionCondition checks a condition that may use only the variables before a position.
func (k *checker) checkActionCondition(field string, v *Vocabulary, text string, before int) {
	if text == "" {
		return
	}
	e := k.checkCondition(field, text, v, v.Compile)
	if e == nil {
		return
	}
	for n := before; n < len(actionVariables); n++ {
		if e.UsesVariable(n) {
			k.faultf("%s: %s is not available in this condition; test it in the rule's suits condition",
				field, actionVariables[n].Name)
		}
	}
}
