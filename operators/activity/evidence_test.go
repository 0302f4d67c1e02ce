package activity_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// Level 6 keeps a few places in one row and sets its timer further ahead. It must report the same
// visits within the same minute: when they overflow, and after a raise.
func TestLevelsReportEvidenceAlike(t *testing.T) {
	const steps = 400
	want := reportEvidence(t, steps, steps)
	for _, raiseAt := range []int{0, steps / 2} {
		if got := reportEvidence(t, steps, raiseAt); !slices.Equal(got, want) || len(got) < steps/2 {
			t.Errorf("raised at step %d:\n got %s\nwant %s", raiseAt, got, want)
		}
	}
}

func reportEvidence(t *testing.T, steps, raiseAt int) (facts []string) {
	rig, err := operatortest.NewRigAt(5, 1, plan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	take := func(e *operatortest.Effects, err error) {
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range e.Records {
			f := &r.Payload.Value.(*event.ActivityRecorded).Fact
			facts = append(facts, fmt.Sprint(rig.Now(), f.Kind, f.Location, f.Time, f.Until))
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for step := range steps {
		if step == raiseAt {
			if err := rig.Raise(6); err != nil {
				t.Fatal(err)
			}
		}
		ages := []state.Time{0}
		place := random.IntN(1 + step%100/8)
		if random.IntN(20) == 0 { // earlier days are replayed
			ages = []state.Time{0, 1, 2, 3, 4, 5}
		}
		for _, days := range ages {
			take(rig.Tell("visit.evidence", &event.ActivityRecorded{Identifiers: []event.Identifier{{Type: "loyalty", Value: "7"}},
				Fact: event.Fact{Kind: "sale.completed", Location: fmt.Sprint("S", place)}}, operatortest.Envelope{Time: rig.Now() - days*state.Day}))
		}
		for range 1 + random.IntN(3) + step%50/49*40 {
			take(rig.Step(state.Minute))
		}
	}
	slices.Sort(facts)
	return facts
}
