package archive

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"anabranch.dev/state"
)

// ReplicaLog is a replica's log, as a [Shipper] reads it.
type ReplicaLog interface {
	// Bounds returns the first index that the replica still has, and the last that it has applied. If it has
	// none of these entries, first is above last.
	Bounds() (first, last uint64, err error)
	// ReadEntry returns an encoded core.Entry, or nothing for an entry of Raft's own. The bytes need to
	// last only until the next call.
	ReadEntry(index uint64) ([]byte, error)
	// Digests returns the latest digests, oldest first.
	Digests() []Digest
}

// Role is what a replica is in its group. A wrong one costs time, or declares a gap too early.
type Role int

// The roles.
const (
	Follower   Role = iota
	Leader          // waits for its followers before it declares a gap
	SoleLeader      // has no followers
)

// ShipperConfig configures a [Shipper]. Log is required.
type ShipperConfig struct {
	Group int
	Log   ReplicaLog
	// Interval is the time between a leader's pieces, and the unit of all other waits. Default 2 seconds.
	Interval time.Duration
	// PieceBytes of entries end a piece. Default 4 MiB.
	PieceBytes int
	// UploadErasures passes the replica's waiting erasures to [Writer.PutErasures]. It is called before each
	// piece, once its entries are chosen, so that no entry is archived without its erasures. May be nil.
	UploadErasures func(ctx context.Context) error
	// MayHaveLegacyNodes reports whether nodes of 0.4.0 can still run in the cluster. They don't read marks, so the
	// head object is then overwritten after each piece. May be nil.
	MayHaveLegacyNodes func() bool
}

// Waits, in intervals.
const (
	followerPoll  = 2   // between a follower's looks at the head
	takeoverAfter = 4   // of a head that stands still, until a follower ships
	gapAfter      = 12  // of a head that stands still, until the leader gives up the entries that it lacks
	claimEvery    = 30  // between looks at the root
	refreshEvery  = 900 // between writes of the head object
)

// Shipper copies one replica's log to the archive. Every round begins at the head in the store, so a new
// leader and a restart need no handling of their own.
//
// Only [Shipper.Status] may be called beside another method.
type Shipper struct {
	cfg      ShipperConfig
	writer   *Writer
	id       logID
	builder  pieceBuilder
	progress progress

	role      Role      // at the last round
	lastRound time.Time // when that began
	nextRound time.Time
	claimed   time.Time // when the root was last checked

	seenLast     uint64    // the head's index at the last round
	stalledSince time.Time // since when the head has stood there although the replica is elsewhere, or zero

	written         head   // as of the last piece that this shipper wrote
	erasureUploads  uint64 // the writer's count at that time
	lacksMark       bool   // the write of that piece's mark has failed
	needsHeadObject bool   // the head object must be written before the next piece
}

// NewShipper returns the shipper of one replica.
func (w *Writer) NewShipper(c ShipperConfig) *Shipper {
	c.Interval = cmp.Or(c.Interval, 2*time.Second)
	c.PieceBytes = cmp.Or(c.PieceBytes, 4<<20)
	builder := pieceBuilder{log: c.Log, limit: c.PieceBytes, codec: w.objects.Load().codec}
	return &Shipper{cfg: c, writer: w, id: logID{w.timeline, c.Group}, builder: builder}
}

// Status never waits for the store.
func (s *Shipper) Status() ShipperStatus { return s.progress.readStatus() }

// Step ships at most one piece, and returns how long to wait for the next step: 0 while it is behind. An
// earlier step does nothing unless the role has changed. After an error, go on stepping.
func (s *Shipper) Step(ctx context.Context, now time.Time, role Role) (wait time.Duration, err error) {
	if role == s.role && now.Before(s.nextRound) && !now.Before(s.lastRound) {
		return s.nextRound.Sub(now), nil
	}
	result, err := s.runRound(ctx, now, role)
	switch {
	case result == shippedPart:
		wait = 0
	case result == shippedNothing && role == Follower:
		wait = followerPoll * s.cfg.Interval
	default:
		wait = s.cfg.Interval
	}
	s.role, s.lastRound, s.nextRound = role, now, now.Add(wait)
	return wait, err
}

// Flush ships all that the replica can add, as a leader would. It is for an orderly stop.
func (s *Shipper) Flush(ctx context.Context, now time.Time) error {
	for {
		s.stalledSince = time.Time{} // declaring a gap is left to the replicas that stay
		result, err := s.runRound(ctx, now, Leader)
		if result != shippedPart {
			return err
		}
	}
}

type roundResult int

const (
	shippedNothing roundResult = iota
	shippedPart
	shippedAll
)

func (s *Shipper) runRound(ctx context.Context, now time.Time, role Role) (roundResult, error) {
	result, err := s.shipIfNeeded(ctx, now, role)
	if err != nil {
		err = fmt.Errorf("group %d: %w", s.cfg.Group, err)
	}
	s.progress.recordOutcome(err)
	return result, err
}

func (s *Shipper) shipIfNeeded(ctx context.Context, now time.Time, role Role) (roundResult, error) {
	first, last, err := s.cfg.Log.Bounds()
	if err != nil {
		return shippedNothing, err
	}
	first = max(first, 1)
	h, err := s.findHead(ctx, now, first, last)
	if err == nil && role == Leader && h.hasGapBefore(first) {
		// A full store answers reads. Only a write shows that the followers could fill the gap meanwhile.
		err = s.writer.writeProbe(ctx, now)
	}
	if err != nil {
		s.stalledSince = time.Time{} // the other replicas may have had no chance either
		return shippedNothing, err
	}
	stalled := s.countStalledIntervals(now, h.Last, last)
	if h.Last > last && role != Follower {
		// A new leader is behind for a moment. One that stays behind has lost entries that were committed.
		if stalled >= gapAfter {
			return shippedNothing, fmt.Errorf("%w: the archive reaches entry %d, but the leader's log ends at %d; %s",
				ErrForked, h.Last, last, forkedAdvice)
		}
		return shippedNothing, nil
	}
	s.progress.recordHead(h)
	from := max(first, h.Last+1)
	if from > last || !s.mayShip(role, h, from, stalled) {
		return shippedNothing, nil
	}
	err = s.shipPiece(ctx, now, h, from, last)
	switch {
	case err != nil:
		return shippedNothing, err
	case s.written.Last < last:
		return shippedPart, nil
	}
	return shippedAll, nil
}

// mayShip reports whether it is this replica's turn to ship from an index on.
func (s *Shipper) mayShip(role Role, h head, from uint64, stalledIntervals int) bool {
	if h.hasGapBefore(from) {
		return role == SoleLeader || role == Leader && stalledIntervals >= gapAfter
	}
	// A follower that has taken over goes on until another replica writes the head.
	hasTakenOver := s.role == Follower && h.Last > 0 && h == s.written
	return role != Follower || hasTakenOver || stalledIntervals >= takeoverAfter
}

// countStalledIntervals returns for how long the head has not moved although it is not where the replica is.
func (s *Shipper) countStalledIntervals(now time.Time, archived, applied uint64) int {
	if archived == applied {
		s.stalledSince = time.Time{}
		return 0
	}
	if archived != s.seenLast || s.stalledSince.IsZero() || now.Before(s.stalledSince) {
		s.seenLast, s.stalledSince = archived, now
	}
	return int(now.Sub(s.stalledSince) / s.cfg.Interval)
}

// shipPiece writes erasures, a piece and the head, in this order.
func (s *Shipper) shipPiece(ctx context.Context, now time.Time, h head, from, last uint64) error {
	// A head proves nothing: the last round may have written it where the archive's mount had just vanished.
	objects, err := s.writer.claimArchive(ctx)
	if err != nil {
		return err
	}
	if s.cfg.UploadErasures != nil {
		if err := s.cfg.UploadErasures(ctx); err != nil {
			return err
		}
	}
	uploads := s.writer.erasureUploads.Load()
	if h != s.written || h.Begun == 0 || uploads != s.erasureUploads {
		if err := objects.countErasures(ctx, s.id, &h); err != nil {
			return err
		}
	}
	writeHead := objects.writeMark
	if s.isHeadObjectDue(h, now) {
		writeHead = objects.writeMarkAndHeadObject
	}
	h.Written = state.TimeOf(now)
	h.Begun = cmp.Or(h.Begun, h.Written)
	if s.needsHeadObject { // so that pieces without a head are always damage
		h.IsExpired = false
		if err := objects.writeMarkAndHeadObject(ctx, s.id, h); err != nil {
			return err
		}
	}
	span, content, err := s.builder.buildPiece(&h, from, last)
	if err != nil {
		return err
	}
	_, err = objects.writeData(ctx, s.id.pieceName(span), content)
	if err != nil {
		return err
	}
	s.progress.countPiece(span)
	s.written, s.erasureUploads = h, uploads
	if err := writeHead(ctx, s.id, h); err != nil {
		s.lacksMark = true
		return err
	}
	s.progress.recordHead(h)
	return nil
}
