package action_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// Under repeated merges and splits with delayed messages, a weekly cap holds across all ids
// that a person had at the time of a trigger, and no trigger waits for ever.
func TestContactsFollowThePerson(t *testing.T) {
	p := plan(t)
	seeds := uint64(1_000)
	offers, stopped := 0, 0
	for seed := range seeds {
		n := &crowd{Network: operatortest.NewNetwork(p, seed), t: t, seed: seed, past: map[string][]string{}}
		for i := range 5 {
			n.people = append(n.people, &somebody{names: []string{"c" + strconv.Itoa(i)}})
		}
		for range 60 {
			n.live()
			for range n.Rand.IntN(8) {
				n.Step()
			}
		}
		n.settle()
		if len(n.Dead) > 0 {
			t.Fatalf("seed %d: calls failed: %v", seed, n.Dead)
		}
		o, s := n.judge()
		offers, stopped = offers+o, stopped+s
		n.nobodyWaits()
	}
	if offers < int(seeds) || stopped < int(seeds) {
		t.Errorf("%d offers, %d suppressed; want more of both", offers, stopped)
	}
}

// A split can take away the latest activity, so the newer profile looks like the older one.
func TestWaitingTriggerLosesTheRecipientsOfASplit(t *testing.T) {
	n := &crowd{Network: operatortest.NewNetwork(plan(t), 1), t: t}
	n.succeed("a", "b", false) // triggers wait for the handover
	kept, lost := event.Recipient{Type: "account", Sealed: "kept"}, event.Recipient{Type: "email", Sealed: "lost"}
	p := event.CustomerProfile{Customer: "a", Media: []string{"push"}, Last: n.Now, Recipients: []event.Recipient{kept, lost},
		Consents: []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}}
	n.Tell("action.asked", &event.ActionTriggered{Portrait: p,
		Trigger: event.Fact{Kind: "visit.ended", Source: "s", ID: "1", Time: n.Now - state.Minute, Until: n.Now}})
	p.Last, p.Recipients = n.Now-state.Hour, []event.Recipient{kept}
	n.Tell("action.asked", &event.ActionTriggered{Portrait: p, Trigger: event.Fact{Kind: "customer.regrouped", Time: n.Now}})
	n.settle()
	var got []event.Recipient
	for _, r := range n.Records {
		if e, ok := r.Payload.Value.(*event.ActionOffered); ok {
			got = append(got, e.Recipients...)
		}
	}
	if !slices.Equal(got, p.Recipients) {
		t.Errorf("the offers name %v; want %v", got, p.Recipients)
	}
}

// crowd is some customers.
type crowd struct {
	*operatortest.Network
	t       *testing.T
	seed    uint64
	people  []*somebody
	version int64
	past    map[string][]string // what had happened to somebody before, by id of the trigger
}

// somebody has ids, the last of which is current, and past triggers.
type somebody struct{ names, past []string }

func (s *somebody) id() string { return s.names[len(s.names)-1] }

// live lets a customer leave a store, become another's, or two.
func (n *crowd) live() {
	i := n.Rand.IntN(len(n.people))
	who := n.people[i]
	switch k := n.Rand.IntN(12); {
	case k == 0 && len(n.people) > 1:
		j := (i + 1 + n.Rand.IntN(len(n.people)-1)) % len(n.people)
		other := n.people[j]
		n.succeed(who.id(), other.id(), false)
		who.names, who.past = append(slices.Clone(other.names), who.names...), append(slices.Clone(other.past), who.past...)
		n.people = slices.Delete(n.people, j, j+1)
	case k == 1 && len(who.names) > 1: // an earlier event is found: back to an earlier id
		j := n.Rand.IntN(len(who.names) - 1)
		n.succeed(who.names[j], who.id(), false)
		who.names = append(slices.Delete(slices.Clone(who.names), j, j+1), who.names[j])
	case k == 2 && len(who.names) > 1:
		// What is still under way now would be offered to one of two persons, and is no
		// business of the other.
		n.settle()
		n.succeed(who.id(), who.names[0], true)
		n.people = append(n.people, &somebody{names: who.names[:1:1], past: slices.Clone(who.past)})
		who.names = slices.Clone(who.names[1:])
	case k == 3:
		n.Now += state.Time(n.Rand.IntN(60)) * state.Minute
	default:
		id := fmt.Sprintf("t%d", len(n.past))
		n.past[id] = slices.Clone(who.past)
		who.past = append(who.past, id)
		n.Tell("action.asked", &event.ActionTriggered{Causes: []string{id},
			Trigger: event.Fact{Kind: "visit.ended", Source: "s", ID: id, Time: n.Now - state.Minute, Until: n.Now},
			Portrait: event.CustomerProfile{Customer: who.id(), Media: []string{"push"}, Last: n.Now,
				Consents: []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}}})
	}
}

// settle delivers everything, also what waits for a second where names went in a circle.
func (n *crowd) settle() {
	for range 5 {
		n.Settle()
		n.Now += state.Second
	}
	n.Settle()
}

func (n *crowd) succeed(customer, former string, split bool) {
	n.version++
	n.Tell("customer.succeeded", &event.CustomerSucceeded{Customer: customer, Former: former, Split: split, Version: n.version})
}

// judge checks that at most one of a person's triggers led to an offer.
func (n *crowd) judge() (offers, stopped int) {
	offered := map[string]string{} // to whom, by trigger
	for _, r := range n.Records {
		if e, ok := r.Payload.Value.(*event.ActionOffered); ok {
			offered[e.Causes[0]] = e.Customer
		}
	}
	for id, to := range offered {
		for _, before := range n.past[id] {
			if first, any := offered[before]; any {
				n.t.Fatalf("seed %d: asked back as %s for %s, and as %s for %s", n.seed, first, before, to, id)
			}
		}
	}
	return len(offered), len(n.Records) - len(offered)
}

// nobodyWaits fails if a trigger or a customer still waits for something.
func (n *crowd) nobodyWaits() {
	s := n.Plan.Stage("action")
	for i := range 5 {
		cell := n.Store.Cell(state.CellID{Stage: s.ID, Key: "c" + strconv.Itoa(i)})
		for _, table := range s.Decl.Tables {
			cell.Scan(table, "", "", func(row string, v state.Visitable) bool {
				if head, ok := v.(*action.Head); table.Name == "waiting" || ok && head.PendingHandovers != 0 {
					n.t.Fatalf("seed %d: c%d still waits: %s %s %s", n.seed, i, table.Name, strings.TrimSpace(row), operatortest.Print(v))
				}
				return true
			})
		}
	}
}

// A purchase takes back an offer at the end of a chain of aliases, in whatever order they heard
// of each other. Later ones find the aliases forgotten.
func TestAliasIsKeptWhileItHasOffers(t *testing.T) {
	const aliases = 3
	p := plan(t)
	for seed := range uint64(30) {
		n := operatortest.NewNetwork(p, seed)
		happen := func(customer, kind, id string) {
			n.Tell("action.asked", &event.ActionTriggered{Causes: []string{id},
				Trigger: event.Fact{Kind: kind, Source: "s", ID: id, Time: n.Now - state.Minute, Until: n.Now},
				Portrait: event.CustomerProfile{Customer: customer, Media: []string{"push"}, Last: n.Now,
					Consents: []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}}})
			n.Settle()
		}
		happen("c0", "visit.ended", "visit")
		for _, i := range n.Rand.Perm(aliases) {
			n.Tell("customer.succeeded", &event.CustomerSucceeded{Customer: fmt.Sprint("c", i+1), Former: fmt.Sprint("c", i), Version: int64(i + 1)})
			n.Settle()
		}
		for i := range aliases + 1 {
			happen("c3", "sale.completed", fmt.Sprint("sale", i))
			n.Now += state.Day // the withdrawn offer is counted when it expires
		}
		withdrawn := false
		for _, r := range n.Records {
			e, ok := r.Payload.Value.(*event.ActionWithdrawn)
			withdrawn = withdrawn || ok && e.Customer == "c0"
		}
		if !withdrawn {
			t.Fatalf("seed %d: the offer under his first id was not taken back", seed)
		}
		stage := p.Stage("action")
		for _, table := range stage.Decl.Tables {
			if rows := n.Store.Cell(state.CellID{Stage: stage.ID, Key: "c3"}).Count(table); table.Name == "others" && rows > 0 {
				t.Fatalf("seed %d: he keeps %d aliases; want none", seed, rows)
			}
		}
	}
}
