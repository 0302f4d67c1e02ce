package replay

import (
	"flag"
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"

	"anabranch.dev/bench/cost/callgrind"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/assembly"
)

var (
	costEvents = flag.Int("cost.events", 0, "how many events TestCost counts")
	costWarmup = flag.Int("cost.warmup", 0, "how many it applies first, besides the load's own warm-up")
	flushEvery = flag.Duration("cost.flush", 0, "longest wall time between the store's runs; 0: as in production")
)

// TestCost is what bench/cost runs under valgrind: a load of [BenchmarkCore], set up once.
// The count begins with nothing left to write or to collect. It takes in the making of the
// entries, and ends when the store's writer has stopped. A second count is of one more collection:
// the events owe the share of it by which they have filled the heap.
func TestCost(t *testing.T) {
	if *costEvents == 0 {
		t.Skip("for go run ./bench/cost")
	}
	for _, load := range eventLoads {
		t.Run(load.name, func(t *testing.T) {
			defer debug.SetGCPercent(debug.SetGCPercent(assembly.GCPercent))
			load.warmup += *costWarmup
			m := newMachine(t, core.ClockWall).beginLoad(load, *costEvents)
			m.flushStore()
			stored := m.store.Stats()
			resetPacer()
			live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
			metrics.Read(live)
			debug.SetGCPercent(assembly.ChooseGCPercent(int64(live[0].Value.Uint64())))

			callgrind.Start()
			entries := m.encodeNext(*costEvents)
			before := countAllocations()
			for _, raw := range entries {
				m.applyBytes(raw)
			}
			m.awaitWriter()
			awaited := m.store.Stats()
			m.stop()
			allocations := countAllocations() - before
			callgrind.Dump()
			growth := measureHeapGrowth()
			runtime.GC()
			callgrind.Dump()
			callgrind.Stop()

			m.checkApplied()
			closed := m.store.Stats()
			if closed.BatchBytes != awaited.BatchBytes {
				t.Errorf("%d bytes were stored only at the end: BenchmarkCore misses them", closed.BatchBytes-awaited.BatchBytes)
			}
			fmt.Printf("cost: %d allocations, %d rows, %d bytes, %g of a collection\n",
				allocations, closed.Rows-stored.Rows, closed.BatchBytes-stored.BatchBytes, growth)
		})
	}
}

// resetPacer collects until the runtime has forgotten the set-up. It starts a collection when the heap is between 70 % and 95 %
// of the way to its goal, depending on the timing of the last five. So a load that ends in between would get one only on some runs.
func resetPacer() {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range 4 {
		runtime.GC()
	}
	// The last must find as much garbage as the first. Otherwise the runtime gives that memory back during the count.
	runtime.ReadMemStats(&after)
	const pageBytes = 8 << 10
	for n := after.HeapInuse; n < before.HeapInuse; n += pageBytes {
		garbage = make([]byte, pageBytes)
	}
	runtime.KeepAlive(garbage)
	runtime.GC()
}

// garbage makes what is assigned to it come from the heap.
var garbage []byte

// flushStore returns when all that was applied is in Pebble's files.
func (m *machine) flushStore() {
	wait, err := m.store.BeginCheckpoint(m.t.TempDir() + "/checkpoint")
	if err == nil {
		_, err = wait(m.t.Context())
	}
	if err != nil {
		m.t.Fatal(err)
	}
}

// measureHeapGrowth returns how far the heap is on its way from one collection to the next, from 0 to 1.
func measureHeapGrowth() float64 {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/goal:bytes"}}
	metrics.Read(s)
	live, now, goal := float64(s[0].Value.Uint64()), float64(s[1].Value.Uint64()), float64(s[2].Value.Uint64())
	return min(max((now-live)/(goal-live), 0), 1)
}
