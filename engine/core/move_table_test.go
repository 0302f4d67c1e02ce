package core_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// shardState is what a group has of a shard; back is the move that brings it in again.
type shardState struct {
	*mover
	shard       state.Shard
	group       int
	away, back  core.Move
	first, last *core.Import
}

// shardStates are all that a group can have of a shard, each made of the one before.
var shardStates = []string{"owned", "frozen", "leaving", "gone", "coming"}

func newShardState(t *testing.T, name string) *shardState {
	t.Helper()
	h := &shardState{mover: newMover(t, 2, 1)}
	h.tellAll(50, 0)
	h.shard = state.ShardOf("k1", shards)
	h.group = h.serving(h.shard)
	h.back = core.Move{Shard: h.shard, From: 1 - h.group, To: h.group, Move: 1000, Version: 2}
	d := core.Departure{End: core.ImportEnd{LogTime: h.now}}
	pieces := leader.SplitImports(h.back, d, nil)
	h.first, h.last = pieces[0], pieces[1]
	for _, step := range shardStates {
		switch step {
		case "frozen":
			h.control(core.ControlMove)
			h.away = h.cores[h.group].Moves()[0]
		case "leaving":
			h.control(core.ControlPlaced)
		case "gone":
			for _, w := range leader.SplitSweeps(h.away, h.stored(h.group, h.shard)) {
				h.run(h.group, core.Item{Sweep: w})
			}
		case "coming":
			if code := h.take(h.back, h.first); code != "" {
				t.Fatalf("first piece: %s", code)
			}
		}
		if step == name {
			return h
		}
	}
	t.Fatalf("no such thing: %s", name)
	return nil
}

func (h *shardState) control(kind string) string {
	h.t.Helper()
	k := &core.Control{ID: "t", Kind: kind, Shard: uint64(h.shard), Group: uint64(1 - h.group), Move: h.away.Move}
	return h.run(h.group, core.Item{Control: k}).Replies[0].Code
}

// announceOwner has the other group report that it owns the shard.
func (h *shardState) announceOwner(version uint64) {
	h.t.Helper()
	l := &core.Lane{Incarnation: 1, From: uint64(core.GroupShard(shards, 1-h.group)), To: uint64(core.GroupShard(shards, h.group)), First: 1}
	l.First += h.run(h.group, core.Item{Lane: l}).LaneAcks[0].Through // the lane has had so many
	l.Messages = []core.Message{{Kind: core.KindPlaced, Port: uint64(h.shard), Depth: uint64(1 - h.group), Time: state.Time(version)}}
	h.run(h.group, core.Item{Lane: l})
}

// String is what the group has of the shard now.
func (h *shardState) String() string {
	c := h.cores[h.group]
	at := c.Placements()[h.shard]
	s := fmt.Sprintf("theirs version %d", at.Version)
	if at.Group == h.group {
		s = fmt.Sprintf("ours version %d", at.Version)
	}
	for _, mv := range c.Moves() {
		s += " " + mv.Phase
	}
	if c.ServesShard(h.shard) {
		s += " served"
	}
	return s
}

// TestMoveSteps tries every step of a move in every state of the shard, then cancels the
// move: no piece of it is accepted afterwards.
func TestMoveSteps(t *testing.T) {
	steps := map[string]func(h *shardState) string{
		"piece":  func(h *shardState) string { return h.take(h.back, h.first) },
		"end":    func(h *shardState) string { return h.take(h.back, h.last) },
		"cancel": func(h *shardState) string { return h.cancel() },
		"thaw":   func(h *shardState) string { return h.control(core.ControlThaw) },
		"let go": func(h *shardState) string { return h.control(core.ControlPlaced) },
		"placed": func(h *shardState) string { h.announceOwner(3); return "" },
	}
	const (
		owned   = "ours version 0 served"
		frozen  = "ours version 0 frozen"
		leaving = "theirs version 1 leaving"
		gone    = "theirs version 1"
		coming  = "theirs version 1 coming"
		left    = "theirs version 3 leaving"
	)
	for _, c := range []struct{ has, step, code, then string }{
		{"owned", "piece", core.CodeNotYet, owned},
		{"owned", "end", core.CodeNotYet, owned},
		{"owned", "cancel", "", owned},
		{"owned", "thaw", "move_unknown", owned},
		{"owned", "let go", "move_unknown", owned},
		{"owned", "placed", "", left},

		{"frozen", "piece", core.CodeNotYet, frozen},
		{"frozen", "end", core.CodeNotYet, frozen},
		{"frozen", "cancel", "", frozen},
		{"frozen", "thaw", "", owned},
		{"frozen", "let go", "", leaving},
		{"frozen", "placed", "", left},

		{"leaving", "piece", core.CodeNotYet, leaving},
		{"leaving", "end", core.CodeNotYet, leaving},
		{"leaving", "cancel", "", leaving},
		{"leaving", "thaw", "move_unknown", leaving},
		{"leaving", "let go", "move_unknown", leaving},
		{"leaving", "placed", "", left},

		{"gone", "piece", "", coming},
		{"gone", "end", core.CodeImportNumber, gone},
		{"gone", "cancel", "", gone},
		{"gone", "thaw", "move_unknown", gone},
		{"gone", "let go", "move_unknown", gone},
		{"gone", "placed", "", "theirs version 3"},

		{"coming", "piece", core.CodeImportNumber, coming},
		{"coming", "end", "", "ours version 2 served"},
		{"coming", "cancel", "", leaving},
		{"coming", "thaw", "move_unknown", coming},
		{"coming", "let go", "move_unknown", coming},
		{"coming", "placed", "", left},
	} {
		t.Run(c.has+", "+c.step, func(t *testing.T) {
			h := newShardState(t, c.has)
			if code := steps[c.step](h); code != c.code || h.String() != c.then {
				t.Errorf("answers %q, then %s; want %q, %s", code, h, c.code, c.then)
			}
			if c.then[:4] == "ours" && c.has == "coming" || c.step == "placed" {
				if code := h.cancel(); code != core.CodeImportOver {
					t.Errorf("cancel of a move that is over = %q; want %s", code, core.CodeImportOver)
				}
				return
			}
			h.cancel()
			h.reopen(h.group)
			for h.sweep() {
			}
			for _, im := range []*core.Import{h.first, h.last} {
				if code := h.take(h.back, im); code != core.CodeImportBarred {
					t.Errorf("piece %d of a move that was called off = %q; want %s", im.Number, code, core.CodeImportBarred)
				}
			}
		})
	}
}

func (h *shardState) cancel() string {
	h.t.Helper()
	return h.take(h.back, &core.Import{Shard: uint64(h.shard), From: uint64(h.back.From), Move: h.back.Move, Version: h.back.Version, Cancel: true})
}

// sweep brings the group as far as it gets without the other.
func (h *shardState) sweep() bool {
	h.t.Helper()
	for _, mv := range h.cores[h.group].Moves() {
		switch mv.Phase {
		case core.PhaseFrozen:
			h.control(core.ControlPlaced)
			return true
		case core.PhaseSweeping:
			for _, w := range leader.SplitSweeps(mv, h.stored(h.group, h.shard)) {
				h.run(h.group, core.Item{Sweep: w})
			}
			return true
		}
	}
	return false
}

// TestFrozenShardsAreBounded freezes all shards of a group: those above the bound
// are refused until others have arrived, and then are not.
func TestFrozenShardsAreBounded(t *testing.T) {
	m := newMover(t, 2, 1)
	m.tellAll(50, 0)
	freeze := func(s state.Shard) string {
		out := m.run(0, core.Item{Control: &core.Control{ID: "t", Kind: core.ControlMove, Shard: uint64(s), Group: 1}})
		return out.Replies[len(out.Replies)-1].Code
	}
	// Half of the shards are the first group's: one more comes to it.
	m.run(1, core.Item{Control: &core.Control{Kind: core.ControlMove, Shard: 1, Group: 0}})
	m.pump()
	if m.serving(1) != 0 {
		t.Fatal("shard 1 has not come to group 0")
	}
	var own []state.Shard
	for s := range state.Shard(shards) {
		if m.serving(s) == 0 {
			own = append(own, s)
		}
	}
	if len(own) != core.MaxFrozen+1 {
		t.Fatalf("group 0 has %d shards; want one more than may be frozen", len(own))
	}
	for i, s := range own {
		want := ""
		if i == core.MaxFrozen {
			want = core.CodeMovesFull
		}
		if code := freeze(s); code != want {
			t.Errorf("freeze shard %d, number %d: %q; want %q", s, i+1, code, want)
		}
	}
	last := own[core.MaxFrozen]
	m.reopen(0)
	if code := freeze(last); code != core.CodeMovesFull {
		t.Errorf("after a restart: %q; want %s", code, core.CodeMovesFull)
	}
	m.pump()
	if code := freeze(last); code != "" {
		t.Errorf("after the others have arrived: %q; want it frozen", code)
	}
	m.pump()
	if mv, ok := m.cores[0].MoveOf(last); ok || m.serving(last) != 1 {
		t.Errorf("the last shard is at %d, move %+v; want it at 1", m.serving(last), mv)
	}
	m.inspect()
}

// A frozen shard's counts match its lanes, also after a restart.
func TestFrozenShardCounts(t *testing.T) {
	m := newMover(t, 2, 1)
	m.tellAll(50, 0)
	p := state.ShardOf(part.String(), shards)
	from := m.serving(p)
	var key string
	for _, k := range []string{"k0", "k1", "k2", "k3", "k4", "k5", "k6", "k7"} {
		if m.serving(state.ShardOf(k, shards)) != from {
			key = k
		}
	}
	m.run(from, core.Item{Range: m.rangeOf(told{Key: key, N: 1}, told{Key: key, N: 2})})
	m.run(from, core.Item{Control: &core.Control{Kind: core.ControlMove, Shard: uint64(p), Group: uint64(1 - from)}})
	for range 2 {
		mv, ok := m.cores[from].MoveOf(p)
		if !ok || mv.Messages != 2 || mv.Drained {
			t.Errorf("move = %+v; want two messages that wait", mv)
		}
		m.reopen(from)
	}
	m.pump()
	if at := m.serving(p); at != 1-from {
		t.Errorf("shard %d is at %d; want it moved", p, at)
	}
}
