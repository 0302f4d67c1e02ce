package assembly

import (
	"time"

	"golang.org/x/sys/unix"
)

// reserveBytes of the heap are faulted in ahead for each node. Garbage fills what the live heap leaves
// of them, and each collection that this saves would have delayed the decisions of some 40 ms.
const reserveBytes = 512 << 20

// A flow is steady if the process allocates within these bounds in each of several periods. The start
// and the end of a short backlog look like that too, but not for two seconds.
const (
	flowPeriod     = 250 * time.Millisecond
	flowPeriods    = 8
	leastFlowBytes = 256 << 10
	mostFlowBytes  = 12 << 20
)

// faultInReserve prepares the first pieces of the heap, because a page that is touched for the first
// time can stop a decision for milliseconds.
func (l *memoryLimiter) faultInReserve(pieces []uintptr, nodes int) {
	l.mu.Lock()
	l.nodes = int64(nodes)
	l.mu.Unlock()
	collapseProgram()
	for _, piece := range pieces[:min(len(pieces), nodes*(reserveBytes/hugePagePiece))] {
		if faultInPiece(piece) != nil {
			break // kernels before 5.14 refuse, and leave it to the first write
		}
		l.mu.Lock()
		l.faultedIn += hugePagePiece
		l.mu.Unlock()
	}
}

// awaitSteadyFlow spares an idle process the reserve's memory, and one that reads a backlog its time.
func awaitSteadyFlow(allocated func() int64) {
	for before, periods := allocated(), 0; periods < flowPeriods; {
		time.Sleep(flowPeriod)
		now := allocated()
		if periods++; now-before < leastFlowBytes || now-before > mostFlowBytes {
			periods = 0
		}
		before = now
	}
}

// faultInPiece has the kernel back a piece of the heap with memory, and leaves its content as it is.
func faultInPiece(piece uintptr) error {
	for at := piece; at < piece+hugePagePiece; at += hugePage { // one at a time, because the call holds a lock on the address space
		if _, _, errno := unix.Syscall(unix.SYS_MADVISE, at, hugePage, unix.MADV_POPULATE_WRITE); errno != 0 {
			return errno
		}
	}
	return nil
}
