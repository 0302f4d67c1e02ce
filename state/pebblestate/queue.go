package pebblestate

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
)

// queue holds what is committed but not yet written. It is where the apply goroutine and the
// writer meet. Any goroutine may cut it between two entries and hand the cut to the writer with
// a barrier; single entries do not wake the writer.
type queue struct {
	wake      chan struct{} // has a token when there may be barriers
	requested atomic.Uint64 // an entry that is to be written without delay
	mu        sync.Mutex    // guards what follows
	room      *sync.Cond    // signalled when unwritten shrinks or err is set

	cut               // the next one
	spanStart address // of its last span
	torn      bool    // it holds part of an entry
	barriers  []*barrier
	counts    counters // as of the last entry

	unwritten          backlog // of runs that are cut
	runBytes, maxBytes int64
	waits              uint64 // times commit had to wait
	err                error  // why the queue is closed
}

// cut is the difference between the state at an index and the previous run.
type cut struct {
	index, runIndex uint64   // of this cut; of the previous run
	spans           [][]byte // stretches of the log with all dirty records since, oldest first
	deferred        []change // newer than the log
	digests         digests  // without the deferred changes
	backlog
}

type backlog struct {
	entries int
	bytes   int64
}

const entryBytes = 64 // accounted per entry, besides its records

var errTorn = errors.New("an entry was committed in part")

func newQueue(o *Options) *queue {
	q := &queue{wake: make(chan struct{}, 1), runBytes: min(o.FlushBytes, o.QueueBytes/2), maxBytes: o.QueueBytes}
	q.room = sync.NewCond(&q.mu)
	return q
}

// commitEntry calls add under the lock to queue an entry's changes, then waits while the queue is too full.
func (q *queue) commitEntry(index uint64, add func()) (err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	defer recoverFault(&err)
	if err := q.checkOpenLocked(); err != nil {
		return err
	}
	q.torn = true
	add()
	q.torn, q.index = false, index
	q.entries++
	if q.bytes += entryBytes; q.bytes >= q.runBytes {
		q.addBarrierLocked(&barrier{})
	}
	if q.bytes+q.unwritten.bytes > q.maxBytes {
		q.waits++
	}
	for q.err == nil && q.bytes+q.unwritten.bytes > q.maxBytes {
		q.room.Wait()
	}
	return q.err
}

func (q *queue) checkOpenLocked() error {
	if q.err == nil && q.torn {
		return errTorn
	}
	return q.err
}

// addRecord takes the last record of the log into the next run, during commit.
func (q *queue) addRecord(a address, r record) {
	q.bytes += int64(len(r))
	if last := len(q.spans) - 1; last >= 0 && a>>offsetBits == q.spanStart>>offsetBits {
		q.spans[last] = q.spans[last][:int(a-q.spanStart)+len(r)]
		return
	}
	q.spans, q.spanStart = append(q.spans, r), a
}

// addBarrier queues a barrier behind the last entry.
func (q *queue) addBarrier(b *barrier) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	err := q.checkOpenLocked()
	if err == nil {
		q.addBarrierLocked(b)
	}
	return err
}

func (q *queue) addBarrierLocked(b *barrier) {
	if b.digestsOnly || q.index > q.runIndex {
		b.cut = &cut{index: q.index, runIndex: q.index, deferred: slices.Clone(q.deferred), digests: slices.Clone(q.digests)}
	}
	if !b.digestsOnly && b.cut != nil {
		b.cut.runIndex, b.cut.spans, b.cut.backlog = q.runIndex, q.spans, q.backlog
		q.unwritten = backlog{q.unwritten.entries + q.entries, q.unwritten.bytes + q.bytes}
		q.runIndex, q.spans, q.backlog = q.index, nil, backlog{}
	}
	q.barriers = append(q.barriers, b)
	trySignal(q.wake)
}

func trySignal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// requestRun has the writer cut a run, unless one has the entry already. It takes no lock.
func (q *queue) requestRun(index uint64) {
	if q.requested.Swap(index) != index {
		trySignal(q.wake)
	}
}

// takeBarriers returns the queued barriers. With all, or after requestRun, it adds one for the entries
// behind them.
func (q *queue) takeBarriers(all bool) (barriers []*barrier) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if requested := q.requested.Load() > q.runIndex; (all || requested) && !q.torn && q.index > q.runIndex {
		q.addBarrierLocked(&barrier{patient: !requested})
	}
	barriers, q.barriers = q.barriers, nil
	return barriers
}

// isAwaited reports whether somebody waits for the writer, or the queue is half full.
// written is the last entry that Pebble has.
func (q *queue) isAwaited(written uint64) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.requested.Load() > written || q.bytes+q.unwritten.bytes > q.maxBytes/2 || slices.ContainsFunc(q.barriers, (*barrier).isAwaited)
}

// finishRun frees the room of a written run.
func (q *queue) finishRun(run backlog) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.unwritten = backlog{q.unwritten.entries - run.entries, q.unwritten.bytes - run.bytes}
	q.room.Broadcast()
}

// close refuses further entries and barriers, and wakes waiting commits.
func (q *queue) close(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.err = cmp.Or(q.err, err)
	q.room.Broadcast()
}
