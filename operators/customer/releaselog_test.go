package customer_test

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/testing/releaselog"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestReleasedLogs(t *testing.T) {
	releaselog.Replay(t, "customer", planOf(t))
	releaselog.Replay(t, "segments", planOf(t))
}

// At level 1 homes of any size store and say what the first release does, byte for byte. The
// sum is what this test gives at 0.1.0.
func TestLevelOneIsAsReleased(t *testing.T) {
	const released = "2c0bf902ebc489a9710c39ae"
	plan, sum := planOf(t), sha256.New()
	for seed, persons := range []*event.IdentityPolicy{policy.Default(policy.NameIdentity).Identity, narrowPolicy(), narrowPolicy()} {
		rig, err := operatortest.NewRigAt(1, 1+seed, plan, start)
		if err != nil {
			t.Fatal(err)
		}
		publish(t, rig, persons)
		rig.Slow(true)
		rig.Emitted = func(r *operators.Record) { fmt.Fprintln(sum, r.Key, operatortest.Print(r.Payload.Value)) }
		r := rand.New(rand.NewPCG(uint64(seed), 7))
		set := randomSet(r, 100)
		for i := 0; seed == 0 && i < 120; i++ {
			set = append(set, happening{"person.told", start, fmt.Sprint("many-", i),
				fact(r, []event.Identifier{phone, {Type: "cookie", Value: fmt.Sprint(i)}}, start-state.Time(r.IntN(99))*state.Hour, i)})
		}
		for i, who := range []event.Identifier{phone, anybody(r, set), anybody(r, set)} {
			set = append(set, happening{"subject.erased", start, fmt.Sprint("erase-", i), &event.SubjectErased{Identifiers: []event.Identifier{who}}})
		}
		person := &returner{t, rig, r}
		for i := range set {
			if person.sendHappening(set[i]); i%50 != 0 && i < len(set)-4 {
				continue
			}
			person.settle()
			if err := rig.Stored(func(row state.StoredRow) { fmt.Fprintf(sum, "%v %d %q %s", row.Cell, row.Table, row.Row, row.Value) }); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)[:12]); got != released {
		t.Errorf("sum of rows and records = %s; want %s", got, released)
	}
}
