// Package pebblestate keeps a group's state in three layers, each of which overrides the next:
//
//   - slots: decoded rows of open cells, only those in repeated use;
//   - the row log: encoded rows, found by a hash index. Neither has pointers, so the garbage
//     collector's work does not grow with them;
//   - Pebble: all rows.
//
// An entry changes slots. Commit appends them to the row log and updates the shards' digests,
// but defers rows that are likely to change again soon. Periodically the writer takes a cut of
// both and writes a run: the last version of each row, sorted, with the applied index and the
// digests. Large runs are ingested as sstables. A row created and deleted between two runs is
// never written. Pebble has no write-ahead log, so after a crash it holds exactly the state of
// some earlier index; the Raft log has the rest.
//
// Memory is bounded: the row log drops its oldest records once they are written. Bloom filters
// remember evicted keys, so new keys are not looked up on disk. A cell is loaded whole, except
// for large tables, whose rows are fetched one by one. Tables know when their rows expire
// (expiry.go). Cells that the core names are read ahead (readahead.go), and runs are merged early
// while they are read (compact.go). All this affects only timing.
//
// The store never returns a row that was not stored, and never continues after a disk fault:
// row access raises [state.Fault], [Store.Failed] is closed, and nothing more is written.
// Damage is detected by [Open] (MANIFEST, list and sizes of files), by reads (checksums) or by
// [Store.Scrub]; the error wraps [state.ErrDamaged].
//
// The apply goroutine owns everything not documented as safe for others; [Store.Run] is the
// writer, and owns the goroutines of prefetcher and compactor. Start at [table.findSlot] and
// [Store.Commit]. Writing goes through queue.go, writer.go, run.go and sink.go; manifest.go,
// fence.go and scrub.go guard the files.
package pebblestate

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// Store is one group's state on this node. It implements [state.Store].
type Store struct {
	opts   Options
	tables map[state.TableID]*state.Table
	pebble *pebble.Options
	marks  *manifestMarks
	lock   *pebble.Lock
	db     *pebble.DB

	// Owned by the apply goroutine.
	codec       state.Codec
	applied     uint64
	level       uint8
	tick        uint64                      // counts entries; stamps what the current one touches
	checked     [checkedTables]*state.Table // cache of tables known to be declared
	kinds       map[uint64]*tableKind       // by stage and table
	recentKinds [256]*tableKind             // cheaper than the map
	cells       cellSet
	opened      []*cell // by the current entry
	journal     []undoEntry
	changed     []*slot // written to in the current entry, even if that was undone
	sinceLarge  int     // entries since the last large one
	scans       int     // scans in progress; they suspend eviction
	counts      counters

	log          rowLog
	index        rowIndex
	directories  map[uint64]address         // by stageKey: the last one, which links to those before
	storedKeys   atomic.Pointer[storedKeys] // keys that Pebble had at the first scrub; nil while unknown
	evictedIndex uint64                     // every evicted row had been written by this index
	cold         bool                       // Pebble had rows at the start, or memory has been short
	disk         diskReader
	key          []byte // a buffer
	scratch      record // a buffer
	warmer       warmer
	prefetched   uint64 // never read: keeps the compiler from dropping loads

	decodedBytes         int64 // estimated memory of open cells and slots
	maxDecodedBytes      int64 // halved once memory is short, because the log holds several times as many rows in it
	deferredBytes        int64 // of decodedBytes, the values of deferred changes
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

	compactor  compactor
	pacer      pacer
	prefetcher prefetcher

	compress atomic.Bool // the store is large enough to compress new sstables
	running  atomic.Bool
	stopped  chan struct{} // closed when Run has returned
	fenced   atomic.Bool   // closes the fence
	// abandoned is set when Open has given up on a Pebble that still retries.
	abandoned atomic.Bool
	failOnce  sync.Once
	failed    chan struct{}
	failure   error // set before failed is closed

	maintenance sync.Mutex // held by a scrub or a sweep

	mu     sync.Mutex // guards what follows
	views  map[*view]struct{}
	closed bool
}

const checkedTables = 1024

var (
	_ state.Store      = (*Store)(nil)
	_ state.Prefetcher = (*Store)(nil)
)

// undoEntry is a row's version before a write in the current entry.
type undoEntry struct {
	slot *slot
	version
}

func newStore(o Options) *Store {
	s := &Store{
		opts: o, codec: codec.Unshared(o.Codec), tables: make(map[state.TableID]*state.Table, len(o.Tables)), level: 1, tick: 1,
		kinds: make(map[uint64]*tableKind), directories: make(map[uint64]address), queue: newQueue(&o),
		stopped: make(chan struct{}), failed: make(chan struct{}), views: make(map[*view]struct{}),
	}
	for _, t := range o.Tables {
		s.tables[t.ID] = t
	}
	s.log = rowLog{start: maxSegmentBytes, segmentBytes: int(min(o.HotBytes/32, maxSegmentBytes)),
		wanted: make(chan bool, 1), prepared: make(chan segment)}
	s.index, s.maxDecodedBytes = newRowIndex(&s.log, &o), o.decodedBytes()
	s.disk.s, s.writer.s, s.compactor.wake = s, s, make(chan struct{}, 1)
	s.prefetcher.batches, s.prefetcher.waiting = make(chan []*rowCopy, prefetchBatches), make(map[uint64]*rowCopy)
	return s
}

// SetLevel implements [state.Store].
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
	err = firstLineError{classifyDamage(err)}
	s.failOnce.Do(func() {
		s.fenced.Store(true)
		s.failure = err
		close(s.failed)
	})
	s.queue.close(err)
}

// Close closes all views and Pebble; the Raft log restores what was not flushed. Call it once,
// after the last entry and after cancelling the context of [Store.Run], which it waits for.
func (s *Store) Close() error {
	s.queue.close(state.ErrClosed)
	if s.running.Swap(true) {
		<-s.stopped
	}
	s.maintenance.Lock() // a scrub or a sweep ends now
	defer s.maintenance.Unlock()
	s.mu.Lock()
	s.closed = true
	open := s.views
	s.views = nil
	s.mu.Unlock()
	var errs []error
	for v := range open {
		errs = append(errs, v.closeSnapshot())
	}
	errs = append(errs, s.disk.closeIterator(), s.closeFiles(), s.log.close())
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("close state %s: %w", s.opts.Dir, classifyDamage(err))
	}
	return nil
}

// closeFiles closes what Open has opened.
func (s *Store) closeFiles() error {
	s.pacer.closing.Store(true)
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

// Cell implements [state.Store].
func (s *Store) Cell(id state.CellID) state.Cell { return s.pinCell(id) }

// Look implements [state.Store].
func (s *Store) Look(id state.CellID, fn func(c state.Cell)) {
	s.borrowCell(id, func(c *cell) { fn(c) })
}

// Put implements [state.Store]. The row is re-encoded at its own feature level, which gives the
// same bytes.
func (s *Store) Put(r state.StoredRow) {
	v := version{expires: r.Expires}
	if t := s.tables[r.Table]; t == nil {
		v.value = &codec.Raw{Stored: codec.AppendStored(nil, &r)}
	} else {
		v.value = t.New()
		var err error
		if v.level, err = codec.DecodeLevel(r.Value); err == nil {
			err = s.opts.Codec.Decode(r.Value, v.value)
		}
		if err != nil {
			state.Faultf("put row %q of %s at %q: %w", r.Row, t, r.Cell.Key, err)
		}
	}
	s.pinCell(r.Cell).openTable(r.Table).setRow(r.Row, v)
}

// Remove implements [state.Store].
func (s *Store) Remove(id state.CellID, table state.TableID, row string) {
	if tb := s.pinCell(id).findTable(table); tb != nil {
		tb.deleteRow(row)
	}
}
