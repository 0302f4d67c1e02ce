package pebblestate

import (
	"runtime"
	"time"
)

// slicer divides a goroutine's background work, so that it keeps no processor from the apply goroutine for
// long. A thread that wakes on a busy processor may wait there for milliseconds, even if another
// is idle. The zero value only yields to other goroutines.
type slicer struct {
	mayRest func() bool // is asked after each slice; nil means no
	began   time.Time   // of this slice
	steps   int
}

const (
	sliceTime = 200 * time.Microsecond
	restTime  = 800 * time.Microsecond
)

func newSlicer(mayRest func() bool) slicer { return slicer{mayRest: mayRest, began: time.Now()} }

// countStep is called for each row.
func (s *slicer) countStep() {
	s.steps++
	if s.steps%32 == 0 {
		s.giveWay()
	}
}

func (s *slicer) giveWay() {
	switch {
	case s.mayRest != nil:
		s.endSliceIfDue()
	case s.steps%256 == 0:
		runtime.Gosched()
	}
}

func (s *slicer) endSliceIfDue() {
	if time.Since(s.began) < sliceTime {
		return
	}
	if s.mayRest() {
		time.Sleep(restTime)
	} else {
		runtime.Gosched()
	}
	s.began = time.Now()
}
