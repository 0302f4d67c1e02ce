package assembly

import (
	"strconv"
	"sync"

	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/state/pebblestate"
)

// meteredStore is a store whose metrics can be scraped at any time, even while it closes.
type meteredStore struct {
	*pebblestate.Store
	mu     sync.Mutex // held during a scrape; guards closed
	closed bool
}

// meterStore registers the metrics of a group's store.
func meterStore(m *metrics.Registry, group int, s *pebblestate.Store) *meteredStore {
	w := &meteredStore{Store: s}
	label := strconv.Itoa(group)
	m.Watch("state "+label, func(emit metrics.Emit) {
		w.emitMetrics(func(name, help string, kind metrics.Kind, v float64) { emit(name, help, kind, v, "group", label) })
	})
	return w
}

// Close implements group.Store.
func (w *meteredStore) Close() error {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	return w.Store.Close()
}

func (w *meteredStore) emitMetrics(value func(name, help string, kind metrics.Kind, v float64)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return
	}
	s := w.Stats()
	value("anabranch_state_hits_total", "Keys found in memory.", metrics.Counter, float64(s.Hits))
	value("anabranch_state_misses_total", "Cache misses, including new keys.", metrics.Counter, float64(s.Misses))
	value("anabranch_state_loads_total", "Keys loaded from disk.", metrics.Counter, float64(s.Loads))
	value("anabranch_state_fetches_total", "Rows of large tables read from disk.", metrics.Counter, float64(s.Fetches))
	value("anabranch_state_evictions_total", "Keys evicted from memory.", metrics.Counter, float64(s.Evictions))
	value("anabranch_state_hot_bytes", "Approximate size of cached rows.", metrics.Gauge, float64(s.HotBytes))
	value("anabranch_state_queue_entries",
		"Log entries whose state changes are queued for writing to disk.", metrics.Gauge, float64(s.QueueEntries))
	value("anabranch_state_queue_bytes",
		"Size of the rows that are queued or being written to disk.", metrics.Gauge, float64(s.QueueBytes))
	value("anabranch_state_flushes_total", "Flushes to disk.", metrics.Counter, float64(s.Flushes))
	value("anabranch_state_disk_bytes", "Size of the state on disk.", metrics.Gauge, float64(s.DiskBytes))
}
