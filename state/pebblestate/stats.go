package pebblestate

import "sync/atomic"

// Stats are the store's counters and gauges, for metrics and tests.
type Stats struct {
	Hits      uint64 // cells found in memory
	Misses    uint64 // cells not found in memory
	Loads     uint64 // cells, or tables of them, that were looked for in Pebble
	Fetches   uint64 // rows of large tables read one by one
	Partial   uint64 // loads of tables that were too large to load whole
	Evictions uint64 // cells evicted
	Trims     uint64 // segments of the row log evicted

	HotBytes int64 // estimated memory of rows

	QueueEntries int    // of runs that wait or are being written
	QueueBytes   int64  // of those runs
	QueueWaits   uint64 // times Commit had to wait for room

	Rows       uint64 // written to Pebble
	BatchBytes uint64 // of the keys and values of those rows
	Flushes    uint64
	DiskBytes  uint64
}

// counters belong to the apply goroutine, which publishes a copy in the queue after every entry.
type counters struct {
	uses, misses, loads, fetches, partial, evictions, trims uint64
	hot                                                     int64
}

type writerStats struct{ rows, bytes, flushes atomic.Uint64 }

func (w *writerStats) countRun(rows int, bytes int64) {
	w.rows.Add(uint64(rows))
	w.bytes.Add(uint64(bytes))
}

// Stats returns the numbers as of the last entry. It is safe for any goroutine
// until Close.
func (s *Store) Stats() Stats {
	m, q, w := s.db.Metrics(), s.queue, &s.writer.stats
	q.mu.Lock()
	defer q.mu.Unlock()
	c := &q.counts
	return Stats{
		Hits: c.uses - c.misses, Misses: c.misses, Loads: c.loads, Fetches: c.fetches, Partial: c.partial,
		Evictions: c.evictions, Trims: c.trims, HotBytes: c.hot,
		QueueEntries: q.unwritten.entries, QueueBytes: q.unwritten.bytes, QueueWaits: q.waits,
		Rows: w.rows.Load(), BatchBytes: w.bytes.Load(), Flushes: w.flushes.Load(),
		DiskBytes: m.DiskSpaceUsage(),
	}
}
