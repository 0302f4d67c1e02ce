package archive

import (
	"sync"

	"anabranch.dev/state"
)

// ShipperStatus is what a replica knows of its group's log in the archive.
type ShipperStatus struct {
	// Archived is the last index in the archive, or 0 while that is unknown. The replica should keep its log
	// from this entry on. It goes back if the archive is emptied.
	Archived uint64
	Since    uint64     // the archived log has no gap from this index on
	Time     state.Time // the moment of Archived
	Err      error      // of the last round

	Pieces, Bytes, Gaps int64 // that this shipper has written
}

// progress keeps a shipper's status for other goroutines.
type progress struct {
	mu     sync.Mutex // guards status
	status ShipperStatus
}

func (p *progress) readStatus() ShipperStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status
}

func (p *progress) recordHead(h head) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Archived, p.status.Since, p.status.Time = h.Last, h.Since, h.Time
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
