package assembly

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// Tune sets the Go runtime's memory limit in bytes, its GC percentage and the rate of its heap profile.
// GOMEMLIMIT, GOGC and GODEBUG in the environment take precedence. The limit rises if keeping it would starve the process.
//
// It leaves GOMAXPROCS alone. A collection marks on every idle P, so with more Ps than processors
// each step of a decision would wait for the kernel's next time slice.
func Tune(memory int64) { tuneRuntime(memoryBudget{bytes: func() int64 { return memory }}) }

const (
	// GCPercent trades memory, within the limit, for fewer collections. The live heap
	// is small compared with the rows, and each collection delays decisions. It holds for
	// a live heap of up to 16 MiB; see [ChooseGCPercent].
	GCPercent      = 1600
	leastGCPercent = 400
	garbageBytes   = 256 << 20

	// MemProfileRate is how many bytes are allocated for each sample of the heap profile. A sample walks the
	// stack, so at Go's default it would delay every 25th order, and take over 1 % of the instructions.
	MemProfileRate        = 2 << 20
	defaultMemProfileRate = 512 << 10
)

// TuneResident is [Tune] with a limit on all resident memory, including what the Go
// runtime does not count: the executable, and Pebble's caches and memtables. It calls memory after each collection, under the limiter's lock.
func TuneResident(memory func() int64) { tuneRuntime(memoryBudget{bytes: memory, resident: true}) }

func tuneRuntime(budget memoryBudget) {
	processLimiter.setBudget(budget)
	if runtime.MemProfileRate == defaultMemProfileRate {
		runtime.MemProfileRate = MemProfileRate
	}
}

// ChooseGCPercent lets garbage grow to garbageBytes between collections, or to four times the
// live heap if that is more.
func ChooseGCPercent(live int64) int {
	return int(min(max(100*garbageBytes/max(live, 1), leastGCPercent), GCPercent))
}

// rampGCPercent is [ChooseGCPercent], but lets garbage reach garbageBytes, and exceed it and the live
// heap, only as the process goes on allocating. A page that is touched for the first time costs up to four
// times as much as marking it, in a virtual machine, and a short run never earns that back. With
// g bytes of garbage the cost is allocated/g × live + 4g, which is least at √(allocated × live)/2.
// Memory that is faulted in already is free to use, even beyond garbageBytes.
func rampGCPercent(live, allocated, faultedIn int64) int {
	live = max(live, 1)
	garbage := max(min(max(allocated/8, garbageBytes/4), garbageBytes), live, int64(math.Sqrt(float64(allocated)*float64(live))/2))
	ramped := min(100*garbage/live, int64(ChooseGCPercent(live)))
	return int(max(ramped, min(100*(faultedIn-live)/live, GCPercent)))
}

// memoryBudget is the memory that the process should stay below.
type memoryBudget struct {
	bytes    func() int64
	resident bool // memory outside the Go runtime counts too
}

// memoryLimiter adjusts the runtime's memory limit and GC percentage after each garbage collection. With a
// fixed limit that the heap outgrows, the runtime would collect continuously.
type memoryLimiter struct {
	start sync.Once

	mu      sync.Mutex // guards what follows
	budget  memoryBudget
	nodes   int64 // in this process; see [PrepareHeap]
	outside int64 // peak resident memory outside the Go runtime
	floor   int64 // lowest limit that leaves room between collections
	last    memoryUsage

	faultedIn int64 // bytes of the heap; see faultInReserve
}

// processLimiter is the only one, as the runtime has one limit.
var processLimiter = memoryLimiter{nodes: 1, budget: memoryBudget{bytes: func() int64 { return math.MaxInt64 }}}

func (l *memoryLimiter) setBudget(budget memoryBudget) {
	l.mu.Lock()
	l.budget = budget
	l.mu.Unlock()
	l.adjustLimit()
	l.start.Do(l.watchCollections)
}

// watchCollections runs adjustLimit after each collection, through the cleanup of an
// unreachable object.
func (l *memoryLimiter) watchCollections() {
	runtime.AddCleanup(new(*byte), func(l *memoryLimiter) {
		l.adjustLimit()
		l.watchCollections()
	}, l)
}

func (l *memoryLimiter) adjustLimit() {
	l.mu.Lock()
	defer l.mu.Unlock()
	u := readMemoryUsage()
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(l.nextLimit(u))
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(rampGCPercent(u.live/l.nodes, u.allocated/l.nodes, l.faultedIn/l.nodes))
	}
}

// nextLimit returns the budget, raised if needed so that the process can allocate a third
// of its live heap between collections. It measures actual allocation, because after a
// burst half-empty spans can use up that room.
func (l *memoryLimiter) nextLimit(u memoryUsage) int64 {
	if cycles := u.cycles - l.last.cycles; cycles > 0 {
		got, want := (u.allocated-l.last.allocated)/cycles, u.live/3
		if got < want {
			l.floor = u.inUse + want - got
		} else {
			l.floor -= (got - want) / 2
		}
		l.floor, l.last = max(l.floor, u.live+want), u
	}
	limit := l.budget.bytes()
	if l.budget.resident {
		l.outside = min(l.outside, limit/2)                               // a higher peak is from the time of a larger budget
		l.outside = max(l.outside, u.outside-max(0, l.faultedIn-u.inUse)) // the heap will grow into what is faulted in
		limit -= l.outside + limit/16                                     // for what grows until the next collection
	}
	return max(limit, l.floor)
}

// memoryUsage is a sample of the process's memory, in bytes except for cycles.
type memoryUsage struct {
	cycles, allocated int64 // since the process began
	live              int64 // of the heap, at the last collection
	inUse             int64 // what the runtime can't give back
	outside           int64 // resident, and not the runtime's
}

func readRuntimeMetric(name string) int64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}

func readMemoryUsage() memoryUsage {
	read := readRuntimeMetric
	// Sample twice, so that what the runtime maps or releases meanwhile does not count as outside.
	before := residentBytes()
	mapped := read("/memory/classes/total:bytes") - read("/memory/classes/heap/released:bytes")
	return memoryUsage{
		outside:   max(0, min(before, residentBytes())-mapped),
		inUse:     mapped - read("/memory/classes/heap/free:bytes"),
		cycles:    read("/gc/cycles/total:gc-cycles"),
		allocated: read("/gc/heap/allocs:bytes"),
		live:      read("/gc/heap/live:bytes"),
	}
}

// residentBytes returns the resident set size, or 0 on systems without /proc.
func residentBytes() int64 {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0
	}
	var size, pages int64
	if _, err := fmt.Sscan(string(text), &size, &pages); err != nil {
		return 0
	}
	return pages * int64(os.Getpagesize())
}
