package action_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Random triggers (a million in the full tier) span three years of month ends and clock
// changes in several zones. Judged by the standard library's calendar and a list of each
// person's offers under all ids, nothing is offered that consent, an open case, quiet hours, a
// cap or a cool-down forbids, and every suppression has the reason that it names.
func TestNothingForbiddenIsOffered(t *testing.T) {
	triggers := 50_000
	if tier.IsFull() {
		triggers = 1_000_000
	}
	start := time.Date(2026, 1, 30, 12, 0, 0, 0, time.UTC)
	j := newJudge(t, newLight(t, state.TimeOf(start)))
	step := 3 * 365 * state.Day / state.Time(triggers)
	for range triggers {
		j.now += state.Time(j.IntN(int(2 * step)))
		j.act(j.people[j.IntN(len(j.people))])
	}
	for _, reason := range []string{"open_case", "opted_out", "no_consent", "quiet_hours", "frequency_cap", "cool_down"} {
		if j.stopped[reason] < 10 {
			t.Errorf("%d actions were stopped by %s; want some", j.stopped[reason], reason)
		}
	}
	if j.offered < triggers/100 {
		t.Errorf("%d offers after %d triggers; want more", j.offered, triggers)
	}
	t.Logf("%d triggers, %d offers, stopped: %v", triggers, j.offered, j.stopped)
}

// judge lets people live and judges what is offered to them.
type judge struct {
	*rand.Rand
	*light
	people  []*person
	rules   map[string]*event.ActionRule
	policy  *event.ActionPolicy
	version int64
	offered int
	stopped map[string]int
}

// person models one customer's activity, consents and offers.
type person struct {
	event.CustomerProfile
	zone     *time.Location
	contacts []contact
	last     state.Time // of the last change of id
}

type contact struct {
	action    string
	marketing bool
	at        time.Time
}

func newJudge(t *testing.T, l *light) *judge {
	j := &judge{Rand: rand.New(rand.NewPCG(7, 11)), light: l, rules: map[string]*event.ActionRule{}, stopped: map[string]int{},
		policy: policy.Default(policy.NameActions).Actions}
	for i := range j.policy.Rules {
		j.rules[j.policy.Rules[i].Rule] = &j.policy.Rules[i]
	}
	zones := []string{"Asia/Shanghai", "Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "Asia/Kathmandu", "Pacific/Kiritimati"}
	for i := range 300 {
		p := &person{CustomerProfile: event.CustomerProfile{Customer: "c" + strconv.Itoa(i), Timezone: zones[i%len(zones)], Media: []string{"email", "push"}[:1+i%2]}}
		var err error
		if p.zone, err = time.LoadLocation(p.Timezone); err != nil {
			t.Fatal(err)
		}
		p.Consents = []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}
		j.people = append(j.people, p)
	}
	j.tell("staff", &event.Staff{Staff: "g1", Role: "guide", Location: "S1"})
	for i := range 8 {
		j.tell("stock.counted", &event.StockCounted{SKU: "sku" + strconv.Itoa(i), Location: []string{"S1", "S2"}[i%2], Pool: "store", Quantity: 9, Document: "d"})
	}
	return j
}

func (j *judge) one(of ...string) string { return of[j.IntN(len(of))] }

// act lets a person do something, and judges what comes of it.
func (j *judge) act(p *person) {
	now := j.now
	f := event.Fact{Time: now, Source: "life", ID: strconv.FormatInt(int64(now), 36), Location: "S1"}
	f.SKU = "sku" + strconv.Itoa(j.IntN(8))
	switch j.IntN(24) {
	case 0:
		f.Kind = "consent.changed"
		p.Consents = j.consent(p.Consents, now)
	case 1:
		f.Kind = "sale.completed"
		p.Bought = append([]event.Interest{{SKU: f.SKU, Bought: 1, LastBought: now}}, p.Bought[:min(len(p.Bought), 20)]...)
		p.Purchases++
	case 2:
		f.Kind, f.Case = "service.contacted", "k"+f.ID
		p.Cases = []string{f.Case}
	case 3, 4, 5:
		f.Kind, p.Cases = "service.resolved", nil
	case 6:
		j.rename(p)
		return
	default:
		f.Kind = j.one("visit.ended", "visit.ended", "visit.started", "session.ended", "district.entered", "customer.value", "social.followed", "stock.asked")
	}
	p.Presence = nil
	switch f.Kind {
	case "visit.started", "stock.asked":
		p.Presence = &event.Presence{Location: "S1", Since: now}
	case "visit.ended":
		f.Until, f.Time = now, now-5*state.Minute
	}
	p.Brands, p.Value.Strategy = []string{"b"}, "win_back"
	p.Interests = []event.Interest{{SKU: f.SKU, Viewed: 2, Favourite: j.IntN(2) == 0}}
	p.Last = now
	for _, r := range j.tell("action.asked", &event.ActionTriggered{Trigger: f, Portrait: p.CustomerProfile}) {
		switch e := r.Payload.Value.(type) {
		case *event.ActionOffered:
			j.offer(p, e)
		case *event.ActionSuppressed:
			j.stop(p, e)
		}
	}
}

func (j *judge) consent(old []event.Consent, now state.Time) []event.Consent {
	c := event.Consent{Purpose: j.one("marketing", "marketing", "marketing", "profiling", "automated_decision"),
		Medium: j.one("", "", "push", "email"), Granted: j.IntN(4) > 0, Time: now}
	return append(slices.DeleteFunc(slices.Clone(old), func(x event.Consent) bool { return x.Purpose == c.Purpose && x.Medium == c.Medium }), c)
}

// rename gives a person another id, as the arrival of an earlier event does.
func (j *judge) rename(p *person) {
	if j.now < p.last+20*state.Day {
		return
	}
	p.last = j.now
	j.version++
	name := "c" + strconv.FormatInt(j.version+1000, 10)
	j.tell("customer.succeeded", &event.CustomerSucceeded{Customer: name, Former: p.Customer, Version: j.version})
	j.forget(p.Customer)
	p.Customer = name
}

// said is a person's last word about a purpose by a medium.
func (p *person) said(purpose, medium string) (yes, any bool) {
	last := state.Time(0)
	for _, c := range p.Consents {
		if c.Purpose == purpose && (c.Medium == "" || c.Medium == medium) && c.Time > last {
			yes, any, last = c.Granted, true, c.Time
		}
	}
	return yes, any
}

// forbidden lists all that speaks against a rule now.
func (j *judge) forbidden(p *person, r *event.ActionRule, medium string) (reasons []string) {
	now := j.now.Wall().In(p.zone)
	if r.Purpose == event.PurposeMarketing {
		if len(p.Cases) > 0 {
			reasons = append(reasons, "open_case")
		}
		for _, purpose := range []string{"profiling", "automated_decision"} {
			if yes, any := p.said(purpose, ""); any && !yes {
				reasons = append(reasons, "opted_out")
			}
		}
		media := []string{medium}
		if r.To != event.ToCustomer {
			media = []string{"", "push", "email"}
		}
		if !slices.ContainsFunc(media, func(m string) bool { yes, _ := p.said("marketing", m); return yes }) {
			reasons = append(reasons, "no_consent")
		}
	}
	if r.To == event.ToCustomer && (now.Hour() >= 21 || now.Hour() < 8) {
		reasons = append(reasons, "quiet_hours")
	}
	for _, limit := range j.policy.Caps {
		if n := p.within(now, &limit); p.caps(&limit, r.Action, r.Purpose == event.PurposeMarketing) && n >= limit.Most {
			reasons = append(reasons, "frequency_cap")
		}
	}
	return reasons
}

func (p *person) caps(limit *event.ContactCap, action string, marketing bool) bool {
	return slices.Contains(limit.Actions, action) || len(limit.Actions) == 0 && marketing
}

// within counts what a cap counts from the first of its days on.
func (p *person) within(now time.Time, limit *event.ContactCap) (n int64) {
	first := time.Date(now.Year(), now.Month(), now.Day()-int(limit.Days)+1, 0, 0, 0, 0, p.zone)
	for _, c := range p.contacts {
		if !c.at.Before(first) && p.caps(limit, c.action, c.marketing) {
			n++
		}
	}
	return n
}

func (j *judge) offer(p *person, e *event.ActionOffered) {
	j.offered++
	r := j.rules[e.Rule]
	if why := j.forbidden(p, r, e.To.Medium); len(why) > 0 {
		j.t.Fatalf("%s: %s was offered to %s against %v", j.now.Wall().In(p.zone), e.Action, e.Customer, why)
	}
	skus := []string{e.Facts.SKU}
	for _, o := range e.Facts.Others {
		skus = append(skus, o.SKU)
	}
	for _, b := range p.Bought {
		if r.Purpose == event.PurposeMarketing && slices.Contains(skus, b.SKU) && b.LastBought > j.now-j.policy.CoolDown {
			j.t.Fatalf("%s was offered to %s, who has just bought it", b.SKU, e.Customer)
		}
	}
	p.contacts = append(p.contacts[max(0, len(p.contacts)-200):], contact{e.Action, r.Purpose == event.PurposeMarketing, j.now.Wall()})
}

func (j *judge) stop(p *person, e *event.ActionSuppressed) {
	j.stopped[e.Reason]++
	if e.Reason == "cool_down" {
		if !slices.ContainsFunc(p.Bought, func(b event.Interest) bool { return b.LastBought > j.now-j.policy.CoolDown }) {
			j.t.Fatalf("%s was stopped by a cool-down, but %s has bought nothing", e.Action, e.Customer)
		}
		return
	}
	medium := p.Media[0]
	if !slices.Contains(j.forbidden(p, j.rules[e.Rule], medium), e.Reason) {
		j.t.Fatalf("%s: %s to %s was stopped by %s without reason", j.now.Wall().In(p.zone), e.Action, e.Customer, e.Reason)
	}
}
