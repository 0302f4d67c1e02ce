package assembly

import (
	"bytes"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"syscall"
	"testing"

	"anabranch.dev/engine/node"
	"anabranch.dev/internal/testing/tier"
)

// inOwnProcess runs a test again in a process whose runtime it may tune, and is true there.
func inOwnProcess(t *testing.T) bool {
	t.Helper()
	if os.Getenv("ANABRANCH_TEST_TUNED") != "" {
		return true
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	// On one thread, how often garbage is collected does not depend on the machine's other work.
	cmd.Env = append(os.Environ(), "ANABRANCH_TEST_TUNED=1", "GOMAXPROCS=1", "GOMEMLIMIT=", "GOGC=")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

// allocate makes pages that are resident.
func allocate(mib int) [][]byte {
	pages := make([][]byte, mib<<8)
	for i := range pages {
		pages[i] = make([]byte, 4<<10)
		pages[i][0] = 1
	}
	return pages
}

var garbage []byte

// makeGarbage returns how many collections it has caused.
func makeGarbage(mib int) int64 {
	before := readMemoryUsage().cycles
	for range mib {
		for range 16 {
			garbage = bytes.Repeat([]byte{1}, 64<<10) // fits in no gap between pages
			runtime.Gosched()
		}
	}
	return readMemoryUsage().cycles - before
}

func TestMemoryLimitYieldsAndReturns(t *testing.T) {
	if !inOwnProcess(t) {
		return
	}
	const limit = 64 << 20
	Tune(limit)
	live := allocate(128)
	for i := 0; i < len(live); i += 2 {
		live[i] = nil // leaves spans half empty
	}
	if n := makeGarbage(300); n > 40 {
		t.Errorf("%d collections for 300 MiB of garbage beside 64 MiB that live; want about 15", n)
	}
	runtime.KeepAlive(live)
	runtime.KeepAlive(garbage)
	for i := 0; debug.SetMemoryLimit(-1) != limit; i++ {
		if makeGarbage(100); i == 50 {
			t.Fatalf("limit with an empty heap = %d; want %d", debug.SetMemoryLimit(-1), limit)
		}
	}
}

func TestResidentBudgetCountsMemoryOutsideGo(t *testing.T) {
	if runtime.GOOS != "linux" {
		tier.SkipHere(t, "only Linux tells the resident set")
	}
	if !inOwnProcess(t) {
		return
	}
	const budget = 256 << 20
	TuneResident(func() int64 { return budget })
	cache, err := syscall.Mmap(-1, 0, 96<<20, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	clear(cache)
	live := allocate(56)
	makeGarbage(400)
	if got := residentBytes(); got > budget || got < int64(len(cache)) {
		t.Errorf("%d MiB are resident; want at most %d", got>>20, budget>>20)
	}
	runtime.KeepAlive(live)
}

func TestGarbageGrowsToItsSizeWithinBounds(t *testing.T) {
	for live, want := range map[int64]int{0: 1600, 16 << 20: 1600, 32 << 20: 800, 64 << 20: 400, 8 << 30: 400} {
		if got := ChooseGCPercent(live); got != want {
			t.Errorf("ChooseGCPercent(%d) = %d; want %d", live, got, want)
		}
	}
}

func TestGarbageGrowsWithWhatWasAllocated(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30
	for _, c := range []struct {
		live, allocated int64
		want            int
	}{{0, 0, 1600}, {32 * mib, 32 * mib, 200}, {32 * mib, gib, 400}, {32 * mib, 2 * gib, 800}, {128 * mib, 2 * gib, 200}, {gib, gib, 100}, {gib, 16 * gib, 200}, {gib, 64 * gib, 400}, {gib, 1 << 60, 400}} {
		if got := rampGCPercent(c.live, c.allocated, 0); got != c.want {
			t.Errorf("rampGCPercent(%d, %d) = %d; want %d", c.live, c.allocated, got, c.want)
		}
	}
}

func TestGarbageFillsMemoryThatIsFaultedIn(t *testing.T) {
	const live = 32 << 20
	for faultedIn, want := range map[int64]int{4 * live: 300, 12 * live: 1100, 32 * live: GCPercent} {
		if got := rampGCPercent(live, live, faultedIn); got != want {
			t.Errorf("GC percentage with %d MiB faulted in = %d; want %d", faultedIn>>20, got, want)
		}
	}
}

func TestOnlyAReplayWithMuchMemoryWritesLargerRuns(t *testing.T) {
	for _, c := range []struct {
		clock     string
		hot, want int64
	}{{node.ClockWall, 2 << 30, 0}, {node.ClockReplay, 64 << 20, 0}, {node.ClockReplay, 1 << 30, 128 << 20}, {node.ClockReplay, 8 << 30, 256 << 20}} {
		cfg := Config{Clock: c.clock}
		if got := cfg.storeOptions(node.StoreOptions{HotMemory: c.hot}).FlushBytes; got != c.want {
			t.Errorf("%s clock, %d bytes for rows: FlushBytes = %d; want %d", c.clock, c.hot, got, c.want)
		}
	}
}

// A node that has given groups away no longer has their rows outside the heap.
func TestLimitForgetsThePeakOfALargerBudget(t *testing.T) {
	budget := int64(64 << 30)
	l := &memoryLimiter{nodes: 1, budget: memoryBudget{bytes: func() int64 { return budget }, resident: true}}
	l.nextLimit(memoryUsage{outside: 24 << 30})
	budget = 16 << 30
	if got := l.nextLimit(memoryUsage{outside: 6 << 30}); got < 7<<30 || got > 10<<30 {
		t.Errorf("nextLimit() = %d MiB; want most of the 10 GiB that the rows leave", got>>20)
	}
}
