package group

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"sync"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
)

// inbox is all that a leadership shares with other goroutines: the work they leave for it, and
// its proposals in flight, which the apply goroutine looks up. Posting never waits for the loop.
type inbox struct {
	id   uint64 // random; tells this leadership's proposals from others'
	wake chan struct{}

	mu        sync.Mutex // guards what follows
	work      work
	proposals map[uint64]*proposal // by sequence number
	sequence  uint64
	unapplied int // proposals that have not come back through postApplied
}

// work is what was posted since the loop last drained the inbox.
type work struct {
	applied    []appliedEntry
	batches    []fetchedBatch
	fetched    int64 // offsets that batches cover, at least one each
	lanes      []*core.Lane
	laneAcks   []core.LaneAck
	commands   []pendingCommand
	calls      []func(l *leadership)
	sinkResult sinkResult // at most one operation is in flight
	lost       error      // a proposal was refused, or its outcome is unknown
}

type proposal struct {
	entry *core.Entry
	at    time.Time
}

type appliedEntry struct {
	leader.Applied
	entry    *core.Entry
	proposed time.Time // of an own entry
}

type fetchedBatch struct {
	*leader.Batch
	at, asOf time.Time // when it was posted, and see [connectors.Fetch]
}

type pendingCommand struct {
	*core.Command
	waiter *waiter
}

func newInbox() *inbox {
	var id [8]byte
	rand.Read(id[:]) // never fails
	return &inbox{id: binary.BigEndian.Uint64(id[:]), wake: make(chan struct{}, 1), proposals: map[uint64]*proposal{}}
}

// postWork calls add under the lock and wakes the loop.
func (in *inbox) postWork(add func(w *work)) {
	in.mu.Lock()
	add(&in.work)
	in.mu.Unlock()
	notify(in.wake)
}

func (in *inbox) postApplied(a appliedEntry) {
	in.postWork(func(w *work) {
		w.applied = append(w.applied, a)
		if a.Own {
			in.unapplied--
		}
	})
}

// wakeAfterRecords is how many records might fill an entry.
const wakeAfterRecords = 32

// postBatch does not wake the loop for a few records: see [inbox.hasUnattendedBatches].
func (in *inbox) postBatch(b *leader.Batch, asOf time.Time) {
	now := time.Now()
	in.mu.Lock()
	in.work.batches = append(in.work.batches, fetchedBatch{b, now, cmp.Or(asOf, now)})
	in.work.fetched += max(1, b.Position-b.From)
	due := in.work.fetched >= wakeAfterRecords
	in.mu.Unlock()
	if due {
		notify(in.wake)
	}
}

// hasUnattendedBatches reports whether a few records wait, and nothing will wake the loop for them. While an entry
// is in flight only a full one could be proposed, and that entry wakes the loop when it is applied.
func (in *inbox) hasUnattendedBatches() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.unapplied == 0 && in.work.fetched > 0 && in.work.fetched < wakeAfterRecords
}

func (in *inbox) hasCalls() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.work.calls) > 0
}

// swapWork returns the posted work, and collects further work in empty.
func (in *inbox) swapWork(empty work) work {
	in.mu.Lock()
	defer in.mu.Unlock()
	w := in.work
	in.work = empty
	return w
}

// recycleBuffers returns empty work that reuses w's memory.
func (w *work) recycleBuffers() work {
	return work{applied: emptySlice(w.applied), batches: emptySlice(w.batches), lanes: emptySlice(w.lanes),
		laneAcks: emptySlice(w.laneAcks), commands: emptySlice(w.commands), calls: emptySlice(w.calls)}
}

func emptySlice[T any](s []T) []T {
	clear(s)
	return s[:0]
}

// addProposal registers an entry, and returns the tag for its raft.Log.Extensions. By that the
// apply goroutine knows this leadership's entries, before it decodes anything.
//
//	the inbox's id | sequence number (8 bytes each, big endian)
func (in *inbox) addProposal(e *core.Entry) (tag []byte) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.sequence++
	in.unapplied++
	in.proposals[in.sequence] = &proposal{entry: e, at: time.Now()}
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(make([]byte, 0, 16), in.id), in.sequence)
}

var errOvertaken = errors.New("an entry was refused, and a later one was not")

// takeProposal removes and returns the proposal with a tag, or nil if it is not this
// leadership's. An earlier proposal that is still registered was refused.
func (in *inbox) takeProposal(tag []byte) *proposal {
	if len(tag) != 16 || binary.BigEndian.Uint64(tag) != in.id {
		return nil
	}
	sequence := binary.BigEndian.Uint64(tag[8:])
	in.mu.Lock()
	defer in.mu.Unlock()
	p := in.proposals[sequence]
	delete(in.proposals, sequence)
	for other := range in.proposals {
		if other < sequence && in.work.lost == nil { // its future says so too, but perhaps too late
			in.work.lost = errOvertaken
		}
	}
	return p
}
