package group

import (
	"time"

	"github.com/hashicorp/raft"
)

// batcher has a busy follower apply its committed entries in batches. An entry that is applied alone
// finds the caches cold and costs a wake-up, and it takes a processor just when a leader on the same
// machine needs one to commit the next entry.
//
// The apply goroutine simply waits before a batch, while Raft goes on storing and acknowledging entries
// and queues the committed ones. The wait ends as soon as anything needs one of them.
type batcher struct {
	every     time.Duration
	applied   *appliedIndex
	following func() bool
	committed func() uint64

	// Owned by the apply goroutine.
	began   time.Time // the last batch
	through uint64    // the last entry of that batch
}

const (
	// applyEvery is the longest that a follower keeps a committed entry waiting. Larger batches would save
	// a little more CPU time, but keep a processor from a leader for a millisecond, which shows in the p99.
	applyEvery = 5 * time.Millisecond
	// maxUnapplied is half of Raft's queue. With a full queue, Raft would acknowledge no more entries.
	maxUnapplied = 64
)

// awaitBatch returns when a committed entry is due. The first entry after a pause is due at once.
func (b *batcher) awaitBatch(index uint64) {
	if index <= b.through || !b.following() {
		return
	}
	b.applied.awaitRequest(index, b.every-time.Since(b.began))
	b.began, b.through = time.Now(), b.committed()
}

// noteEntries is told of entries before they are stored, and requests those that must not wait.
func (b *batcher) noteEntries(logs []*raft.Log) {
	last := logs[len(logs)-1].Index
	urgent := last >= b.applied.Load()+maxUnapplied || isBacklog(logs) // a batch already
	for _, l := range logs {
		// Raft's own entries begin a leadership, are a barrier, or change the members.
		urgent = urgent || l.Type != raft.LogCommand
	}
	if urgent {
		b.applied.requestIndex(last)
	}
}
