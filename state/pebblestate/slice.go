package pebblestate

import (
	"runtime"
	"time"
)

// slicer divides the writer's work, so that it keeps no processor from the apply goroutine for
// long. A thread that wakes on a busy processor may wait there for milliseconds, even if another
// is idle. The zero value only yields to other goroutines.
type slicer struct {
	until     time.Time   // up to then the writer may rest between slices; zero if it must not
	isAwaited func() bool // somebody has begun to wait for the writer
	began     time.Time   // of this slice
	steps     int
}

const (
	sliceTime = 200 * time.Microsecond
	restTime  = 800 * time.Microsecond
)

// allowRests lets the writer rest for a time, unless somebody waits for it before then.
func (s *slicer) allowRests(within time.Duration, isAwaited func() bool) {
	now := time.Now()
	*s = slicer{until: now.Add(within), isAwaited: isAwaited, began: now}
}

// countStep is called for each row.
func (s *slicer) countStep() {
	if s.steps++; s.steps%32 == 0 {
		s.endSliceIfDue()
	}
}

func (s *slicer) endSliceIfDue() {
	if s.until.IsZero() {
		if s.steps%256 == 0 {
			runtime.Gosched()
		}
		return
	}
	switch now := time.Now(); {
	case now.Sub(s.began) < sliceTime:
	case now.After(s.until) || s.isAwaited():
		*s = slicer{}
	default:
		time.Sleep(restTime)
		s.began = time.Now()
	}
}
