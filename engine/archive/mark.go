package archive

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"anabranch.dev/connectors/objectstore"
)

// A mark is a log's [head] in an object of its own, which is never overwritten. Its name is
//
//	archived/TIMELINE/GROUP/nnnnnnnnnn/nnn/nnn-STATE
//
// The digits are the head's last index with all bits inverted. Stores list in ascending order only, so the furthest
// mark comes first, and a late write can't hide it. Every round of a shipper lists marks, so the slashes keep the
// folders small. STATE is "expired" or "live", which sort in that order.
//
// The prefix sorts before those of pieces and erasures. So if a tool copies a live archive in the order of names, the
// copy has all that its marks refer to.
var markPattern = regexp.MustCompile(`^[0-9a-f]{10}/[0-9a-f]{3}/[0-9a-f]{3}-(expired|live)$`)

func (id logID) markDir() string { return marksPrefix + id.String() + "/" }

func (id logID) markName(h head) string {
	inverted, state := ^h.Last, "live"
	if h.IsExpired {
		state = "expired"
	}
	return fmt.Sprintf("%s%010x/%03x/%03x-%s", id.markDir(), inverted>>24, inverted>>12&0xfff, inverted&0xfff, state)
}

func (id logID) isMarkName(name string) bool {
	return markPattern.MatchString(strings.TrimPrefix(name, id.markDir()))
}

func (s *sealedStore) writeMark(ctx context.Context, id logID, h head) error {
	return s.writeJSON(ctx, id.markName(h), h)
}

// findNewestMark returns an object without a name if the log has no mark.
func (s *sealedStore) findNewestMark(ctx context.Context, id logID) (objectstore.Object, error) {
	for after := ""; ; {
		page, err := s.store.List(ctx, id.markDir(), after, 1)
		if err != nil {
			return objectstore.Object{}, fmt.Errorf("list %s: %w", id.markDir(), err)
		}
		if len(page) == 0 {
			return objectstore.Object{}, nil
		}
		if id.isMarkName(page[0].Name) {
			return page[0], nil
		}
		after = page[0].Name // a stray file
	}
}
