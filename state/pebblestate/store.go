// Package pebblestate keeps a group's state in three layers, each of which overrides
// the next:
//
//   - slots: decoded rows of open cells, only those that are read again and again;
//   - the row log: encoded rows, found by a hash index. Neither has pointers, so the
//     garbage collector's work does not grow with them;
//   - Pebble: all rows.
//
// An entry changes slots. Commit appends them to the log and updates the digests of
// the shards, but defers rows that are likely to change again soon. From time to time
// the writer takes a cut of both and writes the last state of each row, sorted, together
// with the applied index and the digests: a run. Large runs become finished tables that
// Pebble takes in as they are. What comes and goes between two runs is never written.
// Pebble has no log of its own, so after a crash it holds the state of some earlier
// index, exactly; the Raft log has the rest.
//
// Memory is bounded: the log loses its oldest records once they are written. Which keys
// were evicted is remembered, so that new ones are not looked for. A cell is loaded
// whole, except for large tables, whose rows are fetched one by one. Nothing of this can
// be seen from outside, except in time.
//
// It never returns a row that was not stored, and never goes on after a fault
// of the disk: row access raises [state.Fault], [Store.Failed] is closed, and
// nothing more is written. Files that are not what was written are found when the
// store is opened (MANIFEST, list and sizes of files), when they are read
// (checksums), or by [Store.Scrub]; the error wraps [state.ErrDamaged].
//
// The goroutine that applies entries owns everything but what is said to be
// safe for others; [Store.Run] is the writer. Start at [table.findSlot] and
// [Store.Commit]. The log is in rowlog.go and index.go, loading in load.go, eviction
// in evict.go, writing in queue.go, writer.go, sort.go and run.go, what guards the
// files in manifest.go, fence.go and scrub.go.
package pebblestate

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
)

// Store implements [state.Store].
type Store struct {
	o      Options
	tables map[state.TableID]*state.Table
	pebble *pebble.Options
	marks  *manifestMarks
	lock   *pebble.Lock
	db     *pebble.DB

	// Owned by the goroutine that applies entries.
	applied uint64
	level   uint8
	tick    uint64                      // number of the current entry, for marks on what it touched
	checked [checkedTables]*state.Table // found to be declared, by id
	kinds   map[uint64]*tableKind       // by stage and table
	cells   cellSet
	opened  []*cell // by the current entry
	journal []undo
	changed []*slot // written to in the current entry, even if that was undone
	scans   int     // under way: they count on what is in memory to stay
	counts  counters

	log         rowLog
	index       rowIndex
	directories map[uint64]address         // by stageKey: the last one, which links to those before
	found       atomic.Pointer[storedKeys] // what was in Pebble before; nil while not known
	evicted     uint64                     // every evicted row had been written by this index
	disk        diskReader
	key         []byte // a buffer
	scratch     record // a buffer
	prefetched  uint64 // never read: keeps the compiler from dropping loads

	decoded              int64 // about what open cells and slots take
	deferredBytes        int64 // of that, the values of deferred changes
	drainCursor          int   // in queue.deferred
	probation, protected residentQueue
	clock                uint64 // counts uses of cells, one per cell and entry
	admitted             int    // to probation since the last eviction
	freeSlots            freeList[slot]
	freeTables           freeList[table]

	queue   *queue
	written atomic.Uint64
	durable atomic.Uint64
	swept   atomic.Pointer[state.Swept]
	writer  writer

	compress atomic.Bool // new tables, for there are so many
	running  atomic.Bool
	stopped  chan struct{} // closed when Run has returned
	shut     atomic.Bool   // closes the fence
	// abandoned: Pebble could not be opened, and goes on trying.
	abandoned atomic.Bool
	failOnce  sync.Once
	failed    chan struct{}
	failure   error // set before failed is closed

	scrubbing sync.Mutex // held while the disk is looked through

	mu     sync.Mutex // guards what follows
	views  map[*view]struct{}
	closed bool
}

const checkedTables = 1024

var _ state.Store = (*Store)(nil)

// undo is what a row was before it was written inside the current entry.
type undo struct {
	slot *slot
	version
}

func newStore(o Options) *Store {
	s := &Store{
		o: o, tables: make(map[state.TableID]*state.Table, len(o.Tables)), level: 1, tick: 1,
		kinds: make(map[uint64]*tableKind), directories: make(map[uint64]address), queue: newQueue(&o),
		stopped: make(chan struct{}), failed: make(chan struct{}), views: make(map[*view]struct{}),
	}
	for _, t := range o.Tables {
		s.tables[t.ID] = t
	}
	s.log = rowLog{start: maxSegmentBytes, segmentBytes: int(min(o.HotBytes/32, maxSegmentBytes)),
		wanted: make(chan struct{}, 1), prepared: make(chan segment)}
	s.index = newRowIndex(&s.log, &o)
	s.disk.s, s.writer.s = s, s
	return s
}

// SetLevel says in which feature level's format rows are written from the
// current entry on. It is 1 at first.
func (s *Store) SetLevel(level uint8) { s.level = level }

// Savepoint implements [state.Store].
func (s *Store) Savepoint() int { return len(s.journal) }

// Rollback implements [state.Store].
func (s *Store) Rollback(savepoint int) {
	for i := len(s.journal) - 1; i >= savepoint; i-- {
		u := s.journal[i]
		u.slot.setVersion(u.version)
		u.slot.writes--
	}
	clear(s.journal[savepoint:])
	s.journal = s.journal[:savepoint]
}

// Applied implements [state.Store].
func (s *Store) Applied() uint64 { return s.applied }

// Written is the index up to which rows have been handed to Pebble. It is safe
// for any goroutine, as is Durable.
func (s *Store) Written() uint64 { return s.written.Load() }

// Durable is the index up to which rows have been flushed: the state that a
// crash can't lose. The log may only be truncated behind it.
func (s *Store) Durable() uint64 { return s.durable.Load() }

// Failed is closed when the disk has failed: nothing more is written, and the
// replica must stop.
func (s *Store) Failed() <-chan struct{} { return s.failed }

// Err is why the store failed, nil while it has not.
func (s *Store) Err() error {
	select {
	case <-s.failed:
		return s.failure
	default:
		return nil
	}
}

// fail records the first failure and ends all waiting. It is safe for any
// goroutine, also one of Pebble's that holds its locks.
func (s *Store) fail(err error) {
	err = flatError{damage(err)}
	s.failOnce.Do(func() {
		s.shut.Store(true)
		s.failure = err
		close(s.failed)
	})
	s.queue.close(err)
}

var errClosed = state.ErrClosed

// Close ends all views and closes Pebble. What was not flushed is for the Raft
// log to bring back. It must be called once, when nobody applies entries any
// more and the context of [Store.Run] is done, which it waits for.
func (s *Store) Close() error {
	s.queue.close(errClosed)
	if s.running.Swap(true) {
		<-s.stopped
	}
	s.scrubbing.Lock() // a scrub or a sweep ends now
	defer s.scrubbing.Unlock()
	s.mu.Lock()
	s.closed = true
	open := s.views
	s.views = nil
	s.mu.Unlock()
	var errs []error
	for v := range open {
		errs = append(errs, v.end())
	}
	errs = append(errs, s.disk.release(), s.release(), s.log.close())
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("close state %s: %w", s.o.Dir, damage(err))
	}
	return nil
}

// release gives back what Open took.
func (s *Store) release() error {
	var errs []error
	if s.db != nil {
		errs = append(errs, s.db.Close())
	}
	if s.marks != nil {
		errs = append(errs, s.marks.close())
	}
	if s.lock != nil {
		errs = append(errs, s.lock.Close())
	}
	return errors.Join(errs...)
}
