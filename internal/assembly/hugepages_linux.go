package assembly

import (
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
	"unsafe"
)

const (
	maxHugePageBytes = 4 << 30
	// hugePagePiece is small because the runtime clears, and so touches, all of an allocation
	// that begins in memory which was used before.
	hugePagePiece = 16 << 20
)

var hugePagesOnce sync.Once

// UseHugePages asks Linux to back the next bytes of the Go heap with huge pages. It suits a process
// that fills a large heap and can spare the memory: page faults and address translation are
// otherwise a tenth of its processor time. A goroutine faults their beginning in when that pays.
// Call it before [Tune]. Only the first call counts.
func UseHugePages(bytes int64) {
	hugePagesOnce.Do(func() {
		pieces := adviseHugePages(bytes)
		go processLimiter.faultInReserve(pieces)
	})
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
