package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"anabranch.dev/state"
)

// head says how far a log is archived at least. It is written as a mark before the first piece and after every
// piece. A failed write makes it say less, but nothing wrong.
type head struct {
	Since uint64     `json:"since"` // the log has no gap from this index on
	Last  uint64     `json:"last"`
	Time  state.Time `json:"time"` // the moment of Last

	// The last entry with data, by which a replica recognises its own history.
	CheckedIndex uint64 `json:"checked_index"`
	Checksum     uint32 `json:"checksum"`

	// The log has at least this many objects of erasures, up to the one of that name.
	Erasures    int    `json:"erasures"`
	LastErasure string `json:"last_erasure"`

	// Wall times of the writers.
	Begun   state.Time `json:"begun"`
	Written state.Time `json:"written"`

	IsExpired bool `json:"expired,omitempty"` // the whole timeline was pruned
}

// headObject is the one object of a log with a fixed name. It records that the log exists, and is never deleted.
// It is refreshed twice an hour, so that it shows the loss of a log's newest pieces even if their marks are lost too.
//
// Release 0.4.0 has no marks. It overwrites this object after every piece, and reads the head only from here.
type headObject struct {
	head
	HasMarks bool `json:"has_marks,omitempty"` // if so, a log without any mark is damaged
}

// readHead returns the newest mark or the head object, whichever is further. If one of the two is missing or unusable,
// it returns what the other says together with the error.
func (s *sealedStore) readHead(ctx context.Context, id logID) (head, error) {
	var found headObject
	objectErr := s.readJSON(ctx, id.headName(), &found)
	if objectErr != nil && !isAbsentOrUnusable(objectErr) {
		return head{}, objectErr
	}
	newest, err := s.findNewestMark(ctx, id)
	switch {
	case err != nil:
		return head{}, err
	case newest.Name == "" && found.HasMarks:
		return found.head, fmt.Errorf("%s: %w: the log has no progress marker, "+
			"the object that records how far the log was archived", id.markDir(), ErrMissing)
	case newest.Name == "":
		return found.head, objectErr
	}
	var mark head
	markErr := s.readJSON(ctx, newest.Name, &mark)
	if markErr == nil && mark.Last >= found.Last {
		wasPrunedByLegacyNode := found.IsExpired && !found.HasMarks
		mark.IsExpired = mark.IsExpired || wasPrunedByLegacyNode
		found.head = mark
	}
	return found.head, cmp.Or(markErr, objectErr)
}

// readUsableHead is for snapshots. They must continue even if a locked bucket keeps a damaged head object.
func (s *sealedStore) readUsableHead(ctx context.Context, id logID) (head, error) {
	found, err := s.readHead(ctx, id)
	if errors.Is(err, ErrDamaged) && found.Last > 0 {
		return found, nil
	}
	return found, err
}

func isAbsentOrUnusable(err error) bool { return errors.Is(err, ErrMissing) || IsUnusable(err) }

// writeMarkAndHeadObject succeeds in a bucket that forbids overwrites too. An existing head object then stays as it is.
func (s *sealedStore) writeMarkAndHeadObject(ctx context.Context, id logID, h head) error {
	if err := s.writeMark(ctx, id, h); err != nil {
		return err
	}
	return s.writeJSON(ctx, id.headName(), headObject{head: h, HasMarks: true})
}

// hasGapBefore reports whether a piece that begins at an index would leave entries out.
func (h *head) hasGapBefore(index uint64) bool { return h.Last > 0 && index > h.Last+1 }

// advanceOver moves the head to the end of entries that are in the store.
func (h *head) advanceOver(s Span) {
	if h.Last == 0 || s.First > h.Last+1 {
		h.Since = s.First
	}
	h.Last, h.Time, h.IsExpired = s.Last, s.Time, false
}
