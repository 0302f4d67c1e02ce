package identity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
)

// Class says how closely the identifiers of a type are tied to one person. A lower class is closer.
type Class int

// Classes of identifiers.
const (
	ClassAccount Class = iota // issued to one person, such as a loyalty number
	ClassContact              // personal, but a household may share it, such as a phone number
	ClassDevice               // identifies nobody by itself, such as a cookie or a payment token
)

const (
	typeAccount = "account"
	typeEmail   = "email"
	typePhone   = "phone"
	typeCard    = "card"
)

// ClassOf returns the class of a type, or of an identifier's key.
func (g *Guards) ClassOf(key string) Class {
	switch typ := TypeOf(key); {
	case slices.Contains(g.Known, typ) || slices.Contains(g.Unique, typ):
		return ClassAccount
	case slices.Contains(g.Persons, typ) || NamesPerson(typ) && slices.Contains(event.IdentifierTypes, typ):
		return ClassContact
	}
	return ClassDevice
}

// ListPersonalTypes returns the types of accounts and contacts, sorted.
func (g *Guards) ListPersonalTypes() []string {
	types := slices.Concat(event.IdentifierTypes, g.Known, g.Unique, g.Persons)
	types = slices.DeleteFunc(types, func(typ string) bool { return g.ClassOf(typ) == ClassDevice })
	slices.Sort(types)
	return slices.Compact(types)
}

// compareCandidates orders keys, or types, as they are tried as an event's subject. Unlike in [Compare], an email
// address precedes a phone number, because households and marketplaces share numbers more often.
func (g *Guards) compareCandidates(a, b string) int {
	return cmp.Or(cmp.Compare(g.ClassOf(a), g.ClassOf(b)),
		cmp.Compare(rankCandidate(a), rankCandidate(b)), cmp.Compare(a, b))
}

func rankCandidate(key string) int {
	switch typ := TypeOf(key); typ {
	case typeEmail:
		return typeRank(typePhone)
	case typePhone:
		return typeRank(typeEmail)
	default:
		return typeRank(typ)
	}
}

// listCandidates returns the distinct keys of an event's identifiers, in the order of compareCandidates.
func (g *Guards) listCandidates(ids []event.Identifier) []string {
	keys := make([]string, len(ids))
	for i := range ids {
		keys[i] = event.IdentifierKey(ids[i])
	}
	slices.SortFunc(keys, g.compareCandidates)
	return slices.Compact(keys)
}

// keepPersonal returns the sorted candidates without the devices.
func (g *Guards) keepPersonal(keys []string) []string {
	if i := slices.IndexFunc(keys, func(key string) bool { return g.ClassOf(key) == ClassDevice }); i >= 0 {
		return keys[:i]
	}
	return keys
}

// ListSubjects returns the keys that may be an event's subject, the preferred one first. No device stands in for a
// personal identifier.
func (g *Guards) ListSubjects(ids []event.Identifier) []string {
	keys := g.listCandidates(ids)
	if personal := g.keepPersonal(keys); len(personal) > 0 {
		return personal
	}
	return keys
}
