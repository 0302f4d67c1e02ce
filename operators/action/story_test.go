package action_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Stories are told on the real core, in one group and in two. Besides events and the
// directives of a suite they have
//
//	know W viewed=GLS-7*9 media=push yes=marketing/push/BRAND …   what is known of a customer
//	trigger W visit.started location=S1 …                   something happens
//	rule NAME on=KIND when=(…) say=(…)                      the only rule from now on: a message to the customer
//	hold-out ACTION…                                        all but one in a million are held out
//	merge W X, split W X                                    who is who
//	ack STAFF, outcome WHAT, explain W                      of the last alert
//	next W visit.started location=S1                        what would be best now
//	weekly W visit.started location=S1 weeks=26             the customer comes to S1 once a week
//	recommend W location=S1                                 what the lookup answers
//	popular 60                                              P-1 to P-60 sell well, P-1 best
func TestStories(t *testing.T) {
	for _, groups := range []int{1, 2} {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
				w := newWorld(t, groups)
				datadriven.RunTest(t, path, w.tell)
			})
		})
	}
}

// world is a story and what is known of the people in it.
type world struct {
	*operatortest.Story
	plan    *topology.Plan
	people  map[string]*event.CustomerProfile
	version int64
	last    string // decision id of the last alert
}

func newWorld(t testing.TB, groups int) *world {
	t.Helper()
	p := plan(t)
	story, err := operatortest.NewStory(&operatortest.Suite{Plan: p, Groups: groups, Sorted: true,
		Verbs: map[string]operatortest.Verb{
			"store":    {Type: "location", Defaults: map[string]string{"kind": "store", "channel": "own_store", "timezone": "Asia/Shanghai"}},
			"employee": {Type: "staff"},
			"count":    {Type: "stock.counted", Defaults: map[string]string{"pool": "store"}},
		},
		Print: map[string][]string{
			"stock.level": {}, "item.listed": {}, "stock.alert": {"kind", "sku", "location", "here", "elsewhere"},
			"review.requested": {}, "demand.unmet": {},
			"action.offered":    {"action", "to", "level", "message", "facts.elsewhere", "facts.promise", "valid_until"},
			"action.suppressed": {"action", "reason", "cap", "hold_out"},
			"action.withdrawn":  {"action", "reason"},
		}})
	if err != nil {
		t.Fatal(err)
	}
	return &world{Story: story, plan: p, people: map[string]*event.CustomerProfile{}}
}

func (w *world) tell(t *testing.T, d *datadriven.TestData) string {
	var effects *operatortest.Effects
	var err error
	switch d.Cmd {
	case "know":
		w.know(t, d)
		return ""
	case "trigger":
		effects, err = w.trigger(t, d)
	case "rule":
		effects, err = w.rule(t, d)
	case "open-stores-first":
		p := *policy.Default(policy.NameActions).Actions
		p.OpenStoresFirst = true
		effects, err = w.Rig.Tell("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: &p}, operatortest.Envelope{})
	case "hold-out":
		effects, err = w.publishHoldOut(d)
	case "merge", "split":
		effects, err = w.succeed(d.CmdArgs[0].Key, d.CmdArgs[1].Key, d.Cmd == "split")
	case "ack":
		effects, err = w.Rig.Tell("alert.acknowledged", &event.AlertAcknowledged{Alert: w.last, Staff: d.CmdArgs[0].Key}, operatortest.Envelope{})
	case "outcome":
		effects, err = w.Rig.Tell("alert.outcome", &event.AlertOutcome{Alert: w.last, Outcome: d.CmdArgs[0].Key}, operatortest.Envelope{})
	case "resting-off":
		p := *policy.Default(policy.NameActions).Actions
		p.CoolDown = 0
		effects, err = w.Rig.Tell("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: &p}, operatortest.Envelope{})
	case "routing-on":
		p := policy.Default(policy.NameService).Service
		p.Enabled = true
		effects, err = w.Rig.Tell("policy.published", &event.PolicyPublished{Name: policy.NameService, Service: p}, operatortest.Envelope{})
	case "recommend":
		return w.recommendItems(t, d)
	case "popular":
		return w.addPopularItems(t, d)
	case "weekly":
		return w.triggerWeekly(t, d)
	case "explain":
		return w.explain(t, d)
	case "next":
		return w.next(t, d)
	default:
		text, err := w.Story.Tell(d)
		if err != nil {
			d.Fatalf(t, "%s: %v", d.Cmd, err)
		}
		return text
	}
	if err != nil {
		d.Fatalf(t, "%s: %v", d.Cmd, err)
	}
	for _, r := range effects.Records {
		if r.Type == "action.offered" {
			w.last = r.ID
		}
	}
	return w.Print(effects)
}

// rule publishes the built-in policy with one rule in place of its own.
func (w *world) rule(t *testing.T, d *datadriven.TestData) (*operatortest.Effects, error) {
	r := event.ActionRule{Rule: d.CmdArgs[0].Key, Action: "tell", Purpose: event.PurposeMarketing, To: event.ToCustomer,
		Once: event.OncePerTrigger, Valid: state.Day, Propensity: state.One, Context: state.One, Lever: state.One}
	for _, a := range d.CmdArgs[1:] {
		switch text := strings.Join(a.Vals, ","); a.Key {
		case "on":
			r.On = a.Vals
		case "when":
			r.When = text
		case "say":
			r.Say = text
		case "to":
			r.To = text
		case "after":
			r.After = w.span(t, text)
		case "escalation":
			r.Escalation = []event.TimeOut{{After: w.span(t, text)}}
		default:
			return nil, fmt.Errorf("no field %s", a.Key)
		}
	}
	p := *policy.Default(policy.NameActions).Actions
	p.Rules = []event.ActionRule{r}
	return w.Rig.Tell("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: &p}, operatortest.Envelope{})
}

func (w *world) publishHoldOut(d *datadriven.TestData) (*operatortest.Effects, error) {
	h := event.HoldOut{HoldOut: "control", Share: state.One - 1}
	for _, a := range d.CmdArgs {
		h.Actions = append(h.Actions, a.Key)
	}
	p := policy.Default(policy.NameActions).Actions
	p.HoldOuts = []event.HoldOut{h}
	return w.Rig.Tell("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: p}, operatortest.Envelope{})
}

// trigger lets something happen to a customer.
func (w *world) trigger(t *testing.T, d *datadriven.TestData) (*operatortest.Effects, error) {
	if d.HasArg("by") { // by=api: the rig sends an input without a topic as a command
		input := w.plan.Input("action.asked")
		defer func(topic string) { input.Topic = topic }(input.Topic)
		input.Topic = ""
	}
	return w.Rig.Tell("action.asked", w.happens(t, d), operatortest.Envelope{})
}

// next asks what would be best to do if something happened, as the API does.
func (w *world) next(t *testing.T, d *datadriven.TestData) string {
	q := &action.NextQuestion{Asked: *w.happens(t, d)}
	var a *action.NextAnswer
	for range action.MaxStockRounds + 1 {
		answer, err := w.Query("action", "next", d.CmdArgs[0].Key, q)
		if err != nil {
			d.Fatalf(t, "next: %v", err)
		}
		a = answer.(*action.NextAnswer)
		for _, want := range a.Wants {
			found, err := w.Query("inventory", "near", want.SKU, &want)
			if err != nil {
				d.Fatalf(t, "next: %v", err)
			}
			q.Stock = append(q.Stock, action.StockLookup{SKU: want.SKU, Exchange: want.Returns, Found: *found.(*event.StockFound)})
		}
	}
	var out strings.Builder
	for i := range a.Ranked {
		fmt.Fprintln(&out, operatortest.Print(&a.Ranked[i], "allowed=", "candidate.action", "candidate.fate", "candidate.score.priority", "to", "message"))
	}
	return out.String()
}

// happens is something that happens to a customer now.
func (w *world) happens(t *testing.T, d *datadriven.TestData) *event.ActionTriggered {
	p := w.person(d.CmdArgs[0].Key)
	e := &event.ActionTriggered{Portrait: *p, Trigger: event.Fact{Kind: d.CmdArgs[1].Key, Time: w.Now(), Source: "story", ID: fmt.Sprint("t", w.Now())}}
	for _, a := range d.CmdArgs[2:] {
		value := strings.Join(a.Vals, ",")
		switch f := &e.Trigger; a.Key {
		case "location":
			f.Location = value
		case "sku":
			f.SKU = value
		case "staff":
			f.Staff = value
		case "case":
			f.Case = value
		case "order":
			f.Order = value
		case "district":
			f.District = value
		case "reason":
			f.Reason = value
		case "lasted":
			f.Until, f.Time = f.Time, f.Time-w.span(t, value)
		case "by": // see [world.trigger]
		case "ago":
			f.Time -= w.span(t, value)
		case "id":
			f.ID = value
		case "category":
			f.Category = value
		case "brand":
			f.Brand = value
		case "channel":
			f.Channel = value
		default:
			d.Fatalf(t, "trigger: no field %s", a.Key)
		}
	}
	e.Causes = []string{e.Trigger.ID}
	e.Portrait.Last = w.Now()
	return e
}

func (w *world) span(t *testing.T, text string) state.Time {
	if days, ok := strings.CutSuffix(text, "d"); ok {
		n, err := strconv.Atoi(days)
		if err != nil {
			t.Fatal(err)
		}
		return state.Time(n) * state.Day
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatal(err)
	}
	return state.Time(d.Microseconds())
}

func (w *world) person(name string) *event.CustomerProfile {
	if w.people[name] == nil {
		w.people[name] = &event.CustomerProfile{Customer: name, Timezone: "Asia/Shanghai"}
	}
	return w.people[name]
}

// know changes what is known of a customer. SKUs are given as SKU*TIMES.
func (w *world) know(t *testing.T, d *datadriven.TestData) {
	p := w.person(d.CmdArgs[0].Key)
	for _, a := range d.CmdArgs[1:] {
		one := strings.Join(a.Vals, ",")
		switch a.Key {
		case "viewed", "tried", "cart", "favourite", "bought":
			for _, v := range a.Vals {
				w.did(p, a.Key, v)
			}
		case "yes", "no":
			for _, v := range a.Vals {
				said := strings.SplitN(v+"//", "/", 4)
				p.Consents = append(p.Consents, event.Consent{Purpose: said[0], Medium: said[1], Brand: said[2], Granted: a.Key == "yes", Time: w.Now()})
			}
		case "media":
			p.Media = a.Vals
		case "brands":
			p.Brands = a.Vals
		case "cases":
			p.Cases = slices.DeleteFunc(a.Vals, func(v string) bool { return v == "" })
		case "in":
			p.Presence = nil
			if one != "" {
				p.Presence = &event.Presence{Location: one, Since: w.Now()}
			}
		case "staff":
			p.Presence.Staff = one
		case "zone":
			p.Timezone = one
		case "tier":
			p.Value.Tier = one
		case "entitled":
			p.Value.Entitlements = a.Vals
		case "strategy":
			p.Value.Strategy = one
		case "index":
			n, err := strconv.Atoi(one)
			if err != nil {
				d.Fatalf(t, "index: %v", err)
			}
			p.Value.Index = state.Decimal(n) * state.One
		case "office":
			lat, _ := strconv.ParseFloat(a.Vals[0], 64)
			lon, _ := strconv.ParseFloat(a.Vals[1], 64)
			p.Destination = &event.Destination{Lat: state.Decimal(lat * 1e6), Lon: state.Decimal(lon * 1e6)}
		default:
			d.Fatalf(t, "know: no field %s", a.Key)
		}
	}
}

func (w *world) did(p *event.CustomerProfile, what, thing string) {
	sku, times, _ := strings.Cut(thing, "*")
	n, err := strconv.ParseInt(times, 10, 64)
	if err != nil {
		n = 1
	}
	i := slices.IndexFunc(p.Interests, func(x event.Interest) bool { return x.SKU == sku })
	p.Interests = slices.Clone(p.Interests)
	if i < 0 {
		i = len(p.Interests)
		p.Interests = append(p.Interests, event.Interest{SKU: sku})
	}
	x := &p.Interests[i]
	x.Last, x.Category = w.Now(), "shoes"
	switch what {
	case "viewed":
		x.Viewed += n
	case "tried":
		x.Tried += n
	case "cart":
		x.InCart += n
	case "favourite":
		x.Favourite = true
	case "bought":
		x.Bought, x.LastBought, x.InCart = x.Bought+n, w.Now(), 0
		p.Bought = append([]event.Interest{*x}, p.Bought...)
		p.Purchases++
	}
}

// succeed tells both customers that they are one, or two.
func (w *world) succeed(customer, former string, split bool) (*operatortest.Effects, error) {
	w.version++
	e := &event.CustomerSucceeded{Customer: customer, Former: former, Split: split, Version: w.version}
	return w.Rig.Tell("customer.succeeded", e, operatortest.Envelope{})
}

// explain shows the last alert's explanation.
func (w *world) explain(t *testing.T, d *datadriven.TestData) string {
	answer, err := w.Query("action", "alert", d.CmdArgs[0].Key, &action.AlertQuestion{ID: w.last})
	if err != nil || answer == nil {
		d.Fatalf(t, "explain %s: %v, %v", w.last, answer, err)
	}
	a := answer.(*action.Alert)
	var out strings.Builder
	fmt.Fprintf(&out, "%s: %s\n", a.State, operatortest.Print(a, "trigger.kind", "offer.policy", "offer.causes", "outcome", "staff"))
	for i := range a.Candidates {
		fmt.Fprintf(&out, "%s\n", operatortest.Print(&a.Candidates[i]))
	}
	return out.String()
}
