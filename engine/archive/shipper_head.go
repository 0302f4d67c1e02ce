package archive

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// findHead returns where the archived log ends, once it is known to be the log of this replica.
func (s *Shipper) findHead(ctx context.Context, now time.Time, first, last uint64) (head, error) {
	if now.Sub(s.claimed).Abs() >= claimEvery*s.cfg.Interval {
		if _, err := s.writer.claimArchive(ctx); err != nil {
			return head{}, err
		}
		s.claimed = now
	}
	objects := s.writer.objects.Load()
	h, err := objects.readHead(ctx, s.id)
	isLost := errors.Is(err, ErrMissing) || errors.Is(err, ErrDamaged)
	if isLost { // the log is new, or the archive was emptied
		objects, err = s.writer.claimArchive(ctx)
	}
	if err != nil {
		return head{}, err
	}
	s.needsHeadObject = isLost || h.IsExpired
	if s.lacksMark && h.Begun == s.written.Begun && h.Last < s.written.Last {
		// Otherwise the entries of the last piece would be uploaded again in every round.
		h = s.written
		if err := objects.writeMark(ctx, s.id, h); err != nil {
			return head{}, err
		}
	}
	s.lacksMark = false
	if err := s.checkSameLog(h, first, last); err != nil {
		return head{}, err
	}
	if !isLost && first <= h.Last+1 {
		return h, nil
	}
	// What looks like a gap may be a head that says too little.
	spans, err := objects.listSpans(ctx, s.id, h.Last)
	for _, span := range spans {
		h.advanceOver(span)
	}
	return h, err
}

const forkedAdvice = "if data directories were copied or rolled back, give the cluster a new archive"

func (s *Shipper) checkSameLog(h head, first, last uint64) error {
	if first <= h.CheckedIndex && h.CheckedIndex <= last && h != s.written {
		data, err := s.cfg.Log.ReadEntry(h.CheckedIndex)
		if err != nil {
			return fmt.Errorf("read entry %d: %w", h.CheckedIndex, err)
		}
		if computeChecksum(data) != h.Checksum {
			err := fmt.Errorf("%w: entry %d of %s differs; %s", ErrForked, h.CheckedIndex, s.id, forkedAdvice)
			s.writer.forked.Store(&err)
		}
	}
	return s.writer.checkNotForked()
}

// isHeadObjectDue reports whether the piece after h also updates the head object. The first piece of each period does,
// whichever replica ships it. So restarts add no versions, and a locked bucket gets one attempt in each period.
func (s *Shipper) isHeadObjectDue(h head, now time.Time) bool {
	if s.cfg.MayHaveLegacyNodes != nil && s.cfg.MayHaveLegacyNodes() {
		return true
	}
	return h.Written.Wall().Before(now.Truncate(refreshEvery * s.cfg.Interval))
}
