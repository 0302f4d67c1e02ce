package sim

import (
	"context"

	"anabranch.dev/engine/archive"
	"anabranch.dev/internal/lib/feature"
)

// spool is what a replica keeps for the archive. It implements [archive.ReplicaLog].
type spool struct {
	a        *archiver
	r        *replica
	erasures []archive.Erasure // they outlast a crash
	shipper  *archive.Shipper  // it does not
	restarts int               // of the replica, when the shipper was made
}

func (a *archiver) ensureSpool(r *replica) *spool {
	if a.spools[r] == nil {
		a.spools[r] = &spool{a: a, r: r}
	}
	return a.spools[r]
}

func (s *spool) stepShipper() {
	if s.shipper == nil || s.restarts != s.r.restarts {
		s.restarts = s.r.restarts
		s.shipper = s.a.writer.NewShipper(archive.ShipperConfig{Group: s.r.g.id, Log: s, Interval: shipInterval, PieceBytes: pieceBytes,
			UploadErasures:     s.uploadErasures,
			MayHaveLegacyNodes: func() bool { return s.r.core.Level() < feature.ArchiveMarks }})
	}
	w, role, before := s.a.w, archive.Follower, s.shipper.Status()
	// A stall lasts many of these short intervals, and a leader that stays behind so long rightly raises an alarm.
	if s.r.lead.isActive() && s.r.applied == len(s.r.g.results) { // it may be deposed
		role = archive.Leader
	}
	s.a.checkError(s.uploadErasures(context.Background()))
	for {
		wait, err := s.shipper.Step(context.Background(), w.now.Wall(), role)
		s.a.checkError(err)
		if wait > 0 {
			break
		}
	}
	switch after := s.shipper.Status(); {
	case after.Gaps > before.Gaps:
		w.countPath("gap in the archive")
	case after.Pieces > before.Pieces && role == archive.Follower:
		w.countPath("follower ships")
	}
}

func (s *spool) uploadErasures(ctx context.Context) error {
	if err := s.a.writer.PutErasures(ctx, s.erasures); err != nil {
		return err
	}
	s.erasures = nil
	return nil
}

// Bounds gives each replica of a group another length, so that a follower may have what its leader lacks.
func (s *spool) Bounds() (first, last uint64, err error) {
	kept := spoolEntries + s.r.id*spoolEntries/2
	return uint64(max(s.r.g.base.index, s.r.applied-kept) + 1), uint64(s.r.applied), nil
}

func (s *spool) ReadEntry(index uint64) ([]byte, error) { return s.r.g.log[index-1].bytes, nil }

func (s *spool) Digests() (digests []archive.Digest) {
	for index := digestEvery; index <= s.r.applied; index += digestEvery {
		digests = append(digests, archive.Digest{Index: uint64(index), Sum: s.r.g.results[index-1].digest})
	}
	return digests
}
