package feed

import (
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/operators"
)

// tails keeps the latest outgoing records of this node's replicas, but only while some node's [Relay] asks for that.
// A relay whose supplier has died finds here what it has missed.
type tails struct {
	kept atomic.Bool // written under mu

	mu     sync.Mutex // guards what follows
	groups []tail
	expiry *time.Timer
}

type tail struct {
	records []*operators.Record // by position
	bytes   int
	grown   chan struct{} // closed by the next record; nil unless somebody waits
}

const (
	keepEvery    = time.Second
	tailLifetime = 10 * keepEvery
	maxTailBytes = 16 << 20 // of one group
	// A batch fits into a call, and into a quarter of a watcher's buffer.
	maxBatchRecords, maxBatchBytes = watchBuffer / 4, 4 << 20
)

func weighRecord(r *operators.Record) int { return 512 + len(r.Key) + int(r.Bytes) }

// keepRecords has records kept from now on, for tailLifetime.
func (ts *tails) keepRecords() {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.kept.Store(true)
	if ts.expiry == nil {
		ts.expiry = time.AfterFunc(tailLifetime, ts.dropRecords)
	}
	ts.expiry.Reset(tailLifetime)
}

func (ts *tails) dropRecords() {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	ts.kept.Store(false)
	clear(ts.groups)
}

// appendRecords reports whether somebody has waited for them.
func (ts *tails) appendRecords(id int, records []*operators.Record) (awaited bool) {
	if !ts.kept.Load() {
		return false
	}
	ts.mu.Lock()
	defer ts.mu.Unlock()
	t := &ts.groups[id]
	if n := len(t.records); n > 0 && records[0].Position <= t.records[n-1].Position { // a new replica replays the log
		t.records, t.bytes = nil, 0
	}
	for _, r := range records {
		t.records, t.bytes = append(t.records, r), t.bytes+weighRecord(r)
	}
	for t.bytes > maxTailBytes {
		t.bytes -= weighRecord(t.records[0])
		t.records[0], t.records = nil, t.records[1:]
	}
	awaited = t.grown != nil
	if awaited {
		close(t.grown)
		t.grown = nil
	}
	return awaited
}

// readRecords returns a batch without gaps from a position on or, if that is gone, from the first after it.
// If there is none, grown is closed by the next record.
func (ts *tails) readRecords(id int, from uint64) (batch []*operators.Record, grown <-chan struct{}) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	t, size := &ts.groups[id], 0
	for _, r := range t.records[sort.Search(len(t.records), func(i int) bool { return t.records[i].Position >= from }):] {
		size += weighRecord(r)
		if batch != nil && (len(batch) == maxBatchRecords || size > maxBatchBytes || r.Position != batch[len(batch)-1].Position+1) {
			break
		}
		batch = append(batch, r)
	}
	if batch == nil && t.grown == nil {
		t.grown = make(chan struct{})
	}
	return batch, t.grown
}
