package core_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func TestConflationKeepsTheLatest(t *testing.T) {
	r := newRig(t, 1)
	out := r.tell(told{Key: "a", N: 1, Do: "latest"}, told{Key: "a", N: 2, Do: "latest"})
	if len(out.Records) != 0 {
		t.Fatalf("records at once = %d; want none", len(out.Records))
	}
	r.now += 100 * state.Millisecond
	out = r.apply(0)
	if len(out.Records) != 1 || out.Records[0].Payload.Value.(*told).N != 3 || out.Records[0].Number != 1 {
		t.Errorf("records = %+v; want one with the sum 3", out.Records)
	}
}

func TestPauseHoldsNoConflatedRecordBack(t *testing.T) {
	r := newRig(t, 1)
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: feature.Pauses}})
	r.tell(told{Key: "a", N: 1, Do: "latest"})
	out := r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlPause}}, core.Item{Range: r.rangeOf(told{Key: "b", N: 2, Do: "latest"})})
	if !out.Paused || len(out.Records) != 2 {
		t.Errorf("paused %v, records = %+v; want those from before the pause and from its own entry", out.Paused, out.Records)
	}
}

// TestConflatedRecordsSurviveARestart makes sure that what is read back from
// disk can be delivered.
func TestConflatedRecordsSurviveARestart(t *testing.T) {
	r := newRig(t, 1)
	r.tell(told{Key: "a", N: 7, Do: "latest"})
	r.restart()
	r.now += 100 * state.Millisecond
	out := r.apply(0)
	if len(out.Records) != 1 {
		t.Fatalf("records after a restart = %d; want the conflated one", len(out.Records))
	}
	if got, ok := out.Records[0].Payload.Value.(*told); !ok || got.N != 7 {
		t.Errorf("payload = %+v; want the event that was emitted", out.Records[0].Payload)
	}
}

// tellLatest has so many keys emit a conflated record each.
func (r *rig) tellLatest(keys int) {
	events := make([]told, keys)
	for i := range events {
		events[i] = told{Key: fmt.Sprint("k", i), N: 1, Do: "latest"}
	}
	r.tell(events...)
}

// A key that changes all the time is published in every round, though its record is the last to leave.
func TestLargeRoundLeavesInSlices(t *testing.T) {
	const keys = 200
	r := newRig(t, 1)
	r.raiseTo(feature.Blocks)
	r.tellLatest(keys)
	began, published := r.now, map[string]int{}
	for r.now += topology.ConflateEvery; r.now < began+2*topology.ConflateEvery; r.now += state.Millisecond / 2 {
		out := r.tell(told{Key: fmt.Sprint("k", keys-1), N: 1, Do: "latest"})
		if len(out.Records) > 8 {
			t.Fatalf("one entry published %d records; want at most 8", len(out.Records))
		}
		for _, record := range out.Records {
			published[record.Key]++
		}
		if len(published) == keys/2+4 {
			r.restart()
		}
	}
	if len(published) != keys || slices.Max(slices.Collect(maps.Values(published))) != 1 {
		t.Errorf("one round published %v; want each of %d keys once", published, keys)
	}
	if out := r.apply(0); len(out.Records) != 1 || out.Records[0].Payload.Value.(*told).N != 201 {
		t.Errorf("the next round = %+v; want the busy key with the sum 201", out.Records)
	}
}

func TestLargeRoundLeavesWithoutFurtherEvents(t *testing.T) {
	const keys = 2000
	r := newRig(t, 1)
	r.raiseTo(feature.Blocks)
	r.tellLatest(keys)
	published, entries := 0, 0
	for end := r.now + 2*topology.ConflateEvery; r.cores[0].NextTimer() <= end; entries++ {
		r.now = max(r.now, r.cores[0].NextTimer())
		published += len(r.apply(0).Records)
	}
	if published != keys || entries > keys/50 {
		t.Errorf("%d records left before the next round, in %d entries; want %d, in at most %d", published, entries, keys, keys/50)
	}
}

func TestBusyKeyIsPublishedAfterARewind(t *testing.T) {
	r := newRig(t, 1)
	r.raiseTo(feature.Blocks)
	r.tellLatest(300)
	r.now -= state.Day
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(r.now)}})
	r.restart()
	busy := 0
	for n := range 3500 {
		r.now += state.Millisecond / 10
		for _, record := range r.tell(told{Key: fmt.Sprint("k", n%300), N: 1, Do: "latest"}, told{Key: "busy", N: 1, Do: "latest"}).Records {
			if record.Key == "busy" {
				busy++
			}
		}
	}
	if busy != 3 {
		t.Errorf("the busy key was published %d times in 350 ms; want 3", busy)
	}
}

// publishAtRandom has 150 keys emit conflated records, in rounds of all sizes and through restarts. If it is unruly, log time
// is set back now and then, and some calls emit twice. It returns all records, and the sum of each key.
func publishAtRandom(t *testing.T, do string, isUnruly bool) (records []*operators.Record, sums map[string]int64) {
	r, random, sums := newRig(t, 1), rand.New(rand.NewPCG(1, 2)), map[string]int64{}
	r.raiseTo(feature.ShelfNumbers)
	for step := range 6000 {
		e := told{Key: fmt.Sprint("k", random.IntN(1+random.IntN(150))), N: 1, Do: do}
		if isUnruly {
			e.Deep = random.Int64N(3) / 2
		}
		if isUnruly && random.IntN(200) == 0 {
			r.now -= state.Hour
			records = append(records, r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(r.now)}}).Records...)
		}
		r.now += state.Time(random.IntN(1 + step/500%3*2000))
		sums[e.Key]++
		records = append(records, r.tell(e).Records...)
		if random.IntN(300) == 0 {
			r.restart()
		}
	}
	return append(records, r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlPause}}).Records...), sums
}

// It makes no difference to a consumer who keeps the numbers.
func TestOperatorNumbersAsTheEngineDoes(t *testing.T) {
	want, _ := publishAtRandom(t, "latest", false)
	got, _ := publishAtRandom(t, "latest-numbered", false)
	if len(got) != len(want) || len(want) < 1000 || len(want) > 5000 {
		t.Fatalf("records = %d; want %d, which is a part of those emitted", len(got), len(want))
	}
	describe := func(r *operators.Record) string {
		return fmt.Sprint(r.Time, r.Key, " ", r.Number, r.ID, r.Payload.Value)
	}
	for i := range want {
		if describe(got[i]) != describe(want[i]) {
			t.Fatalf("record %d = %s; want %s", i, describe(got[i]), describe(want[i]))
		}
	}
}

// A rewind joins rounds, and a call may emit twice. Records of one key with two numbers then wait together.
func TestOperatorsNumbersHaveNoGaps(t *testing.T) {
	records, sums := publishAtRandom(t, "latest-numbered", true)
	numbers, published := map[string]uint64{}, map[string]int64{}
	for _, record := range records {
		numbers[record.Key]++
		if record.Number != numbers[record.Key] {
			t.Fatalf("a record of %s has the number %d; want %d", record.Key, record.Number, numbers[record.Key])
		}
		published[record.Key] = record.Payload.Value.(*told).N
	}
	if !maps.Equal(published, sums) {
		t.Errorf("the last records have %v; want %v", published, sums)
	}
}
