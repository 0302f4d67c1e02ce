package customer_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// A login after an erasure links its identifiers again, even if the home's invitation reaches one that is still erased.
func TestLoginAfterErasureLinksAgain(t *testing.T) {
	bothKinds(t, func(t *testing.T, newPlan planMaker, stride int) {
		plan := newPlan(t)
		for seed := 0; seed < 100; seed += stride {
			rig := newCrashingRig(t, plan, 4, uint64(seed))
			keys := []string{fmt.Sprint("loyalty:", seed), fmt.Sprint("email:", seed), fmt.Sprint("cookie:", seed)}
			ids := parseKeys("", keys...)
			login := happening{typ: "identity.linked", e: &event.IdentityLinked{Identifiers: ids, Authenticated: true}}
			erasure := happening{typ: "subject.erased", e: &event.SubjectErased{Identifiers: ids[:1]}}
			for _, h := range []happening{login, erasure, login} {
				rig.sendEvent(h)
				rig.finishWork()
			}
			want := find(t, rig.Rig, keys[0]).customer
			for _, key := range keys[1:] {
				if got := find(t, rig.Rig, key).customer; got == "" || got != want {
					t.Errorf("seed %d: %s is customer %q; want %q", seed, key, got, want)
				}
			}
		}
	})
}

// Each move costs several messages between groups. Earlier levels go by the order of the identifiers in the login.
func TestNewAnchorStartsInItsLastHome(t *testing.T) {
	for _, tt := range []struct {
		level uint64
		keys  []string
		moves []string
	}{
		{feature.SmallestHost, []string{"loyalty:1", "device:1", "cookie:1"}, []string{"device:1"}},
		{feature.SmallestHost, []string{"device:1", "cookie:1", "loyalty:1"}, []string{"device:1"}},
		{feature.SmallestHost, []string{"cookie:1", "loyalty:1", "device:1"}, []string{"device:1"}},
		{feature.SmallestHost - 1, []string{"loyalty:1", "device:1", "cookie:1"}, []string{"device:1", "loyalty:1"}},
	} {
		plan := planOf(t)
		moves := recordMoves(plan.Stage("customer").Decl)
		rig, err := operatortest.NewRigAt(tt.level, 1, plan, start)
		if err != nil {
			t.Fatal(err)
		}
		login := &event.IdentityLinked{Identifiers: parseKeys("", tt.keys...), Authenticated: true}
		if _, err := rig.Tell("identity.linked", login, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		slices.Sort(*moves)
		if !slices.Equal(*moves, tt.moves) {
			t.Errorf("level %d: a login with %q moves %q; want %q", tt.level, tt.keys, *moves, tt.moves)
		}
	}
}

// recordMoves returns a list that gets each identifier that is handed to a home.
func recordMoves(homes *operators.Declaration) *[]string {
	var moves []string
	for _, in := range homes.Ins {
		handle := in.Handle
		in.Handle = func(c operators.Context, e state.Visitable) error {
			if handover, ok := e.(*customer.Handover); ok {
				for i := range handover.Members {
					moves = append(moves, handover.Members[i].Identifier)
				}
			}
			return handle(c, e)
		}
	}
	return &moves
}
