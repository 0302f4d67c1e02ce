package identity

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/event"
)

// Reasons why an identifier is not an event's subject, besides [Shared].
const (
	Contested     = "contested"      // two customers use it
	OtherCustomer = "other_customer" // it belongs to somebody other than the subject
)

// OtherUser is the reason of an alert about a customer who has given an erased identifier too, and is not erased.
const OtherUser = "other_user"

// PlanErasure decides which of a request's identifiers are erased. For each standing it returns the reason to leave
// the identifier, or "" to erase it with its customer.
func (g *Guards) PlanErasure(named []event.Standing) (reasons []string) {
	named = markRivals(named)
	reasons = make([]string, len(named))
	subject := g.findErasureSubject(named)
	var erased []string // keys and customer ids
	for i := range named {
		reasons[i] = g.findReasonToLeave(&named[i], subject)
		if reasons[i] == "" {
			erased = append(erased, named[i].Identifier, named[i].Customer)
		}
	}
	// The standings are from different moments, between which a customer's id may have changed.
	isErased := func(name string) bool { return name != "" && slices.Contains(erased, name) }
	for i := range named {
		if isErased(named[i].Customer) || slices.ContainsFunc(named[i].Owners, isErased) ||
			planted.Is("identity: an erasure takes all that it names") {
			reasons[i] = ""
		}
	}
	return reasons
}

// ListOtherUsers returns the customers who have given one of an erasure's taken contacts too. They are not erased,
// although one may be the person's account at a brand.
func ListOtherUsers(s *event.Standing, taken []event.Standing) (customers []string) {
	if !NamesPerson(s.Identifier) {
		return nil
	}
	for _, id := range s.OtherUsers {
		isErased := slices.ContainsFunc(taken, func(other event.Standing) bool { return other.Customer == id })
		if !isErased && !slices.Contains(customers, id) {
			customers = append(customers, id)
		}
	}
	return customers
}

// markRivals returns a copy in which an identifier counts as contested if the request also names one of its other
// users. The request is then that user's, as when Bob names his phone and the mailbox that belongs to Ann.
func markRivals(named []event.Standing) []event.Standing {
	named = slices.Clone(named)
	for i := range named {
		s := &named[i]
		s.IsContested = s.IsContested || len(s.Owners) > 0 && slices.ContainsFunc(named, func(other event.Standing) bool {
			return len(other.OtherUsers) == 0 && NamesPerson(other.Identifier) && slices.Contains(s.OtherUsers, other.Customer)
		})
	}
	return named
}

// erasureSubject describes the person who asks to be erased. All named identifiers of the subject's type count as
// theirs, because one identifier can have several pseudonyms.
type erasureSubject struct {
	typ        string
	hasAccount bool
	hasEmail   bool
	isErased   bool     // the request is a repeat, so the links that told the person from others are gone
	customers  []string // the ids of the person's customers
	splitOff   []string // the ids of customers who are not the person
}

// isSplitFrom asks both sides, because each lists only some of its splits.
func (subject *erasureSubject) isSplitFrom(s *event.Standing) bool {
	return slices.Contains(subject.splitOff, s.Customer) || subject.isErased && slices.Contains(s.SplitOff, Erased) ||
		slices.ContainsFunc(s.SplitOff, func(id string) bool { return slices.Contains(subject.customers, id) })
}

func (g *Guards) findErasureSubject(named []event.Standing) (subject erasureSubject) {
	usable := slices.DeleteFunc(slices.Clone(named), func(s event.Standing) bool {
		return s.Excluded == Shared || s.IsContested
	})
	if len(usable) == 0 {
		return subject
	}
	first := slices.MinFunc(usable, func(a, b event.Standing) int {
		return g.compareCandidates(a.Identifier, b.Identifier)
	})
	namesPerson := slices.ContainsFunc(named, func(s event.Standing) bool {
		return g.ClassOf(s.Identifier) != ClassDevice
	})
	if namesPerson && g.ClassOf(first.Identifier) == ClassDevice { // as for a grant, no device stands in for a person
		return subject
	}
	subject.typ = TypeOf(first.Identifier)
	subject.hasAccount = g.ClassOf(subject.typ) == ClassAccount
	for i := range usable {
		subject.hasEmail = subject.hasEmail || TypeOf(usable[i].Identifier) == typeEmail
		if s := &usable[i]; TypeOf(s.Identifier) == subject.typ {
			subject.hasAccount = subject.hasAccount || g.hasAccount(s.Types)
			subject.hasEmail = subject.hasEmail || slices.Contains(s.Types, typeEmail)
			subject.isErased = subject.isErased || s.Excluded == Erased
			subject.customers = append(subject.customers, s.Customer)
			subject.splitOff = append(subject.splitOff, s.SplitOff...)
		}
	}
	return subject
}

func (g *Guards) findReasonToLeave(s *event.Standing, subject erasureSubject) string {
	class, isSubject := g.ClassOf(s.Identifier), TypeOf(s.Identifier) == subject.typ
	switch {
	case s.Excluded == Shared:
		return Shared
	case s.IsContested:
		return Contested
	case len(s.Types) == 0:
		return ""
	case isSubject && (class != ClassDevice || !subject.isErased):
		return ""
	case class == ClassDevice, subject.isSplitFrom(s),
		slices.Contains(s.Types, subject.typ), // such as the account of somebody with another loyalty card
		class == ClassContact && g.hasAccount(s.Types) && (subject.hasAccount || subject.isErased):
		return OtherCustomer
	case IsBorrowable(s.Identifier) && slices.Contains(s.Types, typeEmail) &&
		(subject.hasEmail || subject.isErased): // the number of a guest with another address
		return OtherCustomer
	}
	return ""
}

func (g *Guards) hasAccount(types []string) bool {
	return slices.ContainsFunc(types, func(typ string) bool { return g.ClassOf(typ) == ClassAccount })
}
