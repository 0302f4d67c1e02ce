package customer_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// newPromptPerson is a returner in one group, where every message arrives at once.
func newPromptPerson(t *testing.T, plan *topology.Plan) *returner {
	t.Helper()
	rig, err := operatortest.NewRig(plan, start)
	if err != nil {
		t.Fatal(err)
	}
	rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Errorf("dead letter %s of %s at %s", d.Code, d.Type, d.Stage)
		}
	}
	return &returner{t, rig, rand.New(rand.NewPCG(1, 5))}
}

func numberIdentifier(typ string, n int) event.Identifier {
	return event.Identifier{Type: typ, Value: fmt.Sprintf("%04d", n)}
}

// logIn links the phone with so many cookies.
func (p *returner) logIn(cookies int) {
	for i := range cookies {
		ids := []event.Identifier{phone, numberIdentifier("cookie", i)}
		p.sendHappening(happening{typ: "identity.linked", e: &event.IdentityLinked{Identifiers: ids, Rule: "login", Authenticated: true}})
		p.wait(5 * state.Millisecond)
	}
	p.wait(state.Second)
}

func (p *returner) view(who event.Identifier, id string, at state.Time) {
	p.sendHappening(happening{"person.told", at, id, &event.ActivityRecorded{Identifiers: []event.Identifier{who},
		Fact: event.Fact{Kind: "product.viewed", Time: at, ID: id}}})
}

func (p *returner) eraseAt(at state.Time) {
	p.sendHappening(happening{typ: "subject.erased", time: at, e: &event.SubjectErased{Identifiers: []event.Identifier{phone}}})
}

func (p *returner) consentAt(at state.Time) {
	p.sendHappening(happening{typ: "consent.changed", time: at, e: &event.ConsentChanged{Identifiers: []event.Identifier{phone}, Purpose: "marketing", Granted: true}})
}

func (p *returner) countPartners(i event.Identifier) (n int) {
	p.t.Helper()
	err := p.rig.Rows("identifier", event.IdentifierKey(i), func(table *state.Table, _ string, _ state.Visitable) {
		if table.Name == "partners" {
			n++
		}
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return n
}

func TestPartnersAreToldInSteps(t *testing.T) {
	for name, exclude := range map[string]func(p *returner){
		"erased": func(p *returner) { p.erase(phone) },
		"hired": func(p *returner) {
			p.sendHappening(happening{typ: "staff", e: &event.Staff{Staff: "G1", Role: "guide", Own: []event.Identifier{phone}}})
			p.view(phone, "at work", p.rig.Now())
		},
	} {
		p := newPromptPerson(t, planOf(t))
		p.logIn(identity.MaxPartners)
		p.rig.Peak = core.Peak{}
		exclude(p)
		p.wait(10 * state.Second)
		left := p.countPartners(phone)
		for i := range identity.MaxPartners {
			left += p.countPartners(numberIdentifier("cookie", i))
		}
		if _, unfinished := p.rig.Erasure(); unfinished || left > 0 || p.rig.Peak.Calls >= identity.MaxPartners {
			t.Errorf("%s: unfinished: %t, %d rows of partners, at most %s; want no rows, and fewer calls than partners", name, unfinished, left, p.rig.Peak.Work)
		}
	}
}

func TestManyLinksOutlastEarlierErasure(t *testing.T) {
	p := newPromptPerson(t, planOf(t))
	p.logIn(250)
	p.eraseAt(start - state.Hour)
	p.wait(10 * state.Second)
	p.view(phone, "since", p.rig.Now())
	p.wait(state.Second)
	if got, want := p.did(event.IdentifierKey(phone)), "251 identifiers [since]"; got != want {
		t.Errorf("he is %s; want %s", got, want)
	}
}

// The phone's facts wait until its busy home has let it go.
func TestWaitingFactsAreSentInSteps(t *testing.T) {
	const waiting, facts = 1_000, 1_200
	plan := planWithLimits(t, 2, 20)
	p, homes := newPromptPerson(t, plan), plan.Stage("customer").Operator.(*customer.Operator)
	var got, want []string
	handle := homes.Message.Handle
	homes.Message.Handle = func(c operators.Context, e state.Visitable) error {
		if f := e.(*event.MemberUpdated).Fact; f != nil && !slices.Contains(got, f.ID) {
			got = append(got, f.ID)
		}
		return handle(c, e)
	}
	p.link(phone, cookie)
	p.link(phone, event.Identifier{Type: "device", Value: "1"})
	p.eraseAt(start - state.Hour)
	p.consentAt(start - state.Minute)
	p.rig.Peak = core.Peak{}
	for i := range facts {
		if i == waiting && len(got) > 0 {
			t.Fatal("the facts did not wait")
		}
		if i >= waiting {
			p.wait(state.Millisecond)
		}
		want = append(want, fmt.Sprint(i))
		p.view(phone, want[i], p.rig.Now())
	}
	p.wait(10 * state.Second)
	if !slices.Equal(got, want) || p.rig.Peak.Calls > waiting/2 {
		t.Errorf("one message causes up to %s, and the facts come as %v; want at most %d calls, and all in order", p.rig.Peak.Work, got, waiting/2)
	}
}

// The phone keeps its link with a cookie, and the loyalty card that with the phone.
func TestLateLinkOfAbsenceIsIgnored(t *testing.T) {
	for _, other := range []event.Identifier{cookie, {Type: "loyalty", Value: "l1"}} {
		p := newPromptPerson(t, planOf(t))
		p.view(other, "other", start-4*state.Hour)
		p.eraseAt(start - 3*state.Hour)
		p.consentAt(start - state.Hour)
		for _, c := range []struct {
			at   state.Time
			want string
		}{{start - 2*state.Hour, "1 identifiers"}, {start - state.Minute, "2 identifiers"}} {
			p.sendHappening(happening{typ: "identity.linked", time: c.at, e: &event.IdentityLinked{Identifiers: []event.Identifier{phone, other}, Rule: "qr_scan"}})
			p.wait(state.Second)
			if got := p.did(event.IdentifierKey(phone)); !strings.HasPrefix(got, c.want) {
				t.Errorf("after a link of %s with a %s he is %s; want %s", c.at, other.Type, got, c.want)
			}
		}
	}
}

// A pass and an erasure read all links at once, and few identifiers can have very many.
func TestLinksOfHomeAreLimited(t *testing.T) {
	const tags, pairs, most = 130, 130 * 129 / 2, 8_000
	p := newPromptPerson(t, planOf(t))
	for i := range tags {
		for j := i + 1; j < tags; j++ {
			p.link(numberIdentifier("tag", i), numberIdentifier("tag", j))
			p.wait(state.Millisecond)
		}
	}
	p.wait(10 * state.Second)
	if got := p.rig.Forgotten["connected_links"]; got != pairs-most {
		t.Errorf("%d links are dropped; want %d", got, pairs-most)
	}
	p.rig.Peak = core.Peak{}
	p.erase(numberIdentifier("tag", 0))
	p.wait(10 * state.Second)
	if last := p.place(event.IdentifierKey(numberIdentifier("tag", tags-1))); last.Excluded != identity.Erased || p.rig.Peak.Rows >= 2*most {
		t.Errorf("the erasure causes up to %s, and leaves %+v; want each link read once, and all erased", p.rig.Peak.Work, last)
	}
}
