package pebblestate

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"anabranch.dev/internal/lib/prefetch"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// Commit implements [state.Store]. It moves the entry's changed slots to the row log or to the
// deferred changes, and then evicts.
func (s *Store) Commit(index uint64) {
	if index <= s.applied {
		state.Faultf("commit of index %d after %d", index, s.applied)
	}
	if err := s.queue.commitEntry(index, func() { s.endEntry(index) }); err != nil {
		if !errors.Is(err, state.ErrClosed) {
			s.fail(err)
		}
		state.Faultf("write entry %d: %w", index, err)
	}
	s.applied = index
	s.disk.closeStaleIterator()
}

// change is a committed version of a row that is not in the row log yet.
type change struct {
	slot  *slot // the writer must not touch it
	cell  *state.CellID
	table *state.Table
	row   string
	version
	replaces    state.Digest // hash of the row's last record
	first, last uint64       // entries that changed the row since that record
}

// encodeRecord overwrites buf with the change's record.
func (ch *change) encodeRecord(c state.Codec, buf []byte, flags byte) (record, error) {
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

// endEntry and the functions below it run under the queue's lock.
func (s *Store) endEntry(index uint64) {
	s.log.hurried = len(s.changed) >= hurriedRows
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
	for i, c := range s.opened {
		if ahead := i + closingLead; ahead < len(s.opened) {
			s.index.warmEntry(s.opened[ahead].hash)
		}
		if c.queued = false; c.slots == 0 && c.directory == 0 && c.changed {
			c.close() // most new keys, such as orders, are not used again soon
		} else {
			s.admitCell(c)
		}
	}
	s.resetBuffers()
	s.warmer.isInUse, s.warmer.lastOpened = false, nil
	s.tick++
	s.dropCopies()
	s.freeMemory()
	s.counts.hot = s.hotBytes()
	s.queue.counts = s.counts
}

const (
	prefetchRows = 64
	closingLead  = 4 // cells that are closed while the index entry of a later one's directory is loaded
)

// prefetchChanges touches the memory that committing these rows will need. In these short loops
// the cache misses overlap; in commitRow they would be serial.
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
		s.index.warmEntry(sl.hash)
		prefetch.Pointee(sl.value, warmedBytes)
	}
	for _, sl := range encoded[:n] {
		for _, a := range [...]address{sl.address, sl.tb.newest} {
			if s.log.inMemory(a) {
				sum += uint64(s.log.recordAt(a).newerAddress())
			}
		}
	}
	s.prefetched = sum
}

const (
	largeEntryWrites = 2048
	calmEntries      = 64 // without a large one, after which its buffers are given back
)

// resetBuffers empties the entry's lists. They stay large while large entries keep coming, as in
// a replay, since growing them again costs as much as filling them.
func (s *Store) resetBuffers() {
	if s.sinceLarge++; len(s.journal) > largeEntryWrites {
		s.sinceLarge = 0
	}
	s.journal, s.changed, s.opened = resetList(s.journal), resetList(s.changed), resetList(s.opened)
	if s.sinceLarge == calmEntries {
		s.journal, s.changed, s.opened = nil, nil, nil
	}
	if s.sinceLarge >= calmEntries {
		s.freeSlots.trimTo(largeEntryWrites)
		s.freeTables.trimTo(largeEntryWrites)
	}
}

func resetList[T any](list []T) []T {
	clear(list)
	return list[:0]
}

const (
	maxChurn    = 4096 // bounds how many rows it takes to unlearn that a table churns
	sampleEvery = 128  // one in this many deferred rows is measured
)

// commitRow encodes a changed row while it is in the processor's cache, unless rows of its
// kind tend to change again soon: counters and outboxes are hardly ever encoded.
func (s *Store) commitRow(sl *slot, index uint64) {
	q, kind := s.queue, sl.tb.kind
	if sl.deferred != 0 || s.log.isRecent(sl.address, s.opts.FlushBytes/3) {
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
	var ch change // a literal would be built twice
	ch.slot, ch.cell, ch.table, ch.row = sl, &sl.tb.cell.id, kind.Table, sl.row
	ch.version, ch.replaces, ch.first, ch.last = sl.version, sl.digest, index, index
	if sl.value == nil || kind.churn <= 0 {
		s.logChange(&ch)
		return
	}
	q.deferred = append(q.deferred, ch)
	sl.deferred = int32(len(q.deferred))
	s.measureDeferred(sl)
}

// measureDeferred estimates a row's size from random samples of its kind.
func (s *Store) measureDeferred(sl *slot) {
	kind := sl.tb.kind
	if kind.rowBytes == 0 || rand.Uint32()%sampleEvery == 0 {
		kind.rowBytes = max(s.codec.Size(sl.level, sl.value), kind.rowBytes*3/4)
	}
	sl.updateSize(kind.rowBytes)
	s.deferredBytes += int64(sl.size)
}

// drainDeferred encodes deferred rows while there are too many. It also examines up to budget
// rows and encodes those unchanged since the last run, because the writer must encode every
// deferred row at every cut.
func (s *Store) drainDeferred(budget int) {
	q := s.queue
	for ; len(q.deferred) > 0; budget-- {
		full := len(q.deferred) > s.opts.limits.deferredRows || s.deferredBytes > s.opts.deferredBytes()
		if !full && budget <= 0 {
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

// logChange appends a change to the row log. An updated row stays decoded; a new row loses its
// slot until it is read.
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
		r, err := ch.encodeRecord(s.codec, s.scratch, flags)
		if err != nil {
			state.Faultf("%w", err)
		}
		s.scratch, sl.address, sl.digest = r, sl.tb.appendRecord(sl.hash, r, ch.last), r.computeDigest()
		q.digests.replaceRow(ch.cell.Shard, ch.replaces, sl.digest)
		if r.hasFlag(flagDirty) {
			q.addRecord(sl.address, s.log.recordAt(sl.address))
		}
	}
	if created || ch.value == nil {
		sl.release()
		return
	}
	sl.updateSize(len(s.scratch.value()))
	s.admitSlot(sl)
}
