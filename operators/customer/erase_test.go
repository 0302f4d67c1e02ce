package customer_test

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// A person erased amid links, splits and moves leaves only the erasure mark at their
// identifier. Late events do not restore them.
func TestErasedStandNowhere(t *testing.T) { bothKinds(t, erasedStandNowhere) }

func erasedStandNowhere(t *testing.T, newPlan planMaker, stride int) {
	plan := newPlan(t)
	erased := 0
	for seed := range uint64(20 / stride) {
		r := rand.New(rand.NewPCG(seed, 2))
		set := randomSet(r, 150)
		var asked []event.Identifier
		for i := range set {
			if e, ok := set[i].e.(*event.ActivityRecorded); ok && r.IntN(12) == 0 && !strings.HasPrefix(e.Identifiers[0].Value, "kiosk") {
				asked = append(asked, e.Identifiers[0])
				set = append(set, happening{typ: "subject.erased", time: start, id: fmt.Sprint("erase-", i),
					e: &event.SubjectErased{Identifiers: e.Identifiers[:1]}})
			}
		}
		r.Shuffle(len(set), func(i, j int) { set[i], set[j] = set[j], set[i] })
		rig, err := operatortest.NewRigOf(int(1+seed%4), plan, start)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := rig.Tell("policy.published", &event.PolicyPublished{Name: policy.NameIdentity, Identity: narrowPolicy()}, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		rig.Slow(true)
		play(t, rig, set, r, &listener{last: map[string]*event.CustomerSucceeded{}, value: map[string]bool{}})
		if _, err := rig.Step(3 * state.Day); err != nil { // until the core forgets which events it has seen
			t.Fatal(err)
		}
		for _, i := range asked {
			key := event.IdentifierKey(i)
			place, err := rig.Query("identifier", "place", key, &operators.NoQuestion{})
			if err != nil {
				t.Fatal(err)
			}
			if p := place.(*identity.Status); p.Excluded == identity.Shared {
				continue
			} else if p.Excluded != identity.Erased || p.Home != "" {
				t.Errorf("seed %d: %s was erased, and is %+v", seed, key, p)
			}
			erased++
			for _, row := range rowsWith(t, rig, key) {
				t.Errorf("seed %d: %s was erased, and stands in %s", seed, key, row)
			}
		}
	}
	if erased < 50/stride {
		t.Errorf("%d identifiers were erased; want %d and more", erased, 50/stride)
	}
}

// An erasure that takes several calls reaches all identifiers, even if the connecting ones go
// first.
func TestErasedWithAllHeHas(t *testing.T) {
	cookies := 250
	if tier.IsFull() {
		cookies = 1_300
	}
	rig, err := operatortest.NewRig(planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	tell := func(eventType, id string, e state.Visitable) {
		t.Helper()
		if _, err := rig.Tell(eventType, e, operatortest.Envelope{ID: id}); err != nil {
			t.Fatal(err)
		}
	}
	known := []event.Identifier{{Type: "loyalty", Value: "1"}, {Type: "phone", Value: "1"}}
	tell("identity.linked", "both", &event.IdentityLinked{Identifiers: known, Rule: "login", Authenticated: true})
	for i := range cookies {
		ids := []event.Identifier{known[i%2], {Type: "cookie", Value: fmt.Sprint(i)}}
		tell("identity.linked", fmt.Sprint(i), &event.IdentityLinked{Identifiers: ids, Rule: "login", Authenticated: true})
	}
	tell("subject.erased", "erase", &event.SubjectErased{Identifiers: known[:1]})
	if _, err := rig.Step(state.Second); err != nil {
		t.Fatal(err)
	}
	left := 0
	for i := range cookies {
		place, err := rig.Query("identifier", "place", fmt.Sprint("cookie:", i), &operators.NoQuestion{})
		if err != nil {
			t.Fatal(err)
		}
		if place.(*identity.Status).Excluded != identity.Erased {
			left++
		}
	}
	if left > 0 {
		t.Errorf("%d of %d identifiers of who was erased are left", left, cookies)
	}
}

// rowsWith lists rows that name an identifier, but for those of its own key.
func rowsWith(t *testing.T, rig *operatortest.Rig, key string) (rows []string) {
	t.Helper()
	own := state.StageID(state.IDOf("identifier"))
	_, value, _ := strings.Cut(key, ":")
	if err := rig.Stored(func(r state.StoredRow) {
		if r.Cell.Key == key && r.Cell.Stage == own {
			return
		}
		if strings.Contains(r.Cell.Key, key) || strings.Contains(r.Row, key) || bytes.Contains(r.Value, []byte(value)) {
			rows = append(rows, fmt.Sprintf("stage %d, table %d, key %q, row %q", r.Cell.Stage, r.Table, r.Cell.Key, r.Row))
		}
	}); err != nil {
		t.Fatal(err)
	}
	return rows
}

// An erasure reaches all of a person's identifiers, however slow messages between groups are.
func TestErasedWithAllOverSlowLanes(t *testing.T) {
	plan := planOf(t)
	for seed := range uint64(60) {
		person := newReturner(t, plan, seed)
		ids := []event.Identifier{phone, cookie, {Type: "device", Value: "d1"}}
		person.sendHappening(happening{"identity.linked", start, "login", &event.IdentityLinked{Identifiers: ids, Rule: "login", Authenticated: true}})
		person.settle()
		person.sendHappening(happening{"subject.erased", start, "erase", &event.SubjectErased{Identifiers: ids[seed%3:][:1]}})
		person.settle()
		for _, i := range ids {
			if p := person.place(event.IdentifierKey(i)); p.Excluded != identity.Erased {
				t.Errorf("seed %d: %s was erased with him, and is %+v", seed, event.IdentifierKey(i), p)
			}
		}
	}
}

var phone, cookie = event.Identifier{Type: "phone", Value: "p1"}, event.Identifier{Type: "cookie", Value: "c1"}

// returns lists the events of a person who was erased by phone, then by cookie, and came back
// with both.
func returns() []happening {
	at := func(hour int) state.Time { return start - state.Day + state.Time(hour)*state.Hour }
	link := func(id string, hour int) happening {
		return happening{"identity.linked", at(hour), id, &event.IdentityLinked{Identifiers: []event.Identifier{phone, cookie}, Rule: "login", Authenticated: true}}
	}
	did := func(id string, hour int, who event.Identifier) happening {
		return happening{"person.told", at(hour), id, &event.ActivityRecorded{Identifiers: []event.Identifier{who},
			Fact: event.Fact{Kind: "product.viewed", SKU: "S1", Time: at(hour), Source: "story", ID: id}}}
	}
	erased := func(id string, hour int, who event.Identifier) happening {
		return happening{"subject.erased", at(hour), id, &event.SubjectErased{Identifiers: []event.Identifier{who}}}
	}
	return []happening{
		did("phone did before", 1, phone), erased("phone erased", 5, phone),
		did("cookie did before", 8, cookie), link("old login", 9), erased("cookie erased", 10, cookie),
		link("login", 12), did("cookie did since", 13, cookie),
	}
}

// A person who returns after an erasure keeps their new activity, even if an older erasure of
// theirs or of a linked identifier arrives late. Earlier activity stays erased.
func TestBackWhateverComesLate(t *testing.T) {
	plan := planOf(t)
	for seed := range uint64(200) {
		person, set := newReturner(t, plan, seed), returns()
		if seed%10 == 0 { // as it happened, but for the older erasure, which comes last
			set = []happening{set[0], set[2], set[4], set[5], set[6], set[1]}
		} else {
			person.r.Shuffle(len(set)-1, func(i, j int) { set[i], set[j] = set[j], set[i] })
		}
		var order []string
		for i := range set {
			if order = append(order, set[i].id); i >= len(set)-2 {
				person.settle()
			}
			person.sendHappening(set[i])
		}
		person.settle()
		for _, i := range []event.Identifier{phone, cookie} {
			if got := person.did(event.IdentifierKey(i)); got != "2 identifiers [cookie did since]" {
				t.Errorf("seed %d: %s = %s after %q", seed, event.IdentifierKey(i), got, order)
			}
		}
	}
}

// returner tells of a person while messages between groups arrive whenever they do.
type returner struct {
	t   *testing.T
	rig *operatortest.Rig
	r   *rand.Rand
}

func newReturner(t *testing.T, plan *topology.Plan, seed uint64) *returner {
	t.Helper()
	rig, err := operatortest.NewRigOf(int(1+seed%4), plan, start)
	if err != nil {
		t.Fatal(err)
	}
	rig.Slow(true)
	return &returner{t, rig, rand.New(rand.NewPCG(seed, 5))}
}

func (p *returner) sendHappening(h happening) {
	p.t.Helper()
	if _, err := p.rig.Tell(h.typ, h.e, operatortest.Envelope{ID: h.id, Time: h.time}); err != nil {
		p.t.Fatal(err)
	}
	for range p.r.IntN(8) {
		deliver(p.t, p.rig, p.r, func(*operatortest.Effects) {})
	}
}

func (p *returner) settle() {
	for deliver(p.t, p.rig, p.r, func(*operatortest.Effects) {}) {
	}
}

func (p *returner) place(key string) *identity.Status {
	p.t.Helper()
	place, err := p.rig.Query("identifier", "place", key, &operators.NoQuestion{})
	if err != nil {
		p.t.Fatal(err)
	}
	return place.(*identity.Status)
}

// did describes an identifier's customer: the number of identifiers, and the activity.
func (p *returner) did(key string) string {
	p.t.Helper()
	v, err := p.rig.Query("customer", "customer", cmp.Or(p.place(key).Home, key), &customer.Question{Identifier: key})
	if err != nil {
		p.t.Fatal(err)
	}
	view, _ := v.(*customer.View)
	if view == nil {
		return "nobody"
	}
	facts := []string{}
	for i := range view.Timeline {
		facts = append(facts, view.Timeline[i].ID)
	}
	return fmt.Sprintf("%d identifiers %v", len(view.Identifiers), facts)
}
