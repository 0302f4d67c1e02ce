package retail_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// expiryRace is one visitor, on a network that delivers their messages in any order.
type expiryRace struct {
	*operatortest.Network
	stepsLeft int // until the visitor returns
	returned  state.Time
}

func (r *expiryRace) click(identifiers ...string) {
	e := &event.ActivityRecorded{Fact: event.Fact{Kind: "product.viewed", Time: r.Now, SKU: "mug"}}
	for _, key := range identifiers {
		e.Identifiers = append(e.Identifiers, event.IdentifierOf(key))
	}
	r.Tell("person.told", e)
}

// run moves the clock, and then gives all steps time to finish.
func (r *expiryRace) run(d state.Time) {
	r.Now += d
	for range 40 {
		for r.Step() {
			r.stepsLeft--
			if r.stepsLeft == 0 {
				r.returned = r.Now
				r.click("device:a", "cookie:0")
			}
		}
		r.Now += 50 * state.Millisecond
	}
}

func (r *expiryRace) readRow(stage, key, table, row string) state.Visitable {
	s := r.Plan.Stage(stage)
	for _, t := range s.Decl.Tables {
		if t.Name == table {
			return r.Store.Cell(state.CellID{Stage: s.ID, Key: key}).Get(t, row)
		}
	}
	panic("no table " + table)
}

// findMember returns an empty member if the identifier does not lead to one.
func (r *expiryRace) findMember(key string) *customer.Member {
	if s, ok := r.readRow(customers.StageIdentifier, key, "place", "place").(*identity.Status); ok && !s.Following {
		if m, ok := r.readRow(customers.StageCustomer, s.Home, "members", key).(*customer.Member); ok {
			return m
		}
	}
	return &customer.Member{}
}

// Whenever a visitor returns during their expiry, the event and its link count. They keep all of the past, or none.
func TestRetentionRacesWithAnEvent(t *testing.T) {
	b := topology.Cut(planWith(t, nil), "reference", "policy", "identifier", "customer", "directory", "retention")
	topology.FeedPort(b, "facts", "identifier<person.told",
		func(e *event.ActivityRecorded) string { return identity.AnchorKey(e.Identifiers) })
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	outcomes := map[bool]int{}
	for seed := range 660 {
		cookies := 2
		if seed >= 600 {
			cookies = 36 // a large home
		}
		r := &expiryRace{Network: operatortest.NewNetwork(plan, uint64(seed))}
		for i := range cookies {
			r.click(fmt.Sprint("cookie:", i))
			r.click("device:a", fmt.Sprint("cookie:", i))
		}
		r.run(0)
		r.run(3 * state.Day)
		p := policy.Default(policy.NameIdentity).Identity
		p.AnonymousRetention = 2 * state.Day
		r.Tell("policy.published", &event.PolicyPublished{Name: policy.NameIdentity, Identity: p})
		r.stepsLeft = 1 + r.Rand.IntN(16*(cookies+1))
		for range 3 {
			r.run(61 * state.Minute)
		}
		if r.returned == 0 {
			continue
		}
		device, cookie := r.findMember("device:a"), r.findMember("cookie:0")
		isKept := device.FirstSeen != r.returned
		outcomes[isKept]++
		if device.TimelineRows == 0 || device.Customer != cookie.Customer || (cookie.TimelineRows > 0) != isKept ||
			(r.findMember("cookie:1").TimelineRows > 0) != isKept {
			t.Fatalf("seed %d: the device is %+v, and the cookie %+v; want one customer", seed, device, cookie)
		}
		if !isKept && r.readRow(customers.StageDirectory, device.Customer, "entries", "entry") == nil {
			t.Fatalf("seed %d: the directory lacks %s", seed, device.Customer)
		}
		for range 6 {
			r.run(20 * state.Hour)
		}
		for _, stage := range []string{customers.StageIdentifier, customers.StageCustomer, customers.StageDirectory} {
			if keys := r.Store.Keys(0, plan.Stage(stage).ID, "", 9); len(keys)+len(r.Dead) > 0 {
				t.Fatalf("seed %d: %s keeps %q, with the dead letters %q; want neither", seed, stage, keys, r.Dead)
			}
		}
	}
	if outcomes[true] < 10 || outcomes[false] < 300 {
		t.Errorf("the event won %d races, and the expiry %d; want at least 10 and 300", outcomes[true], outcomes[false])
	}
}
