package group

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/raftlog"
)

// logStore adapts [raftlog.Log] to Raft, as its log store and stable store.
//
// Raft panics when it can't read a committed record or save its term. logStore reports the
// fault and ends Raft's main goroutine instead, so that this replica stops in order and
// the other groups of the process go on.
type logStore struct {
	*logCache
	log      *raftlog.Log
	fail     func(part string, err error)
	shutdown func() raft.Future // ends Raft; set before running is
	running  atomic.Bool        // Raft's goroutines are running
	keepFrom func() uint64      // first index that compaction must keep, 0 for none

	snapshotIndex func() uint64 // of the newest snapshot; set before Raft starts

	archiver   Archiver      // nil without an archive; set before Raft starts
	neededFrom atomic.Uint64 // entries before it are kept only for the archiver

	beforeWrite, afterWrite func(logs []*raft.Log) // set before Raft starts; a write that fails has no afterWrite

	last, lastEffective atomic.Uint64 // index of the last entry; of the last that reaches the FSM
	lastAtOpen          uint64
}

var (
	_ raft.LogStore          = (*logStore)(nil)
	_ raft.MonotonicLogStore = (*logStore)(nil)
	_ raft.StableStore       = (*logStore)(nil)
)

func newLogStore(log *raftlog.Log, fail func(part string, err error), keepFrom func() uint64) (*logStore, error) {
	last, err := log.LastIndex()
	if err != nil {
		return nil, err
	}
	s := &logStore{logCache: &logCache{LogStore: log}, log: log, fail: fail, keepFrom: keepFrom, lastAtOpen: last}
	s.last.Store(last)
	return s, s.findLastEffective()
}

func (s *logStore) findLastEffective() error {
	first, last, err := s.log.Bounds()
	if err != nil {
		return err
	}
	for ; last >= first && last > 0; last-- {
		var l raft.Log
		if err := s.log.GetLog(last, &l); err != nil {
			return err
		}
		if hasEffect(&l) {
			break
		}
	}
	s.lastEffective.Store(last)
	return nil
}

// hasEffect reports whether Raft hands an entry to the FSM.
func hasEffect(l *raft.Log) bool { return l.Type == raft.LogCommand || l.Type == raft.LogConfiguration }

// skipNoops advances an applied index over committed entries that never reach the FSM.
func (s *logStore) skipNoops(applied, commit uint64) uint64 {
	end := min(commit, s.last.Load())
	if applied < s.lastEffective.Load() { // read after last, which is written after it
		return applied
	}
	return max(applied, end)
}

// GetLog implements raft.LogStore.
func (s *logStore) GetLog(index uint64, l *raft.Log) error {
	err := s.logCache.GetLog(index, l)
	switch {
	case err == nil:
		return nil
	case !errors.Is(err, raft.ErrLogNotFound):
		return s.reportFault(fmt.Errorf("log: read record %d: %w", index, err))
	case s.wasDroppedForSnapshot(index):
		*l = raft.Log{Index: index, Type: raft.LogNoop} // no leader has term 0, so Raft replaces the entry
		return nil
	}
	return err
}

// wasDroppedForSnapshot reports whether an entry came after a snapshot that has replaced the whole log. Only a
// former leader's uncommitted entries do. Raft still counts them, and would refuse their replacements for as
// long as it can't read them.
func (s *logStore) wasDroppedForSnapshot(index uint64) bool {
	return s.log.FirstKept() == 0 && index <= s.last.Load() && index > s.snapshotIndex()
}

// reportFault stops the replica, and ends the calling goroutine if Raft would panic on the
// error. In that case Raft is shut down first: it may still call itself the leader, and
// would never answer a request again.
func (s *logStore) reportFault(err error) error {
	if !s.running.Load() {
		return err
	}
	fatal := wouldPanic()
	if fatal {
		s.shutdown()
	}
	s.fail("log", err)
	if fatal {
		runtime.Goexit()
	}
	return err
}

// wouldPanic reports whether one of the callers is a function of Raft's that panics on an
// error.
func wouldPanic() bool {
	pcs := make([]uintptr, 32)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	for {
		f, more := frames.Next()
		if strings.HasSuffix(f.Function, "raft.(*Raft).processLogs") || strings.HasSuffix(f.Function, "raft.(*Raft).setCurrentTerm") {
			return true
		}
		if !more {
			return false
		}
	}
}

// IsMonotonic implements raft.MonotonicLogStore.
func (s *logStore) IsMonotonic() bool { return s.log.IsMonotonic() }

// StoreLog implements raft.LogStore.
func (s *logStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// errCoveredBySnapshot refuses a delayed request that was trimmed before a snapshot replaced the log.
// Its entries would leave a gap before the next ones.
var errCoveredBySnapshot = errors.New("a snapshot has replaced these entries")

// StoreLogs implements raft.LogStore.
func (s *logStore) StoreLogs(logs []*raft.Log) error {
	if s.log.FirstKept() == 0 && logs[0].Index <= s.snapshotIndex() {
		return errCoveredBySnapshot
	}
	s.beforeWrite(logs)
	if err := s.logCache.StoreLogs(logs); err != nil {
		return err // reported by the log
	}
	for _, l := range logs {
		if hasEffect(l) {
			s.lastEffective.Store(l.Index)
		}
	}
	s.last.Store(logs[len(logs)-1].Index)
	s.afterWrite(logs)
	return nil
}

// DeleteRange implements raft.LogStore. Compaction spares the entries that the receiver of
// an older snapshot needs, and those that wait for the archive.
func (s *logStore) DeleteRange(low, high uint64) error {
	if high >= s.last.Load() {
		return s.deleteTail(low, high)
	}
	if from := s.keepFrom(); from > 0 && from <= high {
		high = from - 1
	}
	if s.archiver != nil {
		s.neededFrom.Store(high + 1)
		high = min(high, s.archiver.KeepFrom()-1)
	}
	if high < low {
		return nil
	}
	return s.logCache.DeleteRange(low, high)
}

// deleteTail deletes entries that a new leader replaces, possibly by some that never reach the FSM.
func (s *logStore) deleteTail(low, high uint64) error {
	if err := s.logCache.DeleteRange(low, high); err != nil {
		return err
	}
	return s.findLastEffective()
}

// purgeBefore deletes the log before an index, even if a follower then needs a snapshot.
func (s *logStore) purgeBefore(index uint64) error {
	first, err := s.log.FirstIndex()
	if err != nil || first == 0 || first >= index {
		return err
	}
	if err := s.logCache.DeleteRange(first, index-1); err != nil {
		return fmt.Errorf("delete log before %d: %w", index, err)
	}
	return nil
}

// Set implements raft.StableStore.
func (s *logStore) Set(key, value []byte) error {
	if err := s.log.Set(key, value); err != nil {
		return s.reportFault(fmt.Errorf("log: %w", err))
	}
	return nil
}

// SetUint64 implements raft.StableStore.
func (s *logStore) SetUint64(key []byte, value uint64) error {
	if err := s.log.SetUint64(key, value); err != nil {
		return s.reportFault(fmt.Errorf("log: %w", err))
	}
	return nil
}

// Get implements raft.StableStore.
func (s *logStore) Get(key []byte) ([]byte, error) {
	b, err := s.log.Get(key)
	return b, s.reportCorruption(err)
}

// GetUint64 implements raft.StableStore.
func (s *logStore) GetUint64(key []byte) (uint64, error) {
	n, err := s.log.GetUint64(key)
	return n, s.reportCorruption(err)
}

// reportCorruption treats only corruption as a fault: Raft expects an error for a missing
// key.
func (s *logStore) reportCorruption(err error) error {
	if errors.Is(err, raftlog.ErrCorrupt) {
		return s.reportFault(fmt.Errorf("log: %w", err))
	}
	return err
}
