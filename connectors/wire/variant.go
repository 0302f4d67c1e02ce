package wire

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A variant is another pseudonym that an identifier may be stored under: of another key version, of the type "email" for "e-mail",
// or of a phone number as typed before a region was set. Only erasures and withdrawals of consent
// or traits extend to variants, so that a leaked version reveals nothing about later activity.
// The exception is a respelling, which stays within one version and is linked.

// respelling holds an identifier's pseudonyms without and with respellContact.
type respelling struct{ typ, former, current string }

const linkType = "identity.linked"

// canLink reports whether the topology takes links. One that does not keeps its former pseudonyms.
func (d *Decoder) canLink() bool {
	return d.inputs == nil || d.inputs[linkType] && d.custom[linkType] == nil
}

func (tx *txn) emitWithVariants(e *operators.Event, emit func(operators.Event)) {
	further := append(tx.addVariants(e), tx.siblings...)
	tx.siblings = nil
	emit(*e)
	for _, next := range further {
		emit(next)
	}
}

// linkRespellings returns a link for each respelled identifier of an event. It is authenticated only
// if the event is such a link, because that lifts an erasure.
func (tx *txn) linkRespellings(e *operators.Event) (links []operators.Event) {
	for _, s := range tx.in.respelled {
		ids := []event.Identifier{{Type: s.typ, Value: s.former}, {Type: s.typ, Value: s.current}}
		link, isLink := e.Payload.Value.(*event.IdentityLinked)
		next := variantEvent(e, ids[0])
		next.Type = linkType
		next.Payload.Value = &event.IdentityLinked{Identifiers: ids, Rule: event.RuleRespelled, Authenticated: isLink && link.Authenticated}
		links = append(links, next)
	}
	return links
}

// splitFormerLinks repeats a split for the links that were made under former pseudonyms.
func (tx *txn) splitFormerLinks(e *operators.Event, split event.IdentitySplit) []operators.Event {
	if len(tx.in.respelled) == 0 {
		return nil
	}
	split.Identifiers = slices.Clone(split.Identifiers)
	for i, id := range split.Identifiers {
		if at := slices.IndexFunc(tx.in.respelled, func(s respelling) bool { return s.current == id.Value }); at >= 0 {
			split.Identifiers[i].Value = tx.in.respelled[at].former
		}
	}
	next := variantEvent(e, split.Identifiers[0])
	next.Payload.Value = &split
	return []operators.Event{next}
}

// addVariants extends the event just decoded to the variants of its identifiers, and
// returns the further events that this takes.
func (tx *txn) addVariants(e *operators.Event) (further []operators.Event) {
	switch payload := e.Payload.Value.(type) {
	case *event.SubjectErased:
		all := append(payload.Identifiers, tx.listVariants(payload.Identifiers, true)...)
		fit := min(len(all), MaxIdentifiers)
		payload.Identifiers = all[:fit:fit]
		for ids := range slices.Chunk(all[fit:], MaxIdentifiers) {
			part, next := *payload, variantEvent(e, ids[0])
			part.Identifiers, next.Payload.Value = ids, &part
			further = append(further, next)
		}
	case *event.ConsentChanged:
		if payload.Granted {
			return tx.linkRespellings(e)
		}
		// One event each, since identifiers that come together are linked. No spellings
		// are guessed: each would become a customer.
		for _, id := range tx.listVariants(payload.Identifiers, false) {
			part, next := *payload, variantEvent(e, id)
			part.Identifiers, next.Payload.Value = []event.Identifier{id}, &part
			further = append(further, next)
		}
	case *event.TraitsChanged:
		withdrawn := slices.DeleteFunc(slices.Clone(payload.Traits), func(t event.TraitChange) bool { return !t.Withdrawn })
		if len(withdrawn) == 0 {
			return tx.linkRespellings(e)
		}
		for _, id := range tx.listVariants(payload.Identifiers, false) {
			next := variantEvent(e, id)
			next.Payload.Value = &event.TraitsChanged{Identifiers: []event.Identifier{id}, Traits: withdrawn}
			further = append(further, next)
		}
	case *event.IdentitySplit:
		return tx.splitFormerLinks(e, *payload)
	case nil, *event.Staff: // neither is about a customer
	default:
		return tx.linkRespellings(e)
	}
	return further
}

// variantEvent copies an event under an id of its own, which is the same whenever the
// event is sent again.
func variantEvent(e *operators.Event, id event.Identifier) operators.Event {
	next := *e
	next.ID = fmt.Sprintf(connectors.VariantPrefix+"%.16x", sha256.Sum256([]byte(e.ID+"\x00"+id.Value)))
	return next
}

// IsVariantOf reports whether the decoder has made variant for one pseudonym of an event. A sender can't
// give an event that id, because it does not know the pseudonym.
func IsVariantOf(variant, e *operators.Event, id event.Identifier) bool {
	return variant.ID == variantEvent(e, id).ID
}

// listVariants returns the variants of the identifiers just read, newer versions first.
func (tx *txn) listVariants(ids []event.Identifier, guessSpellings bool) (found []event.Identifier) {
	seen := map[string]bool{}
	for _, id := range ids {
		seen[id.Value] = true
	}
	for i, id := range ids {
		at, _ := tx.doc.FindMember(tx.in.people[i].node, "value")
		typed := strings.TrimSpace(string(tx.doc.ValueText(&tx.doc.Nodes[at])))
		knownType, _ := vocabulary.Find(event.IdentifierTypes, id.Type)
		for _, typ := range slices.Compact([]string{id.Type, knownType}) {
			for _, pseudonym := range tx.in.privacy.listPseudonyms(typ, tx.in.prefixAccount(id.Type, typed), guessSpellings) {
				if !seen[pseudonym] {
					seen[pseudonym] = true
					id.Type, id.Value = typ, pseudonym
					found = append(found, id)
				}
			}
		}
	}
	return found
}

// listPseudonyms returns the pseudonyms that a value may be stored under, some of them twice.
func (p *Pseudonymiser) listPseudonyms(typ, typed string, guessSpellings bool) (pseudonyms []string) {
	var spellings []string
	for _, region := range []string{p.region, ""} {
		spellings = append(spellings, normaliseIdentifier(typ, respellContact(typ, typed, region), region), normaliseIdentifier(typ, typed, region))
	}
	if guessSpellings && typ == "phone" {
		spellings = append(spellings, nationalSpellings(spellings[0], p.region)...)
	}
	for version := p; version != nil; version = version.previous {
		for _, spelling := range spellings {
			pseudonyms = append(pseudonyms, string(version.appendHash(nil, typ, spelling)))
		}
	}
	return pseudonyms
}
