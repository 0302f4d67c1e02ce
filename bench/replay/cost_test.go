package replay

import (
	"flag"
	"fmt"
	"runtime"
	"runtime/debug"
	"testing"

	"anabranch.dev/bench/cost/callgrind"
	"anabranch.dev/internal/app/assembly"
)

var (
	costEvents = flag.Int("cost.events", 0, "how many events TestCost counts")
	costWarmup = flag.Int("cost.warmup", 0, "how many it applies first, besides the load's own warm-up")
	flushEvery = flag.Duration("cost.flush", 0, "longest wall time between the store's runs; 0: as in production")
)

// TestCost is what bench/cost runs under valgrind: a load of [BenchmarkCore], set up once.
// The count begins with nothing left to write or to collect. It takes in the making of the
// entries, and ends when the store's writer has stopped.
//
// The collector is off meanwhile. When it would start depends on timing, so one collection would fall
// in or out of the count by chance. The allocated bytes stand for its work instead.
func TestCost(t *testing.T) {
	if *costEvents == 0 {
		t.Skip("for go run ./bench/cost")
	}
	runtime.MemProfileRate = assembly.MemProfileRate
	for _, load := range eventLoads {
		t.Run(load.name, func(t *testing.T) {
			defer debug.SetGCPercent(debug.SetGCPercent(assembly.GCPercent))
			load.warmup += *costWarmup
			m := startLoad(t, load, *costEvents)
			m.flushStore()
			stored := m.store.Stats()
			stopCollector()

			callgrind.Start()
			work := m.prepareNext(*costEvents)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			work()
			m.awaitWriter()
			awaited := m.store.Stats()
			m.stop()
			runtime.ReadMemStats(&after)
			callgrind.Dump()
			callgrind.Stop()

			m.checkApplied()
			closed := m.store.Stats()
			if closed.BatchBytes != awaited.BatchBytes {
				t.Errorf("%d bytes were stored only at the end: BenchmarkCore misses them", closed.BatchBytes-awaited.BatchBytes)
			}
			if collections := after.NumGC - before.NumGC; collections > 0 {
				t.Errorf("%d collections fell into the count; want none", collections)
			}
			fmt.Printf("cost: %d allocations of %d bytes, %d rows of %d bytes\n",
				after.Mallocs-before.Mallocs, after.TotalAlloc-before.TotalAlloc, closed.Rows-stored.Rows, closed.BatchBytes-stored.BatchBytes)
		})
	}
}

// stopCollector switches the collector off, and leaves it nothing to do in the background.
func stopCollector() {
	debug.SetGCPercent(-1)
	// A sync.Pool keeps its objects through one collection. After two, all are empty, whenever the last one of the set-up was.
	runtime.GC()
	// The second also returns the free memory, which the runtime would otherwise do bit by bit during the count.
	debug.FreeOSMemory()
}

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
