package core_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// runRandomHistory moves shards in slow steps, with time passing, thaws, rewinds and halts. It returns
// what operators and consumers have seen, and the digests.
func runRandomHistory(t *testing.T, seed, level uint64, raiseAt int, restart bool) (seen []string, digests string) {
	m := newMover(t, 2, seed)
	m.raiseTo(level)
	rnd := rand.New(rand.NewPCG(seed, 9))
	spans := []state.Time{1, 30 * state.Millisecond, state.Second, 20 * state.Second, 3 * state.Minute, state.Hour}
	span := func() state.Time { return state.Time(rnd.Int64N(int64(spans[rnd.IntN(len(spans))]))) }
	for step := range 150 {
		if step == raiseAt {
			m.raiseTo(6)
		}
		for range rnd.IntN(6) {
			m.waiting = append(m.waiting, told{Key: fmt.Sprint("k", rnd.IntN(12)), N: 1, Deep: int64(span()),
				Do: []string{"", "wake", "wake", "wake", "brief", "latest", "call-and-fail", "drop", "drop-wake"}[rnd.IntN(9)]})
		}
		m.feed()
		m.now += span()
		s, op, g := state.Shard(rnd.IntN(shards)), rnd.IntN(10), rnd.IntN(2)
		switch from := m.serving(s); {
		case op < 2 && from >= 0:
			m.run(from, core.Item{Control: &core.Control{Kind: core.ControlMove, Shard: uint64(s), Group: uint64(1 - from)}})
			if mv, ok := m.cores[from].MoveOf(s); op == 0 && ok && mv.Phase == core.PhaseFrozen {
				m.now += span()
				m.run(from)
				m.run(from, core.Item{Control: &core.Control{Kind: core.ControlThaw, Shard: uint64(s), Move: mv.Move}})
			}
		case op == 2:
			m.pump()
			m.now -= 2 * state.Minute
			for g := range m.cores {
				m.run(g, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(m.now)}})
			}
		case op == 3:
			out := m.apply(g, core.Item{Control: &core.Control{Kind: "x"}}, core.Item{Ack: &core.Ack{Shard: uint64(shards + g), Through: 1 << 40}})
			m.run(g, core.Item{Control: &core.Control{Kind: core.ControlSkip, Index: out.Halt.Index, Message: out.Halt.Message}})
		case op == 4:
			m.pump()
		default:
			for g, c := range m.cores {
				m.run(g)
				m.carry(g, c)
				m.acknowledge(g, c)
				for _, mv := range c.Moves() {
					m.advance(g, c, mv)
				}
			}
		}
		if restart && step%2 == 0 {
			for g := range m.cores {
				m.reopen(g)
			}
		}
	}
	m.pump()
	m.now += 5 * state.Hour
	m.pump()
	m.inspect()
	for k := range 12 {
		key := fmt.Sprint("k", k)
		seen = append(seen, fmt.Sprint(m.total(key), m.emitted[key]))
	}
	if !restart {
		seen = append(seen, m.tally.observed...)
	}
	for _, s := range m.stores {
		s.Digests(func(_ uint64, l []state.ShardDigest) { digests += fmt.Sprint(l) })
	}
	return seen, digests
}

// Blocks change nothing that can be seen, and a restart changes no row, also across the raise.
func TestRandomHistories(t *testing.T) {
	const never = -1
	for seed := range uint64(10) {
		want, _ := runRandomHistory(t, seed, 5, never, false)
		if got, _ := runRandomHistory(t, seed, 6, never, false); !slices.Equal(got, want) {
			t.Errorf("seed %d at level 6 = %.2000q; want as at level 5 %.2000q", seed, got, want)
		}
		for _, raiseAt := range []int{0, 70} {
			_, steady := runRandomHistory(t, seed, 5, raiseAt, false)
			if _, restarted := runRandomHistory(t, seed, 5, raiseAt, true); restarted != steady {
				t.Errorf("seed %d, raised at step %d: restarts change the digests", seed, raiseAt)
			}
		}
	}
}

// A block that is stored again at another level has the same bytes on a replica that has read it from disk.
func TestBlockIsStoredAgainAfterRestart(t *testing.T) {
	flushPart := func(restart bool) []state.ShardDigest {
		r := newRig(t, 1)
		r.raiseTo(6)
		var events []told
		for i := range 100 {
			events = append(events, told{Key: fmt.Sprint("k", i), Do: "latest"})
		}
		if r.tell(events...); restart {
			r.restart()
		}
		r.cores[0].Apply(r.index[0]+1, &core.Entry{Level: 5, Time: r.now + state.Second})
		return r.listDigests()
	}
	if !slices.Equal(flushPart(false), flushPart(true)) {
		t.Error("digests differ after a restart")
	}
}

// In a recovered cluster a shard may leave without having been frozen. Its new owner speaks for it.
func TestLostShardPublishesNothing(t *testing.T) {
	r := newRig(t, 2)
	r.raiseTo(6)
	g, key := r.home(), ""
	for i := 0; key == "" || r.groupOf(key) != g; i++ {
		key = fmt.Sprint("k", i)
	}
	r.tell(told{Key: key, Do: "latest"})
	lane := core.Lane{Incarnation: 1, From: uint64(shards + 1 - g), To: uint64(shards + g), First: 1}
	lane.First = r.apply(g, core.Item{Lane: &lane}).LaneAcks[0].Through + 1
	lane.Messages = []core.Message{{Kind: core.KindPlaced, Port: uint64(state.ShardOf(key, shards)), Depth: uint64(1 - g), Time: 1}}
	if out := r.apply(g, core.Item{Lane: &lane}); len(out.Records) > 0 || r.cores[g].ServesShard(state.ShardOf(key, shards)) {
		t.Errorf("%d records after the shard has left; want none", len(out.Records))
	}
}
