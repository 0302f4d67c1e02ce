package customer_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// newStatePlan returns the stages that know customers, and an input that republishes a customer id.
func newStatePlan(t *testing.T, hasLargeHomes bool) *topology.Plan {
	whole := storytest.BuildPlan(t, &customers.Feature{})
	if hasLargeHomes {
		whole.Stage(customers.StageCustomer).Operator.(*customer.Operator).SetLimits(2, 60)
	}
	topic := whole.StateTopic("customer-states")
	operators.On(topic.Stage.Decl, "republish", func(c operators.Context, _ *customer.DirectoryQuestion) error {
		if next := topic.Republish(c, "", 1); next != "" {
			return fmt.Errorf("the key's only record is followed by the cursor %q", next)
		}
		return nil
	})
	b := topology.Cut(whole, "reference", "policy", "identifier", "customer", "directory", "membership", "walker",
		"retention", "action")
	topology.FeedPort(b, "facts", "identifier<person.told",
		func(e *event.ActivityRecorded) string { return event.IdentifierKey(e.Identifiers[0]) })
	topology.FeedPort(b, "facts", "directory<republish", func(e *customer.DirectoryQuestion) string { return e.Customer })
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// stateConsumer runs a cluster, and keeps the latest record of each key on the topic of customer states.
type stateConsumer struct {
	*crashingRig
	plan    *topology.Plan
	latest  map[string]*event.CustomerState
	records []*operators.Record // of all topics

	seals bool // accounts and contacts come with their key as their encrypted value
}

func newStateConsumer(t *testing.T, hasLargeHomes bool, groups int, seed uint64) *stateConsumer {
	plan := newStatePlan(t, hasLargeHomes)
	s := &stateConsumer{crashingRig: newCrashingRig(t, plan, groups, seed), plan: plan,
		latest: map[string]*event.CustomerState{}}
	s.LetIdle()
	s.Emitted = s.consumeRecord
	s.publishPolicy(&event.PolicyPublished{Name: policy.NameSegments, Segments: &event.SegmentsPolicy{
		ReviewEvery: state.Day, Declared: []event.Segment{
			{Segment: "buyers", When: "customer.purchases > 0", Purpose: "marketing", Live: true},
		}}})
	return s
}

func (s *stateConsumer) consumeRecord(r *operators.Record) {
	s.records = append(s.records, r)
	switch e := r.Payload.Value.(type) {
	case *event.CustomerState:
		s.latest[r.Key] = e
	case *operators.Tombstone:
		delete(s.latest, r.Key)
	}
}

// takeRecords returns the records of a type since the last call, and drops all others.
func (s *stateConsumer) takeRecords(typ string) []*operators.Record {
	taken := slices.DeleteFunc(s.records, func(r *operators.Record) bool { return r.Type != typ })
	s.records = nil
	return taken
}

// send leaves some of the event's messages in flight.
func (s *stateConsumer) send(typ string, e state.Visitable) { s.sendEvent(happening{typ: typ, e: e}) }

func (s *stateConsumer) parseKeys(keys []string) []event.Identifier {
	ids := parseKeys("", keys...)
	for i := range ids {
		if s.seals && identity.NamesPerson(keys[i]) {
			ids[i].Sealed = keys[i]
		}
	}
	return ids
}

func (s *stateConsumer) publishPolicy(p *event.PolicyPublished) { s.send("policy.published", p) }

func (s *stateConsumer) switchTopic(isOn bool) {
	p := event.DefaultOutputsPolicy()
	p.CustomerStates = isOn
	s.publishPolicy(&event.PolicyPublished{Name: policy.NameOutputs, Outputs: p})
}

func (s *stateConsumer) buy(amount int64, at state.Time, keys ...string) {
	s.send("person.told", &event.ActivityRecorded{Identifiers: s.parseKeys(keys), Fact: event.Fact{
		Kind: "sale.completed", Time: at, Receipt: fmt.Sprint(s.Now()), Channel: "own_store", SKU: "mug", Quantity: 1,
		Amount: state.Decimal(amount) * state.One}})
}

func (s *stateConsumer) consent(isGranted bool, keys ...string) {
	s.send("consent.changed",
		&event.ConsentChanged{Identifiers: s.parseKeys(keys), Purpose: "marketing", Granted: isGranted})
}

func (s *stateConsumer) logIn(keys ...string) {
	s.send("identity.linked", &event.IdentityLinked{Identifiers: s.parseKeys(keys), Rule: "login", Authenticated: true})
}

func (s *stateConsumer) split(keys ...string) {
	s.send("identity.split", &event.IdentitySplit{Identifiers: parseKeys("", keys...)})
}

func (s *stateConsumer) erase(key string) {
	s.send("subject.erased", &event.SubjectErased{Identifiers: parseKeys("", key)})
}

// settle also lets a walk reach all shards, and postponed reviews take place.
func (s *stateConsumer) settle() {
	s.finishWork()
	for range 3 {
		s.requireApplied(s.Step(state.Minute))
	}
}

// listKeys returns the keys of a stage, sorted.
func (s *stateConsumer) listKeys(stage string) []string {
	keys := map[string]bool{}
	err := s.Stored(func(row state.StoredRow) {
		if row.Cell.Stage == s.plan.Stage(stage).ID {
			keys[row.Cell.Key] = true
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return slices.Sorted(maps.Keys(keys))
}

// republish does what the engine does, and does not wait for the homes' responses either.
func (s *stateConsumer) republish() {
	s.deliverAll() // the policy reaches every group
	for _, id := range s.listKeys(customers.StageDirectory) {
		s.send("republish", &customer.DirectoryQuestion{Customer: id})
	}
	for id := range s.latest {
		s.ReadKey(customers.StageDirectory, id, func(r operators.Reader) {
			if !s.plan.StateTopic("customer-states").HasRecord(r, id) {
				delete(s.latest, id)
			}
		})
	}
}

// requireEqual compares the topic with the homes' rows, once the cluster is at rest.
func (s *stateConsumer) requireEqual(when string) {
	s.t.Helper()
	s.settle()
	got, want := map[string]string{}, map[string]string{}
	for id, record := range s.latest {
		unvalued := *record
		unvalued.Index, unvalued.Currency = 0, ""
		got[id] = fmt.Sprintf("%+v", unvalued)
	}
	homes := s.plan.Stage(customers.StageCustomer).Operator.(*customer.Operator)
	for _, home := range s.listKeys(customers.StageCustomer) {
		s.ReadKey(customers.StageCustomer, home, func(r operators.Reader) {
			for _, x := range homes.ListStates(r) {
				want[x.Customer] = fmt.Sprintf("%+v", *x)
			}
		})
	}
	ids := maps.Clone(got)
	maps.Copy(ids, want)
	for id := range ids {
		if got[id] != want[id] {
			s.t.Fatalf("%s: the topic has %q for %s; the homes have %q", when, got[id], id, want[id])
		}
	}
}
