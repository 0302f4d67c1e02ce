package group

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/core"
)

// Archiver is whoever copies a replica's log to an archive. Its methods must not wait for the archive.
type Archiver interface {
	// KeepFrom returns the first index that must stay in the log, which is at least 1.
	KeepFrom() uint64
	// NoteApplied is called for each entry, under the apply mutex.
	NoteApplied(entry *core.Entry, out *core.Output)
	// UploadSoon says that something waits for KeepFrom to rise.
	UploadSoon()
}

// spool lets an [Archiver] read the committed log, and deletes what was kept only for it. It has no
// files of its own: an entry waits for the archive where Raft wrote it.
type spool struct {
	cfg       *Config
	failure   *failure
	storage   *storage
	consensus *consensus

	holdsUpSweep atomic.Bool
}

// maxArchiveWait is how long a sweep leaves an erased person's entries in the log for an archive that is behind.
const maxArchiveWait = 30 * time.Minute

// ErrCompacted means that an entry is no longer in this replica's log.
var ErrCompacted = errors.New("entry was removed by log compaction")

// CommittedBounds returns the indexes that [spool.ReadCommitted] can read. There are none if last is below first.
func (s *spool) CommittedBounds() (first, last uint64, err error) {
	// While a snapshot is installed, the applied index leaps over entries that may never have been committed.
	last = min(s.consensus.AppliedIndex(), s.consensus.CommitIndex())
	first, err = s.storage.log.FirstIndex()
	if first == 0 {
		first = max(last, s.storage.snapshotIndex()) + 1
	}
	return first, last, err
}

// AwaitCommitted waits until [spool.CommittedBounds] covers the entries that are committed now. The bounds can lag
// behind a response, because an entry's response is sent before the entry counts as applied.
func (s *spool) AwaitCommitted(ctx context.Context) error {
	// Raft's no-op entries are never applied.
	index := min(s.consensus.CommitIndex(), s.storage.logStore.lastEffective.Load())
	return s.consensus.applied.waitFor(ctx, index)
}

// ReadCommitted returns an encoded [core.Entry], or nil for an entry of Raft's own.
func (s *spool) ReadCommitted(index uint64) ([]byte, error) {
	var l raft.Log
	err := s.storage.log.GetLog(index, &l)
	switch {
	case errors.Is(err, raft.ErrLogNotFound):
		return nil, fmt.Errorf("entry %d: %w", index, ErrCompacted)
	case err != nil:
		return nil, fmt.Errorf("read entry %d: %w", index, err)
	case l.Type != raft.LogCommand:
		return nil, nil
	}
	return l.Data, nil
}

// MeasureLog returns the log's last index, and the size of all records that it has held since it was opened.
func (s *spool) MeasureLog() (last uint64, bytes int64) {
	return s.storage.logStore.last.Load(), s.storage.log.TotalBytes()
}

// trimLog finishes a compaction that has spared entries for the archive. Raft would do so only at its next snapshot.
func (s *spool) trimLog() error {
	if s.cfg.Archiver == nil {
		return nil
	}
	before := s.storage.logStore.neededFrom.Load()
	if keep := s.cfg.Archiver.KeepFrom(); keep < before {
		// Each deletion holds up appends for a sync, so it must be worth a file.
		bases, err := s.storage.log.SegmentBases()
		if err != nil || len(bases) < 2 || keep < bases[1] {
			return err
		}
		before = keep
	}
	return s.storage.logStore.purgeBefore(before)
}

// DropSpool deletes the entries that are kept only for the archive, whether they are archived or not.
func (s *spool) DropSpool() error {
	if s.cfg.Archiver == nil {
		return nil
	}
	return s.storage.logStore.purgeBefore(s.storage.logStore.neededFrom.Load())
}

// awaitArchived waits until the archive needs no entry before an index, or for maxArchiveWait.
func (s *spool) awaitArchived(ctx context.Context, index uint64) error {
	if s.cfg.Archiver == nil {
		return nil
	}
	s.holdsUpSweep.Store(true)
	defer s.holdsUpSweep.Store(false)
	deadline := time.Now().Add(s.cfg.maxArchiveWait)
	return s.failure.pollUntil(ctx, sweepPoll, func() (bool, error) {
		s.cfg.Archiver.UploadSoon()
		return s.cfg.Archiver.KeepFrom() >= index || time.Now().After(deadline), nil
	})
}
