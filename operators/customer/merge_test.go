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
	"anabranch.dev/topology"
)

// A split restores profile, identifiers and timeline as if there had been no merge. Tier slack
// is off, because it depends on history.
func TestSplitIsAsNeverMerged(t *testing.T) {
	tier.Require(t, tier.Full)
	bothKinds(t, splitIsAsNeverMerged)
}

func splitIsAsNeverMerged(t *testing.T, newPlan planMaker, stride int) {
	plan := newPlan(t)
	keys := 0
	for seed := range uint64(60 / stride) {
		r := rand.New(rand.NewPCG(seed, 3))
		never := randomSet(r, 80)
		mistaken := append([]happening(nil), never...)
		for n := range 30 {
			wrong := []event.Identifier{anybody(r, never), anybody(r, never)}
			at := start - state.Time(r.IntN(400))*state.Hour
			mistaken = append(mistaken,
				happening{"identity.linked", at, fmt.Sprint("wrong-", n), &event.IdentityLinked{Identifiers: wrong, Rule: "guess", Authenticated: true}},
				happening{"identity.split", at, fmt.Sprint("sorry-", n), &event.IdentitySplit{Identifiers: wrong, Rule: "guess"}})
		}
		r.Shuffle(len(mistaken), func(i, j int) { mistaken[i], mistaken[j] = mistaken[j], mistaken[i] })
		groups := int(1 + seed%4)
		want, got := views(t, plan, groups, never, r), views(t, plan, groups, mistaken, r)
		for key, view := range want {
			if keys++; got[key] != view {
				t.Fatalf("seed %d: %s after a split:\n%s\nnever merged:\n%s", seed, key, got[key], view)
			}
		}
	}
	if keys < 500/stride {
		t.Errorf("%d identifiers; want %d and more", keys, 500/stride)
	}
}

func anybody(r *rand.Rand, set []happening) event.Identifier {
	for {
		if e, ok := set[r.IntN(len(set))].e.(*event.ActivityRecorded); ok {
			return e.Identifiers[0]
		}
	}
}

// views plays a set and returns what is known of each identifier's customer.
func views(t *testing.T, plan *topology.Plan, groups int, set []happening, r *rand.Rand) map[string]string {
	t.Helper()
	rig, err := operatortest.NewRigOf(groups, plan, start)
	if err != nil {
		t.Fatal(err)
	}
	persons := policy.Default(policy.NameIdentity).Identity
	persons.SharedAbove = 500
	publish(t, rig, persons)
	rig.Slow(true)
	play(t, rig, set, r, &listener{last: map[string]*event.CustomerSucceeded{}, value: map[string]bool{}})
	all := map[string]string{}
	for i := range set {
		if e, ok := set[i].e.(*event.ActivityRecorded); ok {
			key := event.IdentifierKey(e.Identifiers[0])
			place, err := rig.Query("identifier", "place", key, &operators.NoQuestion{})
			if err != nil {
				t.Fatal(err)
			}
			view, err := rig.Query("customer", "customer", place.(*identity.Status).Home, &customer.Question{Identifier: key})
			if err != nil {
				t.Fatal(err)
			}
			all[key] = "nobody"
			if view != nil {
				view.(*customer.View).Aliases = nil // which names were told outside is what has happened
				all[key] = operatortest.Print(view)
			}
		}
	}
	return all
}
