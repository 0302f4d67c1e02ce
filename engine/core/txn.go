package core

import (
	"slices"

	"anabranch.dev/engine/core/internal/work"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// txn is the working state of the entry being applied or, between entries, of the last one.
// Every part embeds it. It refers to no part and writes no row.
type txn struct {
	cfg        Config
	store      state.Store
	codec      state.Codec // cfg.Codec, for this goroutine
	stages     map[state.StageID]*topology.Stage
	groupShard state.Shard
	foundedAt  uint64 // the row of tabFounded, or 0

	index            uint64
	level            uint8 // feature level that the entry writes in
	inBlocks         bool  // the group has had an entry at feature.Blocks; see block.go
	staggersExpiries bool  // see [keymeta.Meta.IsStaggered]
	repeatsErasures  bool  // see [Core.RepeatErasures]
	logTime          state.Time
	present, reached state.Time // see [Entry]; 0 between entries
	out              *Output
	groupCell        state.Cell // not valid between entries
	epoch            uint64     // changes before and after each entry; cell handles last one epoch

	messageCount uint64              // begun in this entry
	meter        *work.Meter         // the work of its messages
	callCount    int                 // operator calls caused by the current message
	skips        map[uint64][]uint64 // messages to skip, by entry index

	dropScratches func() // empties the memory that stages reuse; nil until the parts are loaded
}

func newTxn(cfg Config, store state.Store) *txn {
	t := &txn{cfg: cfg, store: store, codec: cfg.Codec, groupShard: GroupShard(cfg.Shards, cfg.Group),
		stages: map[state.StageID]*topology.Stage{}, skips: map[uint64][]uint64{}, meter: work.NewMeter()}
	if shared, ok := cfg.Codec.(interface{ Unshared() state.Codec }); ok {
		t.codec = shared.Unshared()
	}
	for _, s := range cfg.Plan.Stages {
		t.stages[s.ID] = s
	}
	t.beginEntry(0)
	return t
}

func (t *txn) beginEntry(index uint64) {
	t.index, t.messageCount = index, 0
	t.meter.BeginEntry()
	t.epoch++
	t.groupCell = t.openGroupCell()
}

func (t *txn) endEntry() { t.epoch, t.present, t.reached = t.epoch+1, 0, 0 }

// Present and Backlog are what [operators.Present] and [operators.Backlog] ask for.
func (t *txn) Present() state.Time { return max(t.logTime, t.present) }
func (t *txn) Backlog() state.Time { return t.present - t.reached }

// IsReplay is what [operators.IsReplay] asks for.
func (t *txn) IsReplay() bool { return t.cfg.Clock == ClockReplay }

// nextStep is [operators.NextStep] for the core's own long work.
func (t *txn) nextStep() state.Time {
	if t.IsReplay() || t.Backlog() != 0 {
		return max(t.logTime, 1)
	}
	return t.logTime + state.Millisecond
}

// beginMessage starts a message, the unit that can halt the group and be skipped.
func (t *txn) beginMessage() (skip bool) {
	t.messageCount++
	t.callCount = 0
	t.meter.EndMessage()
	return len(t.skips) > 0 && slices.Contains(t.skips[t.index], t.messageCount-1)
}

// haltSignal is the panic that carries a broken invariant to [Core.applyEntry].
type haltSignal struct{ code string }

// haltGroup stops the group at the current message. It does not return.
func haltGroup(code string) { panic(&haltSignal{code: code}) }

// haltUnlessSkipped halts the group outside a message. The fault is numbered as a message
// so that it can be skipped.
func (t *txn) haltUnlessSkipped(code string) {
	if skip := t.beginMessage(); !skip {
		haltGroup(code)
	}
}

// advanceLogTime never moves back; only [Core.rewindLogTime] does.
func (t *txn) advanceLogTime(to state.Time) {
	if to > t.logTime || planted.Is("log time goes back") && to != 0 {
		t.logTime = to
	}
}

func (t *txn) setWriteLevel(level uint64) {
	if t.dropScratches != nil && (level < feature.ZoneRules) != (t.level < feature.ZoneRules) {
		t.dropScratches() // stages cache local times
	}
	t.level = uint8(level)
	// Nobody waits for a pass of a replay, and several groups would have to meet at every time of expiry.
	t.staggersExpiries = level >= feature.SteppedScans && !t.IsReplay()
	if planted.Is("core: row format changed before its level is in force") {
		level = t.cfg.Knows
	}
	t.store.SetLevel(uint8(level))
}

func (t *txn) addReply(r Reply) { t.out.Replies = append(t.out.Replies, r) }

// addForgotten adds to what a bound has dropped in this entry; see [operators.CountForgotten].
func (t *txn) addForgotten(limit string, n int) {
	i := slices.IndexFunc(t.out.Forgotten, func(f Forgotten) bool { return f.Limit == limit })
	if i < 0 {
		t.out.Forgotten = append(t.out.Forgotten, Forgotten{limit, n})
		return
	}
	t.out.Forgotten[i].Count += n
}

func (t *txn) addShardChange(c ShardChange) { t.out.Moved = append(t.out.Moved, c) }

// otherGroups yields all groups but this one, in order.
func (t *txn) otherGroups(yield func(group int) bool) {
	for g := range t.cfg.Groups {
		if g != t.cfg.Group && !yield(g) {
			return
		}
	}
}

// decodePayload returns a payload's value, or nil if its bytes are not of the given type.
//
// A payload is a value on the replica that proposed it, and bytes on the others and after a
// restart. State must not depend on which, so never test Value: call decodePayload with the
// type from the plan, or pass the payload on untouched.
func (t *txn) decodePayload(n *state.Nested, newValue func() state.Visitable) state.Visitable {
	if n.Value == nil {
		v := newValue()
		if v == nil || t.codec.Decode(n.Raw, v) != nil {
			return nil
		}
		n.Value = v
	}
	return n.Value
}

func (t *txn) openCell(shard state.Shard, stage state.StageID, key string) state.Cell {
	return t.store.Cell(state.CellID{Shard: shard, Stage: stage, Key: key})
}

func (t *txn) openGroupCell() state.Cell { return t.openCell(t.groupShard, stageGroup, "") }
