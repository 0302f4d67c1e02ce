package customer_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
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
