package customer_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// After every event a home with an index knows the same as one that reads everything, and has
// said the same. That includes homes that were written at level 1.
func TestLargeHomeAgreesWithSmall(t *testing.T) {
	seeds := uint64(4)
	if tier.IsFull() {
		seeds = 100
	}
	small, large := planWithLimits(t, customer.MaxMembers, 0), planWithLimits(t, 2, 200)
	for seed := range seeds {
		set, keys := household(rand.New(rand.NewPCG(seed, 6)), 200)
		want, got := newObserver(t, small), newObserver(t, large)
		for i := range set {
			if i == int(seed%4)*40 {
				want.must(nil, want.rig.Raise(3))
				got.must(nil, got.rig.Raise(3))
			}
			if g, w := got.tell(&set[i]), want.tell(&set[i]); g != w {
				t.Fatalf("seed %d: %s %s led to\n%s\nwant\n%s", seed, set[i].id, operatortest.Print(set[i].e), g, w)
			}
			for _, key := range keys[i] {
				if g, w := got.view(key), want.view(key); g != w {
					t.Fatalf("seed %d: after %s %s, %s is\n%s\nwant\n%s", seed, set[i].id, operatortest.Print(set[i].e), key, g, w)
				}
			}
		}
	}
}

// A message that fails after it has waited is one dead letter, and those behind it count.
func TestFailureInInboxHoldsNothingUp(t *testing.T) {
	o := newObserver(t, planWithLimits(t, 2, 20))
	o.must(nil, o.rig.Raise(3))
	ids := []event.Identifier{phone, cookie, {Type: "device", Value: "1"}, {Type: "device", Value: "2"}}
	o.must(o.rig.Tell("identity.linked", &event.IdentityLinked{Identifiers: ids, Rule: "login"}, operatortest.Envelope{}))
	for _, id := range []string{"before", strings.Repeat("x", state.MaxCompositeKeyBytes), "after"} {
		o.must(o.rig.Tell("person.told", &event.ActivityRecorded{Identifiers: ids[1:2], Fact: event.Fact{Kind: "product.viewed", Time: start, ID: id}}, operatortest.Envelope{}))
	}
	if slices.Contains(o.said, operators.CodeRowTooLarge) {
		t.Fatal("the facts did not wait")
	}
	o.must(o.rig.Step(state.Second))
	got := (&returner{t: t, rig: o.rig}).did(event.IdentifierKey(cookie))
	if got != "4 identifiers [after before]" || !slices.Contains(o.said, operators.CodeRowTooLarge) {
		t.Errorf("he is %s, and %q was said; want both other facts and a dead letter", got, o.said)
	}
}

// A home waits for the end of a handover beyond an outage, but not for ever.
func TestLostHandoverIsGivenUp(t *testing.T) {
	plan := planWithLimits(t, 2, 200)
	homes := plan.Stage("customer").Operator.(*customer.Operator)
	o := newObserver(t, plan)
	o.must(nil, o.rig.Raise(3))
	link := func(device string) {
		o.tell(&happening{typ: "identity.linked", e: &event.IdentityLinked{Identifiers: []event.Identifier{phone, cookie, {Type: "device", Value: device}}}})
	}
	link("1")
	take := homes.Handover.Handle
	homes.Handover.Handle = func(c operators.Context, e state.Visitable) error {
		part := *e.(*customer.Handover)
		part.Last = false
		return take(c, &part)
	}
	link("2")
	o.rig.Skip(state.Hour)
	for _, want := range []string{"nobody", "4 identifiers []"} {
		o.must(o.rig.Step(6 * state.Minute))
		if got := (&returner{t: t, rig: o.rig}).did(event.IdentifierKey(cookie)); got != want {
			t.Errorf("at %s he is %s; want %s", o.rig.Now(), got, want)
		}
	}
}

// The timeline has the newest facts, also of more identifiers than a query reads timelines of.
func TestTimelineOfManyIdentifiers(t *testing.T) {
	const devices = 3 * customer.MaxTimeline
	person, want := newReturner(t, planOf(t), 0), []string{}
	for i := range devices {
		at, id := start-state.Time(i)*state.Minute, fmt.Sprint(i)
		person.sendHappening(happening{"person.told", at, id, &event.ActivityRecorded{Identifiers: []event.Identifier{{Type: "device", Value: id}, phone},
			Fact: event.Fact{Kind: "product.viewed", Time: at, ID: id}}})
		want = append(want, id)
	}
	if _, err := person.rig.Step(state.Second); err != nil {
		t.Fatal(err)
	}
	if got, want := person.did(event.IdentifierKey(phone)), fmt.Sprint(devices+1, " identifiers ", want[:customer.MaxTimeline]); got != want {
		t.Errorf("he is %s; want %s", got, want)
	}
}

// household is what some persons do who gather identifiers and share a few, mostly in the order
// of time, and which identifiers each event names.
func household(r *rand.Rand, events int) (set []happening, keys [][]string) {
	types := []string{"loyalty", "account", "phone", "payment_token", "cookie", "cookie", "device", "device", "device", "device"}
	var all []event.Identifier
	var pairs [][]event.Identifier
	fresh := func() event.Identifier {
		all = append(all, event.Identifier{Type: types[r.IntN(len(types))], Value: fmt.Sprintf("%06x", r.IntN(1<<24))})
		return all[len(all)-1]
	}
	fresh()
	for n := range events {
		h := happening{typ: "identity.linked", id: fmt.Sprint("e", n), time: start - 3*state.Hour + state.Time(n)*state.Minute/2}
		if r.IntN(6) == 0 {
			h.time -= state.Time(r.Int64N(int64(state.Time(n+1) * 2 * state.Minute)))
		}
		ids := []event.Identifier{all[r.IntN(len(all))]}
		switch kind := r.IntN(40); {
		case kind < 7:
			ids = append(ids, fresh())
		case kind < 13:
			ids = append(ids, all[len(all)-1])
		case kind < 17 && len(pairs) > 0:
			if ids = pairs[r.IntN(len(pairs))]; kind == 13 {
				h.typ, h.e = "identity.split", &event.IdentitySplit{Identifiers: ids}
			}
		case kind < 19:
			h.typ, h.e = "consent.changed", &event.ConsentChanged{Identifiers: ids, Purpose: "marketing", Medium: []string{"", "push"}[r.IntN(2)], Granted: r.IntN(2) == 0}
		case kind == 19 && n > events*3/4:
			h.typ, h.e = "subject.erased", &event.SubjectErased{Identifiers: ids}
		default:
			if kind < 24 {
				ids[0] = fresh()
			}
			h.typ, h.e = "person.told", &event.ActivityRecorded{Identifiers: ids, Fact: activity(r, &h)}
		}
		if h.e == nil {
			pairs = append(pairs, ids)
			h.e = &event.IdentityLinked{Identifiers: ids, Rule: []string{"login", "together", "together", "matched"}[r.IntN(4)], Authenticated: r.IntN(4) == 0}
		}
		set, keys = append(set, h), append(keys, []string{event.IdentifierKey(ids[0]), event.IdentifierKey(ids[len(ids)-1])})
	}
	return set, keys
}

// activity is a fact. Together they name more goods and brands than a partial holds.
func activity(r *rand.Rand, h *happening) event.Fact {
	kinds := []string{"sale.completed", "sale.completed", "product.viewed", event.FactVisitStarted, event.FactVisitEnded, event.FactDistrictEntered, "staff.assisted"}
	f := event.Fact{Kind: kinds[r.IntN(len(kinds))], Time: h.time, ID: h.id, Location: fmt.Sprint("S", r.IntN(2)), District: "D", Staff: fmt.Sprint("A", r.IntN(3))}
	for i := 0; i < 3 && slices.Index(kinds, f.Kind) < 3; i++ {
		n := r.IntN(150)
		f.Items = append(f.Items, event.FactItem{SKU: fmt.Sprint("K", n), Brand: fmt.Sprint("B", n%50), Category: fmt.Sprint("C", n%45), Quantity: 1, Amount: state.One})
	}
	return f
}

// observer tells events to a rig one at a time, and lets each take its course.
type observer struct {
	t    *testing.T
	rig  *operatortest.Rig
	said []string
}

func newObserver(t *testing.T, plan *topology.Plan) *observer {
	t.Helper()
	rig, err := operatortest.NewRigAt(1, 1, plan, start)
	o := &observer{t: t, rig: rig}
	o.must(nil, err)
	persons := narrowPolicy()
	persons.MostTogether, persons.AlertAbove = 30, 10
	persons.Limits = []event.IdentifierLimit{{Type: "phone", Most: 1, Within: state.Hour / 2}, {Type: "cookie", Most: 3, Within: state.Hour / 2}}
	publish(t, rig, persons)
	rig.Emitted = func(r *operators.Record) {
		switch e := r.Payload.Value.(type) {
		case *event.CustomerMerged, *event.CustomerSplit, *event.CustomerValue, *event.IdentityAlert:
			o.said = append(o.said, operatortest.Print(e))
		case *event.ActionTriggered:
			o.said = append(o.said, operatortest.Print(e, "trigger.kind", "portrait.customer", "portrait.presence", "portrait.consents"))
		case *operators.DeadLetter:
			o.said = append(o.said, e.Code)
		}
	}
	return o
}

func (o *observer) must(_ *operatortest.Effects, err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// tell returns what was said because of an event.
func (o *observer) tell(h *happening) string {
	o.said = nil
	o.must(o.rig.Tell(h.typ, h.e, operatortest.Envelope{ID: h.id, Time: h.time}))
	o.must(o.rig.Step(state.Second))
	slices.Sort(o.said)
	return strings.Join(o.said, "\n")
}

func (o *observer) view(key string) string {
	place, err := o.rig.Query("identifier", "place", key, &operators.NoQuestion{})
	if o.must(nil, err); place == nil || place.(*identity.Status).Home == "" {
		return "nobody"
	}
	view, err := o.rig.Query("customer", "customer", place.(*identity.Status).Home, &customer.Question{Identifier: key})
	if o.must(nil, err); view == nil {
		return "on his way"
	}
	return operatortest.Print(view)
}
