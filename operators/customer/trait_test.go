package customer_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// After any links, splits and erasures, a customer has the latest traits of the identifiers that are theirs now.
func TestTraitsFollowTheirIdentifiers(t *testing.T) {
	for name, plan := range map[string]*topology.Plan{"small homes": planWithLimits(t, customer.MaxMembers, 0), "large homes": planWithLimits(t, 2, 200)} {
		for seed := range uint64(6) {
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) { tellRandomTraits(t, plan, seed) })
		}
	}
}

func tellRandomTraits(t *testing.T, plan *topology.Plan, seed uint64) {
	rig, err := operatortest.NewRigOf(1+int(seed%2), plan, start)
	o, r := &observer{t: t, rig: rig}, rand.New(rand.NewPCG(seed, 7))
	o.must(nil, err)
	names, values := []string{"age_band", "life_stage"}, []string{"", "a", "b", "c"}
	o.tell(&happening{typ: "policy.published", e: &event.PolicyPublished{Name: "traits", Traits: &event.TraitsPolicy{Enabled: true,
		Declared: []event.DeclaredTrait{{Trait: names[0], Values: values[1:]}, {Trait: names[1], Values: values[1:]}}}}})
	var keys []string
	for i := range 8 {
		keys = append(keys, fmt.Sprint("device:", i))
	}
	said, links, compared := map[string][]event.Trait{}, [][]event.Identifier{}, 0
	for range 60 {
		key := keys[r.IntN(len(keys))]
		ids := []event.Identifier{event.IdentifierOf(key), event.IdentifierOf(keys[r.IntN(len(keys))])}
		switch kind := r.IntN(4); {
		case kind == 0 && ids[0] != ids[1]:
			links = append(links, ids)
			o.tell(&happening{typ: "identity.linked", e: &event.IdentityLinked{Identifiers: ids, Authenticated: true}})
		case kind == 1 && len(links) > 0:
			o.tell(&happening{typ: "identity.split", e: &event.IdentitySplit{Identifiers: links[r.IntN(len(links))]}})
		default:
			x := event.Trait{Trait: names[r.IntN(2)], Value: values[r.IntN(4)], Time: start - state.Time(r.IntN(20))*state.Minute}
			said[key] = append(said[key], x)
			o.tell(&happening{typ: "traits.changed", time: x.Time, e: &event.TraitsChanged{Identifiers: ids[:1],
				Traits: []event.TraitChange{{Trait: x.Trait, Value: x.Value, Withdrawn: x.Value == ""}}}})
		}
		for _, key := range keys {
			if view := o.lookUp(key); view != nil {
				want := latestTraits(names, said, view.Identifiers)
				if compared += len(want); !slices.Equal(view.Profile.Traits, want) {
					t.Fatalf("traits of %v = %v; want %v", view.Identifiers, view.Profile.Traits, want)
				}
			}
		}
	}
	if compared == 0 {
		t.Fatal("nobody ever had a trait")
	}

	for _, key := range keys {
		o.tell(&happening{typ: "subject.erased", e: &event.SubjectErased{Identifiers: []event.Identifier{event.IdentifierOf(key)}}})
	}
	o.must(rig.Step(state.Minute))
	for _, key := range keys {
		o.must(nil, rig.Rows("customer", key, func(_ *state.Table, row string, v state.Visitable) {
			if _, holds := v.(*customer.TraitSet); holds {
				t.Errorf("after the erasure of everybody, home %s has the traits of %q", key, row)
			}
		}))
	}
}

func (o *observer) lookUp(key string) *customer.View {
	place, err := o.rig.Query("identifier", "place", key, &operators.NoQuestion{})
	if o.must(nil, err); place == nil || place.(*identity.Status).Home == "" {
		return nil
	}
	answer, err := o.rig.Query("customer", "customer", place.(*identity.Status).Home, &customer.Question{Identifier: key})
	o.must(nil, err)
	view, _ := answer.(*customer.View)
	return view
}

// latestTraits is the model: the newest wins, and at one time a withdrawal, then the first value.
func latestTraits(names []string, said map[string][]event.Trait, keys []string) (traits []event.Trait) {
	for _, name := range names {
		var latest event.Trait
		for _, key := range keys {
			for _, x := range said[key] {
				if x.Trait == name && (x.Time > latest.Time || x.Time == latest.Time && x.Value < latest.Value) {
					latest = x
				}
			}
		}
		if latest.Value != "" {
			traits = append(traits, latest)
		}
	}
	return traits
}
