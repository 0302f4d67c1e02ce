package assembly

import (
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

const maxHugePageBytes = 4 << 30

var hugePagesOnce sync.Once

// UseHugePages asks Linux to back the next bytes of the Go heap with huge pages. It suits a process
// that fills a large heap and can spare the memory: page faults and address translation are
// otherwise a tenth of its processor time. Call it before [Tune]. Only the first call counts.
//
// The runtime has no setting for it. So this allocates the range without touching it, advises the
// kernel, and frees it; the heap then grows into it.
func UseHugePages(bytes int64) {
	hugePagesOnce.Do(func() {
		var addresses []uintptr
		pieces := make([][]byte, min(bytes, maxHugePageBytes)/hugePagePiece)
		for i := range pieces {
			pieces[i] = make([]byte, hugePagePiece)
			_ = syscall.Madvise(pieces[i], syscall.MADV_HUGEPAGE) // a kernel without huge pages refuses
			addresses = append(addresses, uintptr(unsafe.Pointer(&pieces[i][0])))
		}
		runtime.KeepAlive(pieces)
		debug.FreeOSMemory()
		slices.Sort(addresses) // the heap takes the lowest free one
		processLimiter.setReserve(addresses)
	})
}

// faultInPieces has the kernel back pieces of the heap with memory, and leaves their content as it is.
// Kernels before 5.14 refuse, and leave it to the first write.
func faultInPieces(addresses []uintptr) {
	const hugePage = 2 << 20 // one at a time, because the call holds a lock on the address space
	for _, piece := range addresses {
		for at := piece; at < piece+hugePagePiece; at += hugePage {
			_, _, _ = unix.Syscall(unix.SYS_MADVISE, at, hugePage, unix.MADV_POPULATE_WRITE)
		}
	}
}
