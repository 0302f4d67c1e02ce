package assembly

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

const (
	hugePage         = 2 << 20
	maxHugePageBytes = 4 << 30
	// hugePagePiece is small because the runtime clears, and so touches, all of an allocation
	// that begins in memory which was used before.
	hugePagePiece = 16 << 20
)

var hugePagesOnce sync.Once

// UseHugePages asks Linux to back the next bytes of the Go heap with huge pages. It suits a process
// that fills a large heap and can spare the memory: page faults and address translation are
// otherwise a tenth of its processor time. Their beginning is faulted in once events flow steadily.
// Call it before [Tune]. Only the first call counts.
func UseHugePages(bytes int64) {
	hugePagesOnce.Do(func() {
		if pieces := adviseHugePages(bytes); len(pieces) > 0 {
			go func() {
				awaitSteadyFlow(func() int64 { return readRuntimeMetric("/gc/heap/allocs:bytes") })
				processLimiter.faultInReserve(pieces, 1)
				processLimiter.adjustLimit()
			}()
		}
	})
}

// PrepareHeap is [UseHugePages] for a measurement of nodes that share this process. Each gets the bytes
// and the garbage of a process of its own, or all would be collected that much more often. The heap
// is faulted in at once, as it is in a node that has run for some seconds.
func PrepareHeap(bytes int64, nodes int) {
	hugePagesOnce.Do(func() { processLimiter.faultInReserve(adviseHugePages(bytes*int64(nodes)), nodes) })
}

// adviseHugePages returns the addresses of the pieces, in the order in which the heap grows into them.
// The runtime has no setting for it. So this allocates the range without touching it, advises the
// kernel, and frees it.
func adviseHugePages(bytes int64) (addresses []uintptr) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // each doubling would start a collection
	pieces := make([][]byte, min(bytes, maxHugePageBytes)/hugePagePiece)
	for i := range pieces {
		pieces[i] = make([]byte, hugePagePiece)
		_ = syscall.Madvise(pieces[i], syscall.MADV_HUGEPAGE) // a kernel without huge pages refuses
		addresses = append(addresses, uintptr(unsafe.Pointer(&pieces[i][0])))
	}
	runtime.KeepAlive(pieces)
	debug.FreeOSMemory()
	slices.Sort(addresses)
	return addresses
}

// collapseProgram has the program's code and constants mapped by huge pages. A single event runs
// through hundreds of small ones, each of which costs a translation. Nothing changes if the kernel refuses.
func collapseProgram() {
	program, _ := os.Executable()             // without it no mapping matches
	maps, _ := os.ReadFile("/proc/self/maps") // nor without these
	for _, at := range listHugePages(string(maps), program) {
		_, _, _ = unix.Syscall(unix.SYS_MADVISE, at, hugePage, unix.MADV_COLLAPSE)
	}
}

// listHugePages returns the addresses of the huge pages that lie within a file's read-only mappings.
func listHugePages(maps, path string) (addresses []uintptr) {
	for line := range strings.Lines(maps) {
		var from, to uintptr
		var access string
		if _, err := fmt.Sscanf(line, "%x-%x %s", &from, &to, &access); err != nil || !strings.HasPrefix(access, "r-") || !strings.HasSuffix(line, " "+path+"\n") || path == "" {
			continue
		}
		for at := (from + hugePage - 1) / hugePage * hugePage; at+hugePage <= to; at += hugePage {
			addresses = append(addresses, at)
		}
	}
	return addresses
}
