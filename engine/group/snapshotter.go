package group

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
)

// snapshotter decides when Raft takes a snapshot and how much log stays, and supplies the
// checkpoint. It takes none of a halted group or during replay.
type snapshotter struct {
	cfg       *Config
	failure   *failure
	storage   *storage
	replica   *replica
	consensus *consensus

	logBytes atomic.Int64 // of the entries since the last snapshot
	// turn has a token during TakeSnapshot. A second caller could otherwise read logBytes after a snapshot has reset
	// it, and so keep both snapshots from compacting the log.
	turn chan struct{}
}

// trailingFactor times Config.SnapshotBytes is the most log that stays after a snapshot.
const trailingFactor = 2

// countTrailing returns how many entries stay after a snapshot, if so many entries have so many bytes.
func countTrailing(cfg *Config, entries uint64, bytes int64) uint64 {
	entryBytes := max(1, uint64(max(0, bytes))/entries)
	return min(cfg.TrailingEntries, max(1, trailingFactor*uint64(cfg.SnapshotBytes)/entryBytes))
}

func (s *snapshotter) countLogBytes(n int) { s.logBytes.Add(int64(n)) }
func (s *snapshotter) resetLogBytes()      { s.logBytes.Store(0) }

func (s *snapshotter) isDue(lastSnapshot uint64) bool {
	applied := s.replica.applied.Load()
	if s.replica.Halted() || applied < s.replica.openedAt.Load() {
		return false
	}
	return s.logBytes.Load() >= s.cfg.SnapshotBytes || applied >= lastSnapshot+s.cfg.SnapshotEntries
}

// TakeSnapshot takes a snapshot now and compacts the log.
func (s *snapshotter) TakeSnapshot() error {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	r := s.consensus.raft
	// The apply goroutine begins the snapshot. It must not wait for a batch first, even of entries that are on their way.
	s.replica.applied.requestIndex(r.LastIndex() + maxUnapplied)
	if newest, applied := s.storage.snapshotIndex(), s.replica.applied.Load(); applied > newest {
		o := r.ReloadableConfig()
		o.TrailingLogs = countTrailing(s.cfg, applied-newest, s.logBytes.Load())
		if err := r.ReloadConfig(o); err != nil {
			return err
		}
	}
	if err := r.Snapshot().Error(); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return err
	}
	return nil
}

// replaceSnapshot takes another snapshot. A leader first adds an entry, to give it a new index.
func (s *snapshotter) replaceSnapshot(ctx context.Context) error {
	if s.consensus.isLeader() {
		if err := s.consensus.awaitBarrier(ctx); err != nil {
			return err
		}
	}
	return s.TakeSnapshot()
}

// beginSnapshot runs on the apply goroutine, and only fixes the checkpoint's index.
func (s *snapshotter) beginSnapshot() (raft.FSMSnapshot, error) {
	if err := s.failure.Err(); err != nil {
		return nil, err
	}
	dir := s.storage.pathOf(checkpointDir)
	if err := faultdisk.RemoveAll(dir); err != nil {
		return nil, err
	}
	c, err := s.replica.beginCheckpoint(dir)
	if err != nil {
		return nil, err
	}
	covered := s.logBytes.Load()
	return &pendingSnapshot{checkpoint: c, dir: dir, log: s.cfg.Log, onPersist: func() { s.logBytes.Add(-covered) }}, nil
}

// pendingSnapshot is a checkpoint on its way to the snapshot store.
type pendingSnapshot struct {
	checkpoint
	dir       string
	log       *slog.Logger
	onPersist func()
	awaited   bool
}

// Persist implements raft.FSMSnapshot. Raft closes the sink, or cancels it after an error.
func (p *pendingSnapshot) Persist(sink raft.SnapshotSink) error {
	p.awaited = true
	if err := p.awaitFiles(); err != nil {
		return err
	}
	k, ok := sink.(*raftlog.Sink)
	if !ok {
		return fmt.Errorf("snapshot sink is a %T", sink)
	}
	if err := faultdisk.Rename(p.dir, k.Dir()); err != nil {
		return err
	}
	p.onPersist()
	return nil
}

// Release implements raft.FSMSnapshot.
func (p *pendingSnapshot) Release() {
	if !p.awaited { // Raft skipped Persist, but the store is still writing
		if err := p.awaitFiles(); err != nil {
			p.log.Warn("an unused checkpoint failed", "err", err)
		}
	}
	// What is left after an error is deleted before the next checkpoint.
	faultdisk.RemoveAll(p.dir)
}
