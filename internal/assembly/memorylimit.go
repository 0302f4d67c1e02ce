package assembly

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// memoryBudget is what the process is to stay below.
type memoryBudget struct {
	bytes    int64
	resident bool // memory outside the Go runtime counts too
}

// memoryLimiter sets the runtime's memory limit anew after each collection. Under a fixed
// limit that the heap does not fit in, one collection follows the other for ever.
type memoryLimiter struct {
	start sync.Once

	mu      sync.Mutex // guards what follows
	budget  memoryBudget
	outside int64 // most that was resident outside the Go runtime
	floor   int64 // lowest limit that leaves room between collections
	last    memoryUsage
}

// processLimiter is the only one, as the runtime has one limit.
var processLimiter memoryLimiter

func (l *memoryLimiter) setBudget(budget memoryBudget) {
	l.mu.Lock()
	l.budget = budget
	l.mu.Unlock()
	l.adjustLimit()
	l.start.Do(l.watchCollections)
}

// watchCollections learns of the next collection by an object that it frees.
func (l *memoryLimiter) watchCollections() {
	runtime.AddCleanup(new(*byte), func(l *memoryLimiter) {
		l.adjustLimit()
		l.watchCollections()
	}, l)
}

func (l *memoryLimiter) adjustLimit() {
	l.mu.Lock()
	defer l.mu.Unlock()
	debug.SetMemoryLimit(l.nextLimit(readMemoryUsage()))
}

// nextLimit is the budget, or as much more as lets the process allocate a third of its
// live heap between two collections. It goes by what could be allocated, not by the live
// heap alone: after a burst, half-empty spans may take more than that.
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
	limit := l.budget.bytes
	if l.budget.resident {
		l.outside = max(l.outside, u.outside)
		limit -= l.outside + limit/16 // for what grows until the next collection
	}
	return max(limit, l.floor)
}

// memoryUsage is in bytes, but for cycles.
type memoryUsage struct {
	cycles, allocated int64 // since the process began
	live              int64 // of the heap, at the last collection
	inUse             int64 // what the runtime can't give back
	outside           int64 // resident, and not the runtime's
}

func readMemoryUsage() memoryUsage {
	read := func(name string) int64 {
		sample := []metrics.Sample{{Name: name}}
		metrics.Read(sample)
		return int64(sample[0].Value.Uint64())
	}
	// The runtime maps and releases meanwhile, which must not be taken for another's memory.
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

// residentBytes is the process's resident set, 0 on systems that don't tell it as Linux does.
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
