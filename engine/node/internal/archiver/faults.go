package archiver

import (
	"sync"
	"time"
)

// What the archiver can fail to do. Each completes the sentence "the node can't ...".
const (
	TaskLog      = "upload its log"
	TaskErasures = "upload erasures"
	TaskCheck    = "read the archive"
	TaskSnapshot = "upload a snapshot"
	TaskPrune    = "delete expired objects"
)

type task struct {
	kind  string
	group int // of TaskLog
}

type fault struct {
	kind  string
	err   error     // the latest
	since time.Time // of the first in a row
}

// faults knows which tasks have failed at their last attempt.
type faults struct {
	mu     sync.Mutex // guards byTask
	byTask map[task]fault
}

func (f *faults) recordOutcome(t task, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err == nil {
		delete(f.byTask, t)
		return
	}
	since := time.Now()
	if earlier, ok := f.byTask[t]; ok {
		since = earlier.since
	}
	f.byTask[t] = fault{t.kind, err, since}
}

// findFirst returns the oldest fault of the first kind that has one, or the zero fault.
func (f *faults) findFirst(kinds ...string) (oldest fault) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, kind := range kinds {
		for _, one := range f.byTask {
			if one.kind == kind && (oldest.err == nil || one.since.Before(oldest.since)) {
				oldest = one
			}
		}
		if oldest.err != nil {
			break
		}
	}
	return oldest
}
