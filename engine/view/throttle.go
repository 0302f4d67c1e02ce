package view

import (
	"runtime"
	"time"
)

// Throttle divides background work into short slices while the node is deciding. A thread that wakes on
// a busy processor may wait there for milliseconds, even if another is idle.
type Throttle struct {
	applied func() uint64
	seen    uint64
	busy    time.Time // when applied was last seen to grow
	began   time.Time // of this slice
}

const (
	sliceTime = 200 * time.Microsecond
	idleAfter = 100 * time.Millisecond // without an entry
)

// NewThrottle takes a number that grows whenever the node applies an entry.
func NewThrottle(applied func() uint64) *Throttle {
	return &Throttle{applied: applied, seen: applied(), began: time.Now()}
}

// RestIfDue is called between small steps. At the end of a slice it sleeps, unless the node is idle. After a slice that
// has run over, it sleeps so much longer, up to longest.
func (t *Throttle) RestIfDue(rest, longest time.Duration) {
	took := time.Since(t.began)
	if took < sliceTime {
		return
	}
	t.noteEntries()
	if rest > 0 && t.isDeciding() {
		time.Sleep(min(rest*took/sliceTime, longest))
	} else {
		runtime.Gosched()
	}
	t.began = time.Now()
}

func (t *Throttle) noteEntries() {
	if applied := t.applied(); applied != t.seen {
		t.seen, t.busy = applied, time.Now()
	}
}

func (t *Throttle) isDeciding() bool { return time.Since(t.busy) < idleAfter }

// idleScanSlice is the slice of a scan while the node is idle; an entry ends it early. Each yield wakes another
// thread, and may move the scan away from its processor's cache.
const idleScanSlice = 4 * time.Millisecond

// scanRest leaves a scan about a sixth of a processor.
const scanRest = 800 * time.Microsecond

// RestInScan is [Throttle.RestIfDue] for a report.
func (t *Throttle) RestInScan() {
	took := time.Since(t.began)
	if took < sliceTime {
		return
	}
	t.noteEntries()
	if took >= idleScanSlice || t.isDeciding() {
		t.RestIfDue(scanRest, scanRest)
	}
}
