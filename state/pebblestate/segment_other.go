//go:build !linux

package pebblestate

// mapSegment uses the Go heap: only on Linux does the limit of memory see what is outside it.
func mapSegment() segment { return segment{data: make([]byte, 0, maxSegmentBytes)} }

func (segment) unmap() error { return nil }

func (s segment) populate() { clear(s.data[:cap(s.data)]) }
