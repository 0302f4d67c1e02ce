package archive

import (
	"sync"
	"time"

	"anabranch.dev/state"
)

// ShipperStatus is what a replica knows of its group's log in the archive.
type ShipperStatus struct {
	// Archived is the last index in the archive, or 0 while that is unknown. The replica should keep its log
	// from this entry on. It goes back if the archive is emptied.
	Archived uint64
	Since    uint64     // the archived log has no gap from this index on
	Time     state.Time // the moment of Archived
	// CaughtUp is the latest step whose applied entries are all archived by now, or else the first step. The
	// time since then is the archive's lag. A follower learns of progress a few intervals late.
	CaughtUp time.Time
	Err      error // of the last round

	Pieces, Bytes, Gaps int64 // that this shipper has written
}

// progress keeps a shipper's status for other goroutines.
type progress struct {
	mu      sync.Mutex // guards what follows
	status  ShipperStatus
	waiting []appliedMark // not archived yet, oldest first
}

type appliedMark struct {
	at    time.Time
	index uint64
}

// maxMarks cover hours. Beyond them the newest is replaced, which overstates the lag while catching up.
const maxMarks = 4096

func (p *progress) readStatus() ShipperStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status
}

func (p *progress) recordApplied(now time.Time, index uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status.CaughtUp.IsZero() {
		p.status.CaughtUp = now
	}
	kept := min(len(p.waiting), maxMarks-1)
	p.waiting = append(p.waiting[:kept], appliedMark{now, index})
}

func (p *progress) recordHead(h head) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Archived, p.status.Since, p.status.Time = h.Last, h.Since, h.Time
	for len(p.waiting) > 0 && p.waiting[0].index <= h.Last {
		p.status.CaughtUp = p.waiting[0].at
		p.waiting = p.waiting[1:]
	}
}

func (p *progress) countPiece(s Span) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Pieces++
	p.status.Bytes += s.Bytes
	if s.previous > 0 && s.First > s.previous+1 {
		p.status.Gaps++
	}
}

func (p *progress) recordOutcome(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Err = err
}
