package stream_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/stream"
)

// buildAllOperators writes the results of each operator with state to a topic. Its aggregates
// show the order of their events.
func buildAllOperators(t *testing.T) *topology.Plan {
	b, left, right := addSources()
	chain := func(a item, e *item) item { return item{bits: 3*a.bits + e.bits} }
	stream.To(stream.Fold(left, "fold", stream.Table{}, chain), "fold", "item")
	stream.To(stream.LeftJoinTable(left, right, "table", stream.Table{}, joinItems), "table", "item")
	stream.To(stream.LeftJoin(left, right, "join", stream.JoinWindow{Before: 2 * second, After: 6 * second}, joinItems), "join", "item")
	stream.To(stream.Aggregate(left, "windows", stream.Windows{Size: 7 * second, Advance: 3 * second}, chain), "windows", "window")
	stream.To(stream.AggregateSessions(left, "sessions", stream.Sessions{Gap: 5 * second}, chain, func(a, b item) item { return chain(a, &b) }), "sessions", "window")
	plan, err := b.Build()
	require(t, err)
	return plan
}

// drawTiedInputs repeats each event's key and time.
func drawTiedInputs() (inputs []input) {
	for _, in := range drawInputs(1, lateness) {
		inputs = append(inputs, in, input{item{in.key, in.bits + 1}, in.side, in.at})
	}
	return inputs
}

func formatRecord(r *operators.Record) string {
	return fmt.Sprintf("%s/%s#%03d %v, caused by %d", r.Topic, r.Key, r.Number, r.Payload.Value, r.Cause.Offset)
}

// runRaised begins below the level of queued timers and raises it before one input. It returns the
// records, and a hash of all rows after each input.
func runRaised(t *testing.T, before int) (records []string, rows string) {
	rig, err := operatortest.NewRigAt(feature.Blocks-1, 1, buildAllOperators(t), start+state.Hour)
	require(t, err)
	rig.Emitted = func(r *operators.Record) { records = append(records, formatRecord(r)) }
	hash := sha256.New()
	for i, in := range drawTiedInputs() {
		if i == before {
			require(t, rig.Raise(core.Level))
		}
		_, err := rig.Tell(in.side, &in.item, operatortest.Envelope{Time: in.at})
		require(t, err)
		require(t, rig.Stored(func(row state.StoredRow) { fmt.Fprintln(hash, row) }))
	}
	rig.LetIdle()
	_, err = rig.Step(state.Hour)
	require(t, err)
	return records, fmt.Sprintf("%.8x", hash.Sum(nil))
}

func TestLevelIsRaisedWhileEventsWait(t *testing.T) {
	want, rows := runRaised(t, -1)
	if released := "a282239b0821c671"; rows != released { // by 0.2.0
		t.Errorf("rows of level 5 have the hash %s; want %s", rows, released)
	}
	for before := 0; before < 100; before += 11 {
		if got, _ := runRaised(t, before); !slices.Equal(got, want) {
			t.Errorf("raised before input %d: records = %q; want %q", before, got, want)
		}
	}
}
