package pebblestate

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// change is a committed state of a row that is not in the log yet.
type change struct {
	slot  *slot // not for the writer
	cell  *state.CellID
	table *state.Table
	row   string
	version
	replaces    state.Digest // what the row's last record adds to the shard's
	first, last uint64       // entries that changed the row since that record
}

// encode makes the record of a change, over a buffer.
func (ch *change) encode(c state.Codec, buf []byte, flags byte) (record, error) {
	b := appendRowKey(beginRecord(buf), *ch.cell, ch.table, ch.row)
	keyEnd := len(b)
	if ch.value == nil {
		return endRecord(b, keyEnd, flags|flagDeleted), nil
	}
	b, err := codec.AppendRow(c, b, ch.level, ch.expires, ch.value)
	if err != nil {
		return nil, fmt.Errorf("encode row %q of %s at %q: %w", ch.row, ch.table, ch.cell.Key, err)
	}
	return endRecord(b, keyEnd, flags), nil
}

// Commit implements [state.Store].
func (s *Store) Commit(index uint64) {
	if index <= s.applied {
		state.Faultf("commit of index %d after %d", index, s.applied)
	}
	if err := s.queue.commit(index, func() { s.endEntry(index) }); err != nil {
		if !errors.Is(err, errClosed) {
			s.fail(err)
		}
		state.Faultf("write entry %d: %w", index, err)
	}
	s.applied = index
	s.disk.releaseOld()
}

// endEntry and the functions below it run under the queue's lock.
func (s *Store) endEntry(index uint64) {
	for i, sl := range s.changed {
		if i%prefetchRows == 0 {
			s.prefetchChanges(s.changed[i:min(i+prefetchRows, len(s.changed))])
		}
		if sl.changed = false; sl.writes > 0 {
			sl.writes = 0
			s.commitRow(sl, index)
		} else if !sl.queued && sl.deferred == 0 {
			sl.release()
		}
	}
	s.drainDeferred(4 + len(s.changed)/8)
	for _, c := range s.opened {
		if c.queued = false; c.slots == 0 && c.directory == 0 && c.changed {
			c.close() // most new keys, such as orders, are not heard of for long
		} else {
			s.admitCell(c)
		}
	}
	s.journal, s.changed, s.opened = emptied(s.journal), emptied(s.changed), emptied(s.opened)
	s.tick++
	s.evict()
	s.counts.cells, s.counts.hot = s.cells.count, s.hotBytes()
	s.queue.counts = s.counts
}

const prefetchRows = 64

// prefetchChanges loads what committing some rows will need. In these short loops the cache
// misses overlap; there they would come one after the other.
func (s *Store) prefetchChanges(slots []*slot) {
	var encoded [prefetchRows]*slot
	n, sum := 0, uint64(0)
	for _, sl := range slots {
		sum += sl.hash + sl.tb.cell.hash + uint64(sl.tb.newest)
	}
	for _, sl := range slots {
		if sl.deferred != 0 {
			sum += s.queue.deferred[sl.deferred-1].last
		} else if sl.tb.kind.churn <= 0 {
			encoded[n] = sl
			n++
		}
	}
	for _, sl := range encoded[:n] {
		if p := &s.index.parts[s.index.partOf(sl.hash)]; p.used > 0 {
			home := p.home(sl.hash)
			sum += p.entries[home].ref + p.entries[min(home+4, len(p.entries)-1)].ref
		}
	}
	for _, sl := range encoded[:n] {
		for _, a := range [...]address{sl.address, sl.tb.newest} {
			if s.log.holds(a) {
				sum += uint64(s.log.record(a).newer())
			}
		}
	}
	s.prefetched = sum
}

// emptied is a list to be filled again, unless a rare entry has made it large.
func emptied[T any](list []T) []T {
	if cap(list) > 1<<16 {
		return nil
	}
	clear(list)
	return list[:0]
}

const (
	maxChurn    = 4096 // how many rows it takes to unlearn that a table churns
	sampleEvery = 32   // of so many deferred rows one is measured
)

// commitRow encodes a changed row while it is in the processor's cache, unless rows of its
// kind tend to change again soon: counters and outboxes are hardly ever encoded.
func (s *Store) commitRow(sl *slot, index uint64) {
	q, kind := s.queue, sl.tb.kind
	if sl.deferred != 0 || s.log.isRecent(sl.address) {
		kind.churn = min(kind.churn+2, maxChurn)
	}
	if sl.value != nil {
		kind.churn = max(kind.churn-1, -maxChurn/16)
	}
	if sl.deferred != 0 {
		ch := &q.deferred[sl.deferred-1]
		if ch.version, ch.last = sl.version, index; sl.value == nil {
			s.logDeferred(sl)
		} else {
			s.deferredBytes -= int64(sl.size)
			s.measureDeferred(sl)
		}
		return
	}
	ch := change{sl, &sl.tb.cell.id, kind.Table, sl.row, sl.version, sl.digest, index, index}
	if sl.value == nil || kind.churn <= 0 {
		s.logChange(&ch)
		return
	}
	q.deferred = append(q.deferred, ch)
	sl.deferred = int32(len(q.deferred))
	s.measureDeferred(sl)
}

// measureDeferred estimates what a row takes from random samples of its kind.
func (s *Store) measureDeferred(sl *slot) {
	kind := sl.tb.kind
	if kind.rowBytes == 0 || rand.Uint32()%sampleEvery == 0 {
		kind.rowBytes = max(s.o.Codec.Size(sl.level, sl.value), kind.rowBytes*3/4)
	}
	sl.resize(kind.rowBytes)
	s.deferredBytes += int64(sl.size)
}

// drainDeferred encodes deferred rows while there are too many, and looks at some more for
// those that have not changed since the last run: each cut costs the writer all of them.
func (s *Store) drainDeferred(looks int) {
	q := s.queue
	for ; len(q.deferred) > 0; looks-- {
		full := len(q.deferred) > s.o.limits.deferredRows || s.deferredBytes > s.o.deferredBytes()
		if !full && looks <= 0 {
			return
		}
		if s.drainCursor++; s.drainCursor >= len(q.deferred) {
			s.drainCursor = 0
		}
		if ch := &q.deferred[s.drainCursor]; full || ch.last <= q.runIndex {
			s.logDeferred(ch.slot)
		}
	}
}

func (s *Store) logDeferred(sl *slot) {
	q := s.queue
	at, last := sl.deferred-1, len(q.deferred)-1
	ch := q.deferred[at]
	q.deferred[at] = q.deferred[last]
	q.deferred[at].slot.deferred = at + 1
	q.deferred[last] = change{}
	q.deferred, sl.deferred = q.deferred[:last], 0
	s.deferredBytes -= int64(sl.size)
	s.logChange(&ch)
}

// logChange appends a change to the log. A row that was there before stays decoded; a new
// one only once it is read.
func (s *Store) logChange(ch *change) {
	q, sl := s.queue, ch.slot
	var flags byte
	if ch.last > q.runIndex { // else a run has taken it while it was deferred
		flags = flagDirty
	}
	created := sl.address == 0 && ch.first > q.runIndex
	if created {
		flags |= flagCreated
	}
	if !created || ch.value != nil {
		r, err := ch.encode(s.o.Codec, s.scratch, flags)
		if err != nil {
			state.Faultf("%w", err)
		}
		s.scratch, sl.address, sl.digest = r, sl.tb.appendRecord(sl.hash, r, ch.last), r.digest()
		q.digests.replace(ch.cell.Shard, ch.replaces, sl.digest)
		if r.is(flagDirty) {
			q.addRecord(sl.address, s.log.record(sl.address))
		}
	}
	if created || ch.value == nil {
		sl.release()
		return
	}
	sl.resize(len(s.scratch.value()))
	s.admitSlot(sl)
}
