package wire

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A variant is another pseudonym under which an identifier may be stored: of another
// version of the key, or of a phone number as it was typed before there was a region.
// Erasures and withdrawals of consent must reach those too. Nothing else does, so that a
// version that has become known tells nothing of what persons do later.

// addVariants extends the event just decoded to the variants of its identifiers, and
// returns the further events that this takes.
func (s *decoding) addVariants(e *operators.Event) (further []operators.Event) {
	switch payload := e.Payload.Value.(type) {
	case *event.SubjectErased:
		all := append(payload.Identifiers, s.variants(payload.Identifiers, true)...)
		fit := min(len(all), MaxIdentifiers)
		payload.Identifiers = all[:fit:fit]
		for ids := range slices.Chunk(all[fit:], MaxIdentifiers) {
			part, next := *payload, variantEvent(e, ids[0])
			part.Identifiers, next.Payload.Value = ids, &part
			further = append(further, next)
		}
	case *event.ConsentChanged:
		if payload.Granted {
			break
		}
		// One event each, since identifiers that come together are linked. No spellings
		// are guessed: each would become a customer.
		for _, id := range s.variants(payload.Identifiers, false) {
			part, next := *payload, variantEvent(e, id)
			part.Identifiers, next.Payload.Value = []event.Identifier{id}, &part
			further = append(further, next)
		}
	}
	return further
}

// variantEvent copies an event under an id of its own, which is the same whenever the
// event is sent again.
func variantEvent(e *operators.Event, id event.Identifier) operators.Event {
	next := *e
	next.ID = fmt.Sprintf("variant/%.16x", sha256.Sum256([]byte(e.ID+"\x00"+id.Value)))
	return next
}

// variants lists those of the identifiers that were read last, newer versions first.
func (s *decoding) variants(ids []event.Identifier, guessSpellings bool) (found []event.Identifier) {
	seen := map[string]bool{}
	for _, id := range ids {
		seen[id.Value] = true
	}
	for i, id := range ids {
		at, _ := s.doc.find(s.in.people[i].node, "value")
		typed, region := strings.TrimSpace(string(s.doc.bytes(&s.doc.nodes[at]))), s.in.privacy.region
		spellings := []string{normalise(id.Type, typed, region), normalise(id.Type, typed, "")}
		if guessSpellings && id.Type == "phone" {
			spellings = append(spellings, nationalSpellings(spellings[0], region)...)
		}
		for p := s.in.privacy; p != nil; p = p.previous {
			for _, spelling := range spellings {
				if id.Value = string(p.appendHash(nil, id.Type, spelling)); !seen[id.Value] {
					seen[id.Value] = true
					found = append(found, id)
				}
			}
		}
	}
	return found
}
