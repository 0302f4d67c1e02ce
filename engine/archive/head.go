package archive

import (
	"context"

	"anabranch.dev/state"
)

// head says how far a log is archived at least. It is written before the first piece and after every piece,
// and never deleted. A late write may set it back, which makes it say less, but nothing wrong.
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

func (s *sealedStore) readHead(ctx context.Context, id logID) (head, error) {
	var h head
	err := s.readJSON(ctx, id.headName(), &h)
	return h, err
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
