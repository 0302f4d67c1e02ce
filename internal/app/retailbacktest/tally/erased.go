package tally

import (
	"context"
	"fmt"

	"github.com/zeebo/xxh3"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// erasedSet has the hashes of erased identifiers, and of the customer ids that are derived from them. The archive has
// an erasure for each identifier that one has reached, so a link that was made after the period needs no search.
type erasedSet map[uint64]struct{}

func (s erasedSet) has(name string) bool {
	_, found := s[xxh3.HashString(name)]
	return found
}

// unarchivedIDs allows for the customer ids that an identifier has used up without an archived erasure: before the
// archive began, or by becoming an employee's. Beyond it a difference is listed, which still names nobody.
const unarchivedIDs = 4

func (t *Tally) readErased(ctx context.Context) (erasedSet, error) {
	if t.cfg.ReadErasures == nil || t.cfg.Differences == 0 {
		return nil, nil
	}
	events, err := t.cfg.ReadErasures(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the list of erasures: %w", err)
	}
	// A request that left an identifier has the id of its decision. Other repeats list what it took.
	isDecided := map[string]bool{}
	for _, e := range events {
		if e.Event.Source == event.RepeatDecided {
			isDecided[e.Event.ID] = true
		}
	}
	counts := map[string]int64{}
	for _, e := range events {
		if e.Event.Source != event.RepeatReached && isDecided[e.Event.ID] {
			continue
		}
		var erasure event.SubjectErased // retail has no other
		if err := t.codec.Decode(e.Event.Payload.Raw, &erasure); err != nil {
			return nil, fmt.Errorf("read erasure %s: %w", e.Event.ID, err)
		}
		for _, id := range erasure.Identifiers {
			counts[event.IdentifierKey(id)]++
		}
	}
	erased := erasedSet{}
	for key, count := range counts {
		erased[xxh3.HashString(key)] = struct{}{}
		for i := int64(0); t.cfg.Actions && i < count+unarchivedIDs; i++ {
			erased[xxh3.HashString(identity.CustomerID(key, i))] = struct{}{}
		}
	}
	return erased, nil
}
