//go:build !linux

package pebblestate

// mapSegment uses the Go heap: only on Linux does the node's memory limit count mapped memory.
func mapSegment(bool) segment { return segment{data: make([]byte, 0, maxSegmentBytes)} }

func (segment) unmap() error { return nil }

func (s segment) populate(from, to int) { clear(s.data[from:to]) }
