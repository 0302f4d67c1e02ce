package customer_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// crashingRig delays the messages between its groups, and crashes groups between any two deliveries.
type crashingRig struct {
	*operatortest.Rig
	t       *testing.T
	random  *rand.Rand
	groups  int
	crashes int
}

func newCrashingRig(t *testing.T, plan *topology.Plan, groups int, seed uint64) *crashingRig {
	rig, err := operatortest.NewRigOf(groups, plan, start)
	if err != nil {
		t.Fatal(err)
	}
	for group := range groups {
		rig.Snapshot(group)
	}
	return &crashingRig{Rig: rig, t: t, random: rand.New(rand.NewPCG(seed, 2)), groups: groups}
}

func (r *crashingRig) requireApplied(effects *operatortest.Effects, err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
	for _, record := range effects.Records {
		if d := operatortest.DeadLetterOf(record); d != nil {
			r.t.Fatalf("dead letter %s at %s %s: %s", d.Code, d.Stage, d.Key, d.Type)
		}
	}
}

// sendEvent leaves some of the event's messages in flight.
func (r *crashingRig) sendEvent(h happening) {
	r.Slow(true)
	r.Skip(state.Millisecond)
	r.requireApplied(r.Tell(h.typ, h.e, operatortest.Envelope{ID: h.id, Time: h.time}))
	for range r.random.IntN(6) {
		r.deliverMessage()
	}
}

// deliverMessage reports whether a message was in flight.
func (r *crashingRig) deliverMessage() bool {
	switch group, n := r.random.IntN(r.groups), r.random.IntN(100*r.groups); {
	case n == 0:
		r.crashes++
		if err := r.Crash(group); err != nil {
			r.t.Fatal(err)
		}
	case n < 6*r.groups:
		r.Snapshot(group)
	}
	effects, delivered, err := r.Deliver(r.random.IntN)
	r.requireApplied(effects, err)
	return delivered
}

func (r *crashingRig) deliverAll() {
	for r.deliverMessage() {
	}
}

// finishWork delivers all messages, and lets large homes take their remaining steps.
func (r *crashingRig) finishWork() {
	r.deliverAll()
	for range 3 {
		r.requireApplied(r.Step(2 * state.Millisecond))
		r.deliverAll()
	}
	r.Slow(false)
	for range 60 { // during an erasure, a large home may wait for an invitation to time out
		_, wasErasing := r.Erasure()
		r.requireApplied(r.Step(2 * state.Second))
		if _, isErasing := r.Erasure(); !wasErasing && !isErasing {
			return
		}
	}
	r.t.Fatal("an erasure is unfinished after two minutes")
}

// findExclusion returns why an identifier has no customer, or "".
func (r *crashingRig) findExclusion(key string) string {
	status, err := r.Query("identifier", "place", key, &operators.NoQuestion{})
	if err != nil {
		r.t.Fatal(err)
	}
	if status == nil {
		return ""
	}
	return status.(*identity.Status).Excluded
}

// shrinkFailure removes items from a failing list for as long as the list still fails.
func shrinkFailure[T any](list []T, fails func([]T) bool) []T {
	for size := len(list) / 2; size > 0; {
		before := len(list)
		for i := len(list) - size; i >= 0; i -= size {
			if shorter := slices.Concat(list[:i], list[i+size:]); fails(shorter) {
				list = shorter
			}
		}
		if len(list) == before {
			size /= 2
		}
	}
	return list
}
