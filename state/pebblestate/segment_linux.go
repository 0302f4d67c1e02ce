package pebblestate

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"anabranch.dev/state"
)

// mapSegment maps memory, on request a huge page, outside the Go heap. On the heap, segments would raise the
// collector's target, and garbage would grow onto pages that must be faulted in.
func mapSegment(huge bool) segment {
	// Twice the size has an aligned page in it; the rest is never touched.
	mapping, err := syscall.Mmap(-1, 0, 2*maxSegmentBytes, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_NORESERVE)
	if err != nil {
		state.Faultf("map memory for rows: %w", err)
	}
	if huge {
		_ = syscall.Madvise(mapping, syscall.MADV_HUGEPAGE) // a kernel without huge pages refuses, and uses small ones
	}
	at := -uintptr(unsafe.Pointer(&mapping[0])) % maxSegmentBytes
	return segment{data: mapping[at : at : at+maxSegmentBytes], mapping: mapping}
}

func (s segment) unmap() error {
	if s.mapping == nil {
		return nil
	}
	return syscall.Munmap(s.mapping)
}

// populate faults a part of the segment in by a system call, during which the runtime need not wait
// for this goroutine. Kernels before 5.14 refuse, and leave it to the first write.
func (s segment) populate(from, to int) {
	_ = syscall.Madvise(s.data[from:to], unix.MADV_POPULATE_WRITE)
}
