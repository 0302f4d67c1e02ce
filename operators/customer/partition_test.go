package customer_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// For any order of arrival, number of groups and message delay, customers, ids and profiles
// equal those of one pass over all links and facts.
func TestAnyOrderGivesTheSameCustomers(t *testing.T) {
	bothKinds(t, linkLoad{sets: 5, orders: 3, mostLinks: 200}.compareOrders)
	t.Run("twenty sets", func(t *testing.T) {
		tier.Require(t, tier.Full)
		bothKinds(t, linkLoad{sets: 20, orders: 3, mostLinks: 1_000}.compareOrders)
	})
}

// The same with many sets, which takes over an hour of processor time.
func TestAnyOrderOfManySets(t *testing.T) {
	tier.Require(t, tier.Full)
	bothKinds(t, linkLoad{sets: 200, orders: 20, mostLinks: 10_000}.compareOrders)
}

// linkLoad is a number of random sets of links, each of which arrives in several orders. The first set is the largest.
type linkLoad struct{ sets, orders, mostLinks int }

func (l linkLoad) compareOrders(t *testing.T, newPlan planMaker, stride int) {
	for n := stride - 1; n < l.sets; n += stride {
		links := max(10, l.mostLinks>>min(n, n%4+4))
		t.Run(fmt.Sprintf("set %d of %d links", n, links), func(t *testing.T) {
			t.Parallel()
			plan := newPlan(t)
			r := rand.New(rand.NewPCG(uint64(n), 1))
			set := randomSet(r, links, "account")
			for order := range l.orders {
				level := []uint64{2, 1, 4}[order%3]
				want := answers(set, level >= 4)
				r.Shuffle(len(set), func(i, j int) { set[i], set[j] = set[j], set[i] })
				for _, groups := range []int{1, 2, 4} {
					rig, err := operatortest.NewRigAt(level, groups, plan, start)
					if err != nil {
						t.Fatal(err)
					}
					publish(t, rig, narrowPolicy())
					rig.Slow(true)
					told := &listener{last: map[string]*event.CustomerSucceeded{}, value: map[string]bool{}}
					play(t, rig, set, r, told)
					if faults := compare(t, rig, want, told); faults > 0 {
						t.Fatalf("order %d, %d groups: %d of %d identifiers stand for somebody else", order, groups, faults, len(want))
					}
				}
			}
		})
	}
}

// publish puts an identity policy and a value policy without tier slack in force.
func publish(t *testing.T, rig *operatortest.Rig, persons *event.IdentityPolicy) {
	t.Helper()
	for _, p := range []*event.PolicyPublished{{Name: policy.NameValue, Value: plainValue()}, {Name: policy.NameIdentity, Identity: persons}} {
		if _, err := rig.Tell("policy.published", p, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
}

// rest is the idle time after a set in which all inactivity checks run.
const rest = 3*state.Hour + 30*state.Minute

// play tells a set, and lets messages between groups arrive whenever they do. Then some
// time goes by. A rig at level 1 is raised halfway.
func play(t *testing.T, rig *operatortest.Rig, set []happening, r *rand.Rand, told *listener) {
	t.Helper()
	see := func(e *operatortest.Effects) {
		for _, record := range e.Records {
			told.hear(record.Payload.Value)
			if d := operatortest.DeadLetterOf(record); d != nil {
				t.Fatalf("dead letter %s at %s %s: %s", d.Code, d.Stage, d.Key, d.Type)
			}
		}
	}
	for i := range set {
		if i == len(set)/2 {
			if err := rig.Raise(3); err != nil {
				t.Fatal(err)
			}
		}
		h := &set[i]
		e, err := rig.Tell(h.typ, h.e, operatortest.Envelope{ID: h.id, Time: h.time})
		if err != nil {
			t.Fatal(err)
		}
		see(e)
		if e, err = rig.Step(state.Time(r.IntN(3)) * state.Millisecond); err != nil { // for homes that pause
			t.Fatal(err)
		}
		see(e)
		for more := r.IntN(8); more > 0; more-- {
			deliver(t, rig, r, see)
		}
	}
	for deliver(t, rig, r, see) {
	}
	rig.Slow(false)
	rig.LetIdle()
	e, err := rig.Step(rest)
	if err != nil {
		t.Fatal(err)
	}
	see(e)
}

func deliver(t *testing.T, rig *operatortest.Rig, r *rand.Rand, see func(*operatortest.Effects)) bool {
	t.Helper()
	e, more, err := rig.Deliver(r.IntN)
	if err != nil {
		t.Fatal(err)
	}
	see(e)
	return more
}

func compare(t *testing.T, rig *operatortest.Rig, want map[string]who, told *listener) (faults int) {
	t.Helper()
	for key, w := range want {
		got := find(t, rig, key)
		if name := identity.CustomerID(key, 0); told.value[name] && told.leads(name) != w.customer {
			t.Errorf("as it was told, %s is %s; want %s", name, told.leads(name), w.customer)
			faults++
		}
		if got != w {
			if faults++; faults <= 5 {
				t.Errorf("%s = %+v; want %+v", key, got, w)
			}
		}
	}
	return faults
}

// find asks for the customer whom an identifier stands for, as a reader would.
func find(t *testing.T, rig *operatortest.Rig, key string) who {
	t.Helper()
	place, err := rig.Query("identifier", "place", key, &operators.NoQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	if place == nil || place.(*identity.Status).Home == "" {
		return who{}
	}
	home := place.(*identity.Status).Home
	v, err := rig.Query("customer", "customer", home, &customer.Question{Identifier: key})
	if err != nil {
		t.Fatal(err)
	}
	if v == nil {
		return who{customer: "not at " + home}
	}
	return whoOf(&v.(*customer.View).Profile)
}

// listener follows the output as a consumer that stores by customer id would.
type listener struct {
	last  map[string]*event.CustomerSucceeded // that names an id
	value map[string]bool                     // ids that were told of
}

func (l *listener) hear(e state.Visitable) {
	switch e := e.(type) {
	case *event.CustomerValue:
		l.value[e.Customer] = true
	case *event.CustomerSucceeded:
		for _, id := range []string{e.Customer, e.Former} {
			l.value[id] = true
			if before := l.last[id]; (before == nil || before.Version < e.Version) && (id == e.Former || !e.Split) {
				l.last[id] = e
			}
		}
	}
}

// leads is whom an id stands for in the end.
func (l *listener) leads(id string) string {
	for range l.last {
		e := l.last[id]
		if e == nil || e.Split || e.Former != id {
			break
		}
		id = e.Customer
	}
	return id
}
