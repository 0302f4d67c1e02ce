package group

import (
	"fmt"
	"io"
	"runtime"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/operators"
)

// fsm is Raft's state machine. It hands committed entries and snapshots to the replica, and
// each entry's output to waiting callers, the leadership and the node. It has no state, runs
// on Raft's apply goroutine only, and applies nothing after a fault.
type fsm struct {
	cfg           *Config
	failure       *failure
	storage       *storage
	replica       *replica
	configuration *configuration
	batcher       *batcher
	lead          *leadLoop
	snapshotter   *snapshotter
	replies       *replies
}

var _ raft.BatchingFSM = (*fsm)(nil)

// Apply implements raft.FSM.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	f.batcher.awaitBatch(logs[0].Index)
	if isBacklog(logs) {
		// Go interrupts a busy goroutine every 10 ms and resumes it on any thread. The kernel then sees
		// several light threads, and may leave them all waiting on one processor while another is idle.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
	}
	for _, l := range logs {
		if f.failure.isStopped() {
			break
		}
		switch l.Type {
		case raft.LogCommand:
			f.applyCommand(l)
		case raft.LogConfiguration:
			f.applyConfiguration(l.Index, raft.DecodeConfiguration(l.Data))
		}
		f.replica.applied.advanceTo(l.Index)
	}
	return make([]any, len(logs))
}

// backlogBytes of entries take milliseconds to apply.
const backlogBytes = 8 << 10

func isBacklog(logs []*raft.Log) bool {
	size := 0
	for _, l := range logs {
		size += len(l.Data)
	}
	return size >= backlogBytes
}

func (f *fsm) applyConfiguration(index uint64, c raft.Configuration) {
	if f.configuration.setIfNewer(index, c) {
		f.cfg.Changed()
	}
}

func (f *fsm) applyCommand(l *raft.Log) {
	f.snapshotter.countLogBytes(len(l.Data))
	if l.Index <= f.replica.openedAt.Load() {
		return // the state is ahead of the log that is being replayed
	}
	own := f.lead.takeProposal(l.Extensions)
	entry, err := f.decodeEntry(l, own)
	if err != nil {
		f.failure.stopReplica("apply", fmt.Errorf("decode entry %d: %w", l.Index, err))
		return
	}
	committed := time.Now()
	f.replica.applyEntry(l.Index, entry, func(a leader.Applied) {
		applied := appliedEntry{Applied: a, entry: entry}
		if own != nil {
			applied.Own, applied.proposed = true, own.at
		}
		f.publishOutput(applied)
	})
	if own != nil { // only now, so that the decision does not wait for it
		f.cfg.Metrics.ObserveCommit(committed.Sub(own.at))
		f.cfg.Metrics.ObserveProposal(len(l.Data), countEvents(entry))
	}
}

// decodeEntry skips decoding for the leader's own proposal, unless that is written at an older
// feature level. Its bytes may then lack fields, and the leader must apply what followers do.
func (f *fsm) decodeEntry(l *raft.Log, own *proposal) (*core.Entry, error) {
	if own != nil && own.entry.Level == f.replica.knownLevel() {
		return own.entry, nil
	}
	entry := new(core.Entry)
	return entry, f.cfg.Core.Codec.Decode(l.Data, entry)
}

// publishOutput runs under the apply mutex, and must not block.
func (f *fsm) publishOutput(a appliedEntry) {
	out, entry := a.Output, a.entry
	if f.cfg.Archiver != nil {
		f.cfg.Archiver.NoteApplied(entry, out)
	}
	f.replies.publishOutput(out, entry)
	f.countRecords(out.Records)
	f.countLaneMessages(out.Lanes)
	for _, eventType := range out.Ignored {
		f.cfg.Metrics.CountIgnored(eventType)
	}
	for _, forgotten := range out.Forgotten {
		f.cfg.Metrics.CountForgotten(forgotten.Limit, forgotten.Count)
	}
	for _, ch := range out.Moved {
		if ch.Change == core.ShardLeft {
			f.replies.abandonShard(ch.Shard)
		}
	}
	f.replica.announceChanges(out)
	f.lead.postApplied(a)
}

func (f *fsm) countRecords(records []*operators.Record) {
	for _, r := range records {
		if d, ok := r.Payload.Value.(*operators.DeadLetter); ok {
			f.cfg.Metrics.CountDeadLetter(d.Code)
		}
		outcome := ""
		if e, ok := r.Payload.Value.(operators.Counted); ok {
			outcome = e.Outcome()
		}
		f.cfg.Metrics.CountRecord(r.Type, outcome)
	}
}

// countLaneMessages leaves out what the groups tell each other, such as watermarks and broadcast rows.
func (f *fsm) countLaneMessages(lanes []core.LaneOut) {
	for i := range lanes {
		if m := lanes[i].Message; m.Kind == core.KindEvent || m.Kind == core.KindPrimary {
			if in := f.cfg.Core.Plan.In(uint32(m.Port)); in != nil {
				f.cfg.Metrics.CountLaneMessage(in.Stage)
			}
		}
	}
}

// Snapshot implements raft.FSM.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) { return f.snapshotter.beginSnapshot() }

// Restore implements raft.FSM. It ignores the stream: the snapshot store already has the
// files, and they are linked from there.
func (f *fsm) Restore(r io.ReadCloser) error {
	index := f.storage.snapshotIndex()
	f.cfg.Log.Info("installing snapshot", "index", index)
	err := r.Close()
	if err == nil {
		err = f.replica.installSnapshot()
	}
	if err != nil { // the state is neither the old one nor a good new one
		f.failure.stopReplica("restore", fmt.Errorf("snapshot at %d: %w", index, err))
		return err
	}
	f.replica.applied.advanceTo(max(index, f.replica.openedAt.Load()))
	f.snapshotter.resetLogBytes()
	f.applyConfiguration(f.storage.snapshots.Configuration())
	return nil
}
