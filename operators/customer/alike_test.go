package customer_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// desk describes persons and hears what is told of them.
type desk struct {
	*testing.T
	rig    *operatortest.Rig
	hour   state.Time
	alerts []string
}

func newDesk(t *testing.T) *desk {
	t.Helper()
	rig, err := operatortest.NewRigOf(2, planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	d := &desk{T: t, rig: rig}
	p := policy.Default(policy.NameIdentity).Identity
	p.Matching = descriptions()
	d.tell("policy.published", &event.PolicyPublished{Name: policy.NameIdentity, Identity: p})
	return d
}

func (d *desk) tell(typ string, e state.Visitable) {
	d.Helper()
	d.hour += state.Hour
	effects, err := d.rig.Tell(typ, e, operatortest.Envelope{Time: start - 30*state.Day + d.hour})
	if err != nil {
		d.Fatal(err)
	}
	for _, r := range effects.Records {
		if a, ok := r.Payload.Value.(*event.IdentityAlert); ok {
			d.alerts = append(d.alerts, fmt.Sprint(a.Kind, " ", a.Customer, " ", a.Other))
		}
	}
}

// describe says an identifier's name, day of birth and city as numbers; equal ones agree.
func (d *desk) describe(typ, value string, name, born, city uint64) {
	d.Helper()
	say := func(field string, n uint64) event.DescribedField {
		v := matching.Value{Exact: n}
		return event.DescribedField{Field: field, Text: v.Pack()}
	}
	d.tell("identity.described", &event.IdentityDescribed{Identifiers: []event.Identifier{{Type: typ, Value: value}},
		Fields: []event.DescribedField{say("name", name), say("born", born), say("city", city)}})
}

func (d *desk) same(a, b string) bool {
	d.Helper()
	return find(d.T, d.rig, a).customer == find(d.T, d.rig, b).customer
}

func (d *desk) expect(what string, same bool, alerts ...string) {
	d.Helper()
	if got := d.same("cookie:a", "cookie:b"); got != same || !slices.Equal(d.alerts, alerts) {
		d.Errorf("%s: one person is %v, alerts are %q; want %v, %q", what, got, d.alerts, same, alerts)
	}
	d.alerts = nil
}

// Who is described alike is one person until somebody says otherwise, or one of them is
// described otherwise.
func TestDescribedAlike(t *testing.T) {
	d := newDesk(t)
	d.describe("cookie", "a", 1, 1, 1)
	d.describe("cookie", "b", 1, 1, 1)
	d.expect("the same name, day of birth and city", true)
	both := []event.Identifier{{Type: "cookie", Value: "a"}, {Type: "cookie", Value: "b"}}
	d.tell("identity.split", &event.IdentitySplit{Identifiers: both})
	d.expect("somebody has split them", false)
	d.describe("cookie", "b", 1, 1, 1)
	d.expect("one of them is described anew", true)
	d.describe("cookie", "b", 2, 2, 2)
	d.expect("one of them is described otherwise", false)
	a, b := find(t, d.rig, "cookie:a").customer, find(t, d.rig, "cookie:b").customer
	d.describe("cookie", "b", 1, 1, 2)
	d.expect("he lives elsewhere", false, "alike "+a+" "+b)
}

// Who has accounts is not joined for being described alike: somebody is told, once.
func TestAccountsDescribedAlike(t *testing.T) {
	d := newDesk(t)
	d.describe("loyalty", "x", 1, 1, 1)
	d.describe("loyalty", "y", 1, 1, 1)
	x, y := find(t, d.rig, "loyalty:x").customer, find(t, d.rig, "loyalty:y").customer
	if want := []string{"alike " + x + " " + y}; x == y || !slices.Equal(d.alerts, want) {
		t.Errorf("customers %s and %s, alerts %q; want two, and %q", x, y, d.alerts, want)
	}
	d.alerts = nil
	d.tell("person.told", &event.PersonTold{Identifiers: []event.Identifier{{Type: "loyalty", Value: "x"}, {Type: "cookie", Value: "c"}},
		Fact: event.Fact{Kind: "product.viewed", Time: start, ID: "v"}})
	if len(d.alerts) > 0 {
		t.Errorf("alerts %q; want none, it was said before", d.alerts)
	}
}

// A block that too many agree on says nothing of anybody.
func TestCrowdedBlock(t *testing.T) {
	d := newDesk(t)
	d.describe("cookie", "a", 1, 1, 1)
	d.describe("cookie", "b", 1, 1, 1)
	for n := range uint64(matching.MaxInBlock) {
		d.describe("cookie", fmt.Sprint("born-", n), 100+n, 1, 100+n)
		d.describe("cookie", fmt.Sprint("city-", n), 100+n, 300+n, 1)
	}
	d.alerts = nil
	d.expect("they agree on name and city", true)
	for n := range uint64(matching.MaxInBlock) {
		d.describe("cookie", fmt.Sprint("both-", n), 1, 600+n, 1)
	}
	d.alerts = nil
	d.expect("so many do", false)
}
