package pebblestate

import (
	"slices"

	"anabranch.dev/state"
)

// Slots and open cells cost garbage collection time, so unused ones are evicted even if there
// is room. As in S3-FIFO (Yang et al., SOSP 2023), a new resident passes a short probation
// queue, and then cycles through a protected queue for as long as it keeps being used.
const protectedFactor = 32 // wait in the protected queue, relative to probation

// resident is a slot or a cell in an eviction queue.
type resident struct {
	slot        *slot
	cell        *cell
	tick, clock uint64 // when it was queued
}

// residentQueue is a FIFO queue, in chunks so that growing copies little.
type residentQueue struct {
	chunks [][]resident
	length int
}

func (q *residentQueue) push(r resident) {
	last := len(q.chunks) - 1
	if last < 0 || len(q.chunks[last]) == cap(q.chunks[last]) {
		q.chunks = append(q.chunks, make([]resident, 0, 255))
		last++
	}
	q.chunks[last] = append(q.chunks[last], r)
	q.length++
}

func (q *residentQueue) pop() (r resident) {
	first := q.chunks[0]
	r, first[0], q.chunks[0] = first[0], resident{}, first[1:]
	if cap(first) == 1 {
		q.chunks[0], q.chunks = nil, q.chunks[1:]
	}
	q.length--
	return r
}

func (q *residentQueue) hasWaited(clock, wait uint64) bool {
	return q.length > 0 && q.chunks[0][0].clock+wait < clock
}

func (s *Store) admitSlot(sl *slot) {
	if !sl.queued {
		sl.queued = true
		s.admitted++
		s.probation.push(resident{slot: sl, tick: s.tick, clock: s.clock})
	}
}

func (s *Store) admitCell(c *cell) {
	if !c.queued {
		c.queued = true
		s.admitted++
		s.probation.push(resident{cell: c, tick: s.tick, clock: s.clock})
	}
}

// hotBytes estimates the memory of rows, decoded or encoded.
func (s *Store) hotBytes() int64 {
	return s.decodedBytes + s.log.bytes + int64(s.index.size)*indexEntryBytes + s.prefetcher.bytes.Load()
}

// freeMemory frees memory. Its work is proportional to what was admitted since the last call.
func (s *Store) freeMemory() {
	if s.scans == 0 {
		s.evictResidents()
		s.evictSegments()
	}
}

func (s *Store) evictResidents() {
	wait := uint64(s.opts.limits.probationUses)
	for work := 32 + 4*s.admitted; ; work-- {
		full := s.decodedBytes > s.maxDecodedBytes
		q := &s.probation
		switch {
		case !full && work <= 0:
			q = nil
		case q.hasWaited(s.clock, wait), full && 4*q.length > s.protected.length:
		case s.protected.hasWaited(s.clock, protectedFactor*wait), full && s.protected.length > 0:
			q = &s.protected
		default:
			q = nil
		}
		if q == nil || !s.evictResident(q.pop(), work <= 0) && work <= 0 {
			s.admitted = 0
			return
		}
	}
}

// evictResident returns false if it requeued the resident: because the current entry holds it
// or, unless forced, because it was used.
func (s *Store) evictResident(r resident, force bool) bool {
	sl, c := r.slot, r.cell
	var used uint64
	switch {
	case sl == nil && c.slots > 0:
		c.queued = false // until its last slot goes
		return true
	case sl == nil && s.decodedBytes <= s.maxDecodedBytes && slices.ContainsFunc(c.tables, tableRef.hasCostlyOrder):
		used = s.tick + 1
	case sl == nil:
		used = c.used
	case sl.tb == nil:
		s.freeSlot(sl)
		return true
	case sl.deferred != 0 && !force:
		c, used = sl.tb.cell, s.tick+1 // it stays protected: starting again on probation, it would be evicted early
	case sl.deferred != 0:
		sl.queued = false // until it is encoded
		return true
	default:
		c, used = sl.tb.cell, sl.used
	}
	switch {
	case c.tick == s.tick, used > r.tick && !force:
		r.tick, r.clock = s.tick-1, s.clock
		s.protected.push(r)
		return false
	case sl == nil:
		c.close()
	default:
		sl.queued = false
		sl.release()
	}
	return true
}

// evictSegments drops the oldest written segments while memory is short. It also drops one if
// nearly all records in the log are obsolete.
func (s *Store) evictSegments() {
	log := &s.log
	for dropped := 0; len(log.segments) > 0 && log.segments[0].index <= s.written.Load(); dropped++ {
		oldest := &log.segments[0]
		wasted := dropped == 0 && log.bytes > 8*log.live+maxSegmentBytes/2
		if !wasted && s.hotBytes() <= s.opts.HotBytes {
			break
		}
		s.evictedIndex = max(s.evictedIndex, oldest.index)
		if !wasted {
			s.cold, s.maxDecodedBytes = true, s.opts.decodedBytes()/2
		}
		s.counts.trims++
		s.counts.evictions += uint64(oldest.cells)
		if err := log.dropOldest(); err != nil {
			state.Faultf("unmap memory of rows: %w", err)
		}
	}
	if s.hotBytes() > s.opts.HotBytes && log.bytes > s.opts.FlushBytes {
		s.queue.requestRun(log.segments[0].index) // rows that were only loaded pile up behind it
	}
	s.index.shrinkParts()
}
