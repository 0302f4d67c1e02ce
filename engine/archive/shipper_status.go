package archive

import "sync"

// ShipperStatus is what a replica knows of its group's log in the archive.
type ShipperStatus struct {
	// Archived is the last index in the archive, or 0 while that is unknown. The replica should keep its log
	// from this entry on. It goes back if the archive is emptied.
	Archived uint64
	Since    uint64 // the archived log has no gap from this index on
	Err      error  // of the last round

	Pieces, Gaps int64 // that this shipper has written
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
	p.status.Archived, p.status.Since = h.Last, h.Since
}

func (p *progress) countPiece(s Span) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Pieces++
	if s.previous > 0 && s.First > s.previous+1 {
		p.status.Gaps++
	}
}

func (p *progress) recordOutcome(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Err = err
}
