package core

import "anabranch.dev/state"

// mover is the part that gives a shard up to another group. Each step of a move is an entry:
//
//  1. The old group freezes the shard. Once its outbox and lanes are acknowledged, its rows
//     no longer change.
//  2. The new group's [importer] stores the rows piece by piece. With the last piece it owns
//     the shard, in the next version, and tells all groups.
//  3. The old group sweeps its copy away, piece by piece.
//
// Invariants: the next step follows from the rows of [placement], so the driver may die at
// any point. At most one group serves a shard: the driver thaws it only after the new group
// has cancelled the move. Rows are deleted only in [PhaseSweeping].
type mover struct {
	*txn
	placement  *placement
	lanes      *lanes
	watermarks *watermarks
	erasures   *erasures
	caches     *shardCaches
	importer   *importer
}

// Phases of a move.
const (
	PhaseFrozen    = "frozen"  // old group: nothing is applied to the shard
	PhaseImporting = "coming"  // new group: its rows are being imported
	PhaseSweeping  = "leaving" // either group: rows of a shard that it does not own are to be swept
)

// MaxFrozen is how many shards of a group may be frozen at a time.
//
// Limit (queues): Concurrent shard moves out of one group.
// Beyond (refusal): A further move waits until another finishes, and fails if its request times out first.
const MaxFrozen = 8

// CodeMovesFull refuses a move beyond [MaxFrozen]. Retry when another has finished.
const CodeMovesFull = "moves_full"

// CodeErasureRunning refuses to move a shard while an erasure searches its dead letters. The shard would be frozen
// for nothing, because its new group would refuse it.
const CodeErasureRunning = "erasure_running"

// CodeShardReserved refuses to move a shard of the stages that decide together.
const CodeShardReserved = "shard_reserved"

// Move is the progress of a shard's move in this group.
type Move struct {
	Shard    state.Shard
	Phase    string
	From, To int
	Move     uint64 // index of the entry that froze the shard, in the old group's log
	Version  uint64 // the shard's version after the move
	Next     uint64 // importing: number of the next piece
	// Records and Messages count what is unacknowledged in a frozen shard's outbox and lanes.
	Records, Messages uint64
	// Drained is set when a frozen shard has neither, and no erasure is searching its dead letters. Its rows then no longer change.
	Drained bool
}

// Sweep deletes rows of a shard in [PhaseSweeping].
type Sweep struct {
	ID    string    `v:"id"` // for the reply
	Shard uint64    `v:"shard"`
	Move  uint64    `v:"move"`
	Rows  []RowName `v:"rows"`
	Last  bool      `v:"last"` // no rows remain
}

// RowName identifies a stored row within a shard.
type RowName struct {
	Stage uint64 `v:"stage"`
	Key   string `v:"key"`
	Table uint64 `v:"table"`
	Row   string `v:"row"`
}

func (v *mover) describeMove(s state.Shard) Move {
	m := v.placement.moves[s]
	mv := Move{Shard: s, Phase: m.Phase, From: int(m.From), To: int(m.To), Move: m.Move, Version: m.Version, Next: m.Next}
	if m.Phase == PhaseFrozen {
		mv.Records, mv.Messages = v.caches.outboxHead(s).countUnacked(), v.lanes.unackedFrom[s]
		mv.Drained = mv.Records+mv.Messages == 0 && !v.erasures.search.mayChangeShard(s)
	}
	return mv
}

// freezeShard begins a move.
func (v *mover) freezeShard(k *Control) (code string) {
	s := state.Shard(k.Shard)
	switch {
	case v.cfg.Clock == ClockReplay:
		return CodeClockReplay // the merge of the inputs needs every partition
	case k.Shard >= uint64(v.cfg.Shards):
		return "shard_unknown"
	case v.cfg.Sharding().IsReserved(s):
		return CodeShardReserved
	case !v.placement.ownsShard(s):
		return CodeOtherGroup
	case k.Group >= uint64(v.cfg.Groups) || int(k.Group) == v.cfg.Group:
		return "group_invalid"
	case v.placement.moves[s] != nil:
		return "move_running"
	case v.placement.countFrozen() >= MaxFrozen:
		return CodeMovesFull
	case v.erasures.search.mayChangeShard(s):
		return CodeErasureRunning
	}
	v.caches.prepareMove(s)
	v.placement.setMove(s, moveRow{Phase: PhaseFrozen, From: uint64(v.cfg.Group), To: k.Group, Move: v.index,
		Version: v.placement.versionOf(s) + 1})
	v.addShardChange(ShardChange{Shard: s, Change: ShardFrozen})
	return ""
}

// thawShard serves a shard again after its move was cancelled.
func (v *mover) thawShard(k *Control) (code string) {
	s := state.Shard(k.Shard)
	if m := v.placement.findMove(s, PhaseFrozen); m == nil || m.Move != k.Move {
		return "move_unknown"
	}
	v.placement.deleteMove(s)
	v.caches.resumeShard(s)
	v.addShardChange(ShardChange{Shard: s, Change: ShardThawed})
	return ""
}

// releaseShard trusts the driver that the new group owns a frozen shard. In a recovered
// cluster the new group's own message may be lost.
func (v *mover) releaseShard(k *Control) (code string) {
	s := state.Shard(k.Shard)
	m := v.placement.findMove(s, PhaseFrozen)
	if m == nil || m.Move != k.Move {
		return "move_unknown"
	}
	v.applyPlacement(s, m.To, m.Version)
	return ""
}

// applyPlacement records that another group owns a shard, and gives it up if it was here.
func (v *mover) applyPlacement(s state.Shard, group, version uint64) {
	if int(s) >= v.cfg.Shards || version <= v.placement.versionOf(s) {
		return
	}
	if m := v.placement.findMove(s, PhaseImporting); m != nil && m.Version <= version {
		v.importer.cancelImport(s, m.moveID()) // it went elsewhere in an earlier incarnation
	}
	wasOwned := v.placement.ownsShard(s)
	v.lanes.unloadShard(s)
	v.placement.setOwner(s, group, version)
	v.watermarks.recountUnacked()
	if !wasOwned {
		return
	}
	v.watermarks.releaseShard(s)
	v.caches.unloadShard(s)
	leaving := moveRow{Phase: PhaseSweeping, From: uint64(v.cfg.Group), To: group, Version: version}
	if m := v.placement.moves[s]; m != nil {
		leaving.Move = m.Move
	}
	v.placement.setMove(s, leaving)
	v.addShardChange(ShardChange{Shard: s, Change: ShardLeft})
}

func (v *mover) applySweep(w *Sweep) (code string) {
	s := state.Shard(w.Shard)
	if m := v.placement.findMove(s, PhaseSweeping); m == nil || m.Move != w.Move {
		return "move_unknown"
	}
	for _, r := range w.Rows {
		v.store.Remove(state.CellID{Shard: s, Stage: state.StageID(r.Stage), Key: r.Key}, state.TableID(r.Table), r.Row)
	}
	if w.Last {
		v.placement.deleteMove(s)
		v.caches.timers.agenda.ResumeParked(v.logTime) // to drop the shard's
	}
	return ""
}
