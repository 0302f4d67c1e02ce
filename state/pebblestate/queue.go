package pebblestate

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/state"
)

// queue is what is committed and not written. Any goroutine may cut it between two entries,
// and hand the cut to the writer with a marker; the writer is not woken for entries.
type queue struct {
	wake      chan struct{} // has a token when there may be markers
	requested atomic.Uint64 // an entry that is to be written without delay
	mu        sync.Mutex    // guards what follows
	room      *sync.Cond    // unwritten has become less, or err was set

	cut               // the next one
	spanStart address // of its last span
	torn      bool    // it has a part of an entry
	markers   []*marker
	counts    counters // as of the last entry

	unwritten          backlog // of runs that are cut
	runBytes, maxBytes int64
	waits              uint64 // times commit had to wait
	err                error  // why nothing is taken in any more
}

// cut is the state at an index, as it differs from that of the run before.
type cut struct {
	index, runIndex uint64   // its own; that of the run before
	spans           [][]byte // stretches of the log with all dirty records since, oldest first
	deferred        []change // newer than the log
	digests         digests  // without the deferred changes
	backlog
}

type backlog struct {
	entries int
	bytes   int64
}

const entryBytes = 64 // what an entry counts beside its records

var errTorn = errors.New("an entry was committed in part")

func newQueue(o *Options) *queue {
	q := &queue{wake: make(chan struct{}, 1), runBytes: min(o.FlushBytes, o.QueueBytes/2), maxBytes: o.QueueBytes}
	q.room = sync.NewCond(&q.mu)
	return q
}

// commit lets add put an entry's changes in, and then waits while the queue is too full.
func (q *queue) commit(index uint64, add func()) (err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	defer catch(&err)
	if err := q.refusalLocked(); err != nil {
		return err
	}
	q.torn = true
	add()
	q.torn, q.index = false, index
	q.entries++
	if q.bytes += entryBytes; q.bytes >= q.runBytes {
		q.markLocked(&marker{})
	}
	if q.bytes+q.unwritten.bytes > q.maxBytes {
		q.waits++
	}
	for q.err == nil && q.bytes+q.unwritten.bytes > q.maxBytes {
		q.room.Wait()
	}
	return q.err
}

func (q *queue) refusalLocked() error {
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

// mark queues a marker behind the last entry.
func (q *queue) mark(m *marker) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	err := q.refusalLocked()
	if err == nil {
		q.markLocked(m)
	}
	return err
}

func (q *queue) markLocked(m *marker) {
	if m.digestsOnly || q.index > q.runIndex {
		m.cut = &cut{index: q.index, runIndex: q.index, deferred: slices.Clone(q.deferred), digests: slices.Clone(q.digests)}
	}
	if !m.digestsOnly && m.cut != nil {
		m.cut.runIndex, m.cut.spans, m.cut.backlog = q.runIndex, q.spans, q.backlog
		q.unwritten = backlog{q.unwritten.entries + q.entries, q.unwritten.bytes + q.bytes}
		q.runIndex, q.spans, q.backlog = q.index, nil, backlog{}
	}
	q.markers = append(q.markers, m)
	signal(q.wake)
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// requestRun has the writer cut a run, unless one has the entry already. It takes no lock.
func (q *queue) requestRun(index uint64) {
	if q.requested.Swap(index) != index {
		signal(q.wake)
	}
}

// take returns the markers that wait; with all or on request, also one for the entries
// behind them.
func (q *queue) take(all bool) (markers []*marker) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if (all || q.requested.Load() > q.runIndex) && !q.torn && q.index > q.runIndex {
		q.markLocked(&marker{})
	}
	markers, q.markers = q.markers, nil
	return markers
}

// done makes room for as much as a run took.
func (q *queue) done(run backlog) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.unwritten = backlog{q.unwritten.entries - run.entries, q.unwritten.bytes - run.bytes}
	q.room.Broadcast()
}

// close refuses what comes from now on; waiting calls return.
func (q *queue) close(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.err == nil {
		q.err = err
	}
	q.room.Broadcast()
}

// digests are those of all shards, by shard.
type digests []state.Digest

// replace takes one row's hash out of a shard's digest and another one's in.
func (d *digests) replace(shard state.Shard, out, in state.Digest) {
	if more := int(shard) + 1 - len(*d); more > 0 {
		*d = append(*d, make(digests, more)...)
	}
	(*d)[shard] = (*d)[shard].Sub(out).Add(in)
}

// list is the digests of the shards that have rows.
func (d digests) list() []state.ShardDigest {
	return state.SortDigests(func(yield func(state.Shard, state.Digest) bool) {
		for shard := 0; shard < len(d) && yield(state.Shard(shard), d[shard]); shard++ {
		}
	})
}
