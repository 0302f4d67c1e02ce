package core_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func (r *rig) raiseTo(level uint64) {
	for g := range r.cores {
		r.settle(g, r.apply(g, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: level}}))
	}
}

// listDigests returns the digests of group 0.
func (r *rig) listDigests() (all []state.ShardDigest) {
	r.stores[0].Digests(func(_ uint64, list []state.ShardDigest) { all = list })
	return all
}

// runRandomly applies the entries of a seed to one group, and returns all that can be seen of
// them. It calls between before each.
func runRandomly(t *testing.T, seed uint64, level uint64, between func(r *rig, step int)) (r *rig, seen []string) {
	r, random := newRig(t, 1), rand.New(rand.NewPCG(seed, 0))
	r.raiseTo(level)
	spans := []state.Time{1, 30 * state.Millisecond, state.Second, 20 * state.Second, state.Hour}
	drawSpan := func() state.Time { return state.Time(random.Int64N(int64(spans[random.IntN(len(spans))]))) }
	var acks []core.Item
	for step := range 200 {
		between(r, step)
		events := make([]told, random.IntN(12))
		for i := range events {
			events[i] = told{Key: fmt.Sprint("k", random.IntN(40)), N: 1, Deep: int64(drawSpan()),
				Do: []string{"", "wake", "wake", "brief", "latest", "latest", "call", "call-and-fail", "settle"}[random.IntN(9)]}
		}
		items := []core.Item{{Range: r.rangeOf(events...)}}
		if random.IntN(3) == 0 {
			n := random.IntN(len(acks) + 1)
			items, acks = append(items, acks[:n]...), acks[n:]
		}
		if r.now += drawSpan(); random.IntN(40) == 0 {
			r.now -= state.Hour
			items = append(items, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(r.now)}})
		}
		for _, record := range r.apply(0, items...).Records {
			seen = append(seen, fmt.Sprint(record.ID, record.Number, record.Outbox, record.Time, record.Cause, record.Payload.Value))
			acks = append(acks, core.Item{Ack: &core.Ack{Shard: record.Shard, Through: record.Outbox}})
		}
		records, bytes := r.cores[0].OutboxDepth()
		seen = append(append(seen, r.tally.observed...), fmt.Sprint(records, bytes, len(slices.Collect(r.cores[0].VisitPendingRecords))))
		r.tally.observed = nil
	}
	if faults := listFaults(t, r.stores[0], 0, 1); len(faults) > 0 {
		t.Errorf("seed %d: faults %q; want none", seed, faults)
	}
	return r, seen
}

func TestBlocksChangeNothingVisible(t *testing.T) {
	for seed := range uint64(4) {
		_, want := runRandomly(t, seed, feature.Blocks-1, func(*rig, int) {})
		steady, got := runRandomly(t, seed, feature.Blocks, func(*rig, int) {})
		restarted, again := runRandomly(t, seed, feature.Blocks, func(r *rig, step int) {
			if step%3 == 0 {
				r.restart()
			}
		})
		_, raised := runRandomly(t, seed, feature.Blocks-1, func(r *rig, step int) {
			if step == 100 { // without a pass of timers at another time
				r.index[0]++
				r.cores[0].Apply(r.index[0], &core.Entry{Level: feature.Blocks - 1, Items: []core.Item{{Control: &core.Control{Kind: core.ControlRaise, Level: feature.Blocks}}}})
			}
		})
		slices.Sort(raised) // the entry that raises fires timers, which are seen a step early
		if !slices.Equal(got, want) || !slices.Equal(again, want) {
			t.Errorf("seed %d: the same in blocks = %t, with restarts = %t; want both", seed, slices.Equal(got, want), slices.Equal(again, want))
		}
		if !slices.Equal(steady.listDigests(), restarted.listDigests()) {
			t.Errorf("seed %d: restarts change the digests", seed)
		}
		isTimer := func(s string) bool { return s[0] == 'k' }
		for _, fired := range slices.DeleteFunc(want, func(s string) bool { return !isTimer(s) }) {
			if _, ok := slices.BinarySearch(raised, fired); !ok {
				t.Errorf("seed %d: timer %s is lost by the raise", seed, fired)
			}
		}
	}
}

// Shards move in blocks, and while the level is raised, with timers and records waiting.
func TestShardsMoveInBlocks(t *testing.T) {
	for seed := range uint64(6) {
		still, moving := newMover(t, 2, seed), newMover(t, 2, seed)
		still.raiseTo(feature.Blocks - 1)
		moving.raiseTo(feature.Blocks - 1)
		for m, every := range map[*mover]int{still: 0, moving: 4} {
			m.tellAll(40, every)
			for _, do := range []string{"", "wake", "latest"} {
				for k := range keysTold {
					m.waiting = append(m.waiting, told{Key: fmt.Sprint("k", k), N: 1, Do: do, Deep: int64(state.Second)})
				}
			}
			if m.feed(); m == moving {
				m.begin(rand.New(rand.NewPCG(seed, 3)))
				for g := range m.cores {
					m.run(g, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: feature.Blocks}})
				}
			}
			m.pump()
			m.tellAll(150, every)
		}
		for k := range keysTold {
			key := fmt.Sprint("k", k)
			if got, want := moving.total(key), still.total(key); got != want {
				t.Errorf("seed %d: %s came to %+v; want %+v", seed, key, got, want)
			}
			if got, want := moving.emitted[key], still.emitted[key]; !slices.Equal(got, want) {
				t.Errorf("seed %d: %s emitted %v; want %v", seed, key, got, want)
			}
			for _, emitted := range moving.emitted[key] {
				c := moving.cores[moving.serving(state.ShardOf(key, shards))]
				if _, got, _, err := c.FindDecision(emitted[:32]); got != key || err != nil {
					t.Errorf("seed %d: FindDecision(%s) = %q, %v; want %s", seed, emitted[:32], got, err, key)
				}
			}
		}
		moving.inspect()
	}
}

func TestDecisionsAreFoundUntilTheirBlocksExpire(t *testing.T) {
	r := newRig(t, 1)
	r.raiseTo(feature.Blocks)
	keys := map[string]string{}
	for entry := range 30 { // enough to be dealt out twice
		events := make([]told, 1+entry%2*130)
		for i := range events {
			events[i].Key = fmt.Sprint("k", entry, "/", i)
		}
		for _, record := range r.tell(events...).Records {
			keys[record.ID] = record.Key
		}
	}
	for _, step := range []struct {
		after state.Time
		found bool
	}{{0, true}, {topology.IndexLifetime, true}, {2 * state.Hour, false}} {
		r.now += step.after
		r.apply(0)
		for id, want := range keys {
			if _, key, ok, err := r.cores[0].FindDecision(id); ok != step.found || ok && key != want || err != nil {
				t.Fatalf("after %d: FindDecision(%s) = %q, %t, %v; want %q, %t", step.after, id, key, ok, err, want, step.found)
			}
		}
	}
}

func TestInspectBlocks(t *testing.T) {
	r := newRig(t, 1)
	r.raiseTo(feature.Blocks)
	r.tell(told{Key: "a"}, told{Key: "a", Do: "wake", Deep: int64(state.Minute)})
	for range 40 { // more than its cell's row can remember
		r.tell(told{Key: "a"})
	}
	for table, want := range map[string]string{"!outbox/block": "should be there", "!outbox/heads": "and no head",
		"!agenda/reminders": "is not in the index of timers", "!cell/cell": "no register"} {
		s := r.stores[0].Clone()
		row := findRow(t, s, 1, table, 0)
		s.Cell(row.id).Delete(row.table, row.row)
		s.Commit(s.Applied() + 1)
		if faults := fmt.Sprint(listFaults(t, s, 0, 1)); !strings.Contains(faults, want) {
			t.Errorf("without %s: faults %s; want one with %q", table, faults, want)
		}
	}
}
