package wire

import (
	"cmp"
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

// respelling holds the pseudonym that an earlier release gave an identifier, and its current one.
type respelling struct {
	typ, former, current string
	isRelay              bool // former is a phone number without its extension, and is never linked
	isGuess              bool // former is not the spelling that was sent
}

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
		brand := tx.in.findSenderBrand()
		ids := []event.Identifier{{Type: s.typ, Value: s.former, Brand: brand},
			{Type: s.typ, Value: s.current, Brand: brand}}
		if s.isRelay {
			ids[0].Type = event.TypeBareNumber
		}
		link, isLink := e.Payload.Value.(*event.IdentityLinked)
		next := variantEvent(e, nameLink(ids))
		next.Type = linkType
		next.Payload.Value = &event.IdentityLinked{Identifiers: ids, Rule: event.RuleRespelled, Authenticated: isLink && link.Authenticated}
		links = append(links, next)
	}
	return links
}

// nameLink returns the pseudonym that a respelling's id is made from. A bare number may have several extensions in
// one event, and has a variant of its own in a withdrawal.
func nameLink(ids []event.Identifier) event.Identifier {
	if ids[0].Type == event.TypeBareNumber {
		return ids[1]
	}
	return ids[0]
}

// splitFormerLinks repeats a split for the links that were made under former pseudonyms.
func (tx *txn) splitFormerLinks(e *operators.Event, split event.IdentitySplit) []operators.Event {
	// A split would store a guessed pseudonym.
	tx.in.respelled = slices.DeleteFunc(tx.in.respelled, func(s respelling) bool { return s.isGuess })
	if len(tx.in.respelled) == 0 {
		return nil
	}
	split.Identifiers = slices.Clone(split.Identifiers)
	for i, id := range split.Identifiers {
		if at := slices.IndexFunc(tx.in.respelled, func(s respelling) bool { return s.current == id.Value }); at >= 0 {
			split.Identifiers[i].Value = tx.in.respelled[at].former
		}
	}
	split.Identifiers = slices.CompactFunc(split.Identifiers, func(a, b event.Identifier) bool {
		return a.Value == b.Value
	})
	if len(split.Identifiers) < 2 { // they are extensions of one number
		return nil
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
		all := slices.Concat(payload.Identifiers, tx.listVariants(payload.Identifiers, withGuesses))
		return cutErasure(e, payload, tx.appendBareNumbers(all, payload.Identifiers))
	case *event.ConsentChanged:
		if payload.Granted {
			return tx.linkRespellings(e)
		}
		// One event each, since identifiers that come together are linked. No spellings
		// are guessed: each would become a customer.
		for _, id := range tx.listVariants(payload.Identifiers, withRelayNumbers) {
			part, next := *payload, variantEvent(e, id)
			part.Identifiers, next.Payload.Value = []event.Identifier{id}, &part
			further = append(further, next)
		}
		return append(further, tx.linkCapitals(e, payload.Identifiers)...)
	case *event.TraitsChanged:
		withdrawn := slices.DeleteFunc(slices.Clone(payload.Traits), func(t event.TraitChange) bool { return !t.Withdrawn })
		if len(withdrawn) == 0 {
			return tx.linkRespellings(e)
		}
		for _, id := range tx.listVariants(payload.Identifiers, typedSpellings) {
			next := variantEvent(e, id)
			next.Payload.Value = &event.TraitsChanged{Identifiers: []event.Identifier{id}, Traits: withdrawn}
			further = append(further, next)
		}
		return append(further, tx.linkCapitals(e, payload.Identifiers)...)
	case *event.BeaconPing:
		// A link for each ping would double the busiest stream. The visit's first ping makes the link instead.
		payload.FormerDevice = ""
		if len(tx.in.respelled) > 0 && tx.in.respelled[0].current == payload.Device {
			payload.FormerDevice = tx.in.respelled[0].former
		}
	case *event.Click:
		if len(tx.in.respelled) > 0 && len(payload.Customer) > 0 && !slices.ContainsFunc(payload.Customer, isSession) {
			// The session identifies nobody here.
			tx.in.respelled = slices.DeleteFunc(tx.in.respelled, func(s respelling) bool { return s.typ == typeSession })
		}
		return tx.linkRespellings(e)
	case *event.IdentitySplit:
		return tx.splitFormerLinks(e, *payload)
	case nil, *event.Staff: // neither is about a customer
	default:
		return tx.linkRespellings(e)
	}
	return nil
}

// appendBareNumbers adds to an erasure's pseudonyms those that the named phone numbers had without their extensions.
func (tx *txn) appendBareNumbers(all, named []event.Identifier) []event.Identifier {
	for _, id := range tx.listVariants(named, withRelayNumbers) {
		isListed := slices.ContainsFunc(all, func(other event.Identifier) bool { return other.Value == id.Value })
		if !isListed {
			id.Type = event.TypeBareNumber
			all = append(all, id)
		}
	}
	return all
}

func isSession(id event.Identifier) bool { return id.Type == typeSession }

// linkCapitals lets a withdrawal for a UUID reach a customer who is stored under its capitals. Unlike a further
// withdrawal, the link leaves nothing behind if there is no such customer.
func (tx *txn) linkCapitals(e *operators.Event, ids []event.Identifier) []operators.Event {
	// The spellings as typed get withdrawals of their own. A bare number must still pass its erasure on.
	tx.in.respelled = slices.DeleteFunc(tx.in.respelled, func(s respelling) bool { return !s.isRelay })
	for i, id := range ids {
		typed := tx.readTyped(i, id.Type)
		capitals := capitaliseUUID(id.Type, typed)
		if capitals != "" && capitals != typed && tx.in.isUpgraded() {
			former := string(tx.in.privacy.versionAt(e.Time).appendHash(nil, id.Type, capitals))
			tx.in.respelled = append(tx.in.respelled, respelling{typ: id.Type, former: former, current: id.Value})
		}
	}
	return tx.linkRespellings(e)
}

// cutErasure puts pseudonyms into an erasure, and returns further events for those that do not fit. Each event is
// judged alone, so each repeats the pseudonyms that say who is asking.
func cutErasure(e *operators.Event, payload *event.SubjectErased, all []event.Identifier) (further []operators.Event) {
	if len(all) <= MaxIdentifiers {
		payload.Identifiers = all
		return nil
	}
	repeated, rest := pickStrongest(all, MaxIdentifiers/2)
	room := MaxIdentifiers - len(repeated)
	payload.Identifiers = slices.Concat(repeated, rest[:room])
	for ids := range slices.Chunk(rest[room:], room) {
		part, next := *payload, variantEvent(e, ids[0])
		part.Identifiers, next.Payload.Value = slices.Concat(repeated, ids), &part
		further = append(further, next)
	}
	return further
}

// pickStrongest takes the first pseudonym of each type, then the second, and so on, because only the identity
// policy knows which type is the subject's. Within a round, the known types come first, in their order.
func pickStrongest(all []event.Identifier, count int) (picked, rest []event.Identifier) {
	known := len(event.IdentifierTypes)
	rounds, ranks := map[string]int{}, map[string]int{}
	for _, id := range all {
		strength := slices.Index(event.IdentifierTypes, id.Type)
		if strength < 0 {
			strength = known
		}
		ranks[id.Value] = cmp.Or(ranks[id.Value], 1+rounds[id.Type]*(known+1)+strength)
		rounds[id.Type]++
	}
	sorted := slices.SortedStableFunc(slices.Values(all), func(a, b event.Identifier) int {
		return cmp.Compare(ranks[a.Value], ranks[b.Value])
	})
	return sorted[:count], sorted[count:]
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

// reach says which spellings of a value have variants, besides those that follow from how it is typed.
type reach int

const (
	typedSpellings   reach = iota
	withRelayNumbers       // the number without its extension, under which release 0.4.0 stored the person
	withGuesses            // the usual formats of a phone number, and a UUID in capitals
)

// readTyped returns the raw value of one of the identifiers just read.
func (tx *txn) readTyped(i int, typ string) string {
	at, _ := tx.doc.FindMember(tx.in.people[i].node, "value")
	return tx.in.prefixAccount(typ, strings.TrimSpace(string(tx.doc.ValueText(&tx.doc.Nodes[at]))))
}

// listVariants returns the variants of the identifiers just read, newer versions first. A variant has no
// encrypted value: it may be another person's pseudonym, and the value would join two versions of the key.
func (tx *txn) listVariants(ids []event.Identifier, wanted reach) (found []event.Identifier) {
	seen := map[string]bool{}
	for _, id := range ids {
		seen[id.Value] = true
	}
	for i, id := range ids {
		typed := tx.readTyped(i, id.Type)
		knownType, _ := vocabulary.Find(event.IdentifierTypes, id.Type)
		for _, typ := range slices.Compact([]string{id.Type, knownType}) {
			for _, pseudonym := range tx.in.listPseudonyms(typ, typed, wanted) {
				if !seen[pseudonym] {
					seen[pseudonym] = true
					id.Type, id.Value, id.Sealed = typ, pseudonym, ""
					found = append(found, id)
				}
			}
		}
	}
	return found
}

// listPseudonyms returns the pseudonyms that a value may be stored under, some of them twice.
func (r *reader) listPseudonyms(typ, typed string, wanted reach) (pseudonyms []string) {
	p := r.privacy
	// A withdrawal would store a customer under each former pseudonym. An erasure stores only a marker.
	skipsFormer := wanted != withGuesses && r.isNewCluster()
	var spellings []string
	for _, region := range []string{p.region, ""} {
		if !skipsFormer || reviseIdentifier(typ, typed, region) == "" {
			spellings = append(spellings, normaliseIdentifier(typ, respellContact(typ, typed, region), region))
		}
		if !skipsFormer {
			spellings = append(spellings, normaliseIdentifier(typ, typed, region))
		}
	}
	revised := reviseIdentifier(typ, typed, p.region)
	if revised != "" && r.revisesIdentifiers() {
		keepsBare := wanted == withRelayNumbers && r.isUpgraded()
		spellings = slices.DeleteFunc(spellings, func(former string) bool {
			return !keepsBare && losesExtension(former, revised)
		})
		spellings = slices.Insert(spellings, 0, revised, cmp.Or(reviseIdentifier(typ, typed, ""), revised))
	}
	if wanted == withGuesses {
		spellings = append(spellings, r.guessSpellings(typ, spellings[0])...)
	}
	for version := p; version != nil; version = version.previous {
		for _, spelling := range spellings {
			pseudonyms = append(pseudonyms, string(version.appendHash(nil, typ, spelling)))
		}
	}
	return pseudonyms
}

// guessSpellings returns other ways in which a normalised value may have been stored.
func (r *reader) guessSpellings(typ, normal string) (spellings []string) {
	if capitals := capitaliseUUID(typ, normal); capitals != "" && r.isUpgraded() {
		return []string{capitals}
	}
	if typ != "phone" {
		return nil
	}
	number, _, _ := strings.Cut(normal, extensionMark)
	for _, national := range nationalSpellings(number, r.privacy.region) {
		spellings = append(spellings, national+normal[len(number):])
	}
	return spellings
}
