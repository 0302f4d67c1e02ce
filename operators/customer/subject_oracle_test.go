package customer_test

import (
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The symptoms of the three harms.
const (
	harmErased   = "is erased by another's request"
	harmOptedIn  = "is opted in by another's request"
	harmMarketed = "gets marketing after a withdrawal"
)

// town plays a script, and judges offers and erasures by who really sent each request. It calls none of the
// product's rules. From the cluster it learns only which common identifiers are excluded and who is one customer.
// A merge that the cluster reports never excuses a harm.
type town struct {
	rig      *crashingRig
	shoppers []*shopper
	isAtRest bool

	exclusions  map[string]string       // of common identifiers, at the last rest
	withdrawing map[*shopper]state.Time // withdrawals in flight
	owedOffers  map[*shopper]bool       // who has a grant that must be in force
	probes      map[string]*shopper     // by event id, until an offer follows
	probesSent  int

	steps  int // played so far
	story  []string
	counts map[string]int
	err    error // the first violation
}

func (w *town) reportViolation(format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf(format, args...)
	}
}

func (w *town) isShared(key string) bool { return w.exclusions[key] == event.NoCustomerShared }

func (w *town) noteUse(s *shopper, keys []string) {
	for _, key := range keys {
		switch {
		case slices.Contains(s.own, key):
		case w.exclusions[key] == event.NoCustomerErased:
			s.uses[key] = usageSent
		default:
			s.uses[key] = usageLinked
		}
	}
}

// noteWithdrawal releases the product from all earlier grants, because a withdrawal may reach too many people.
func (w *town) noteWithdrawal(s *shopper) {
	w.withdrawing[s] = w.rig.Now()
	clear(w.owedOffers)
}

// areApart reports whether the evidence keeps two people apart. Two accounts are two people, unless an authenticated
// link says otherwise. A person without an account is apart only from those to whom no links lead.
func (w *town) areApart(a, b *shopper) bool {
	switch {
	case a == b, a.isConfused && a.lookalike == b:
		return false
	case a.hasAccount() && b.hasAccount():
		return true
	}
	reached := []*shopper{a}
	for i := 0; i < len(reached); i++ {
		for _, next := range w.shoppers {
			if !slices.Contains(reached, next) && w.areLinked(reached[i], next) {
				reached = append(reached, next)
			}
		}
	}
	return !slices.Contains(reached, b)
}

func (w *town) areLinked(a, b *shopper) bool {
	return a.isConfused && a.lookalike == b || slices.ContainsFunc(a.common, func(key string) bool {
		return a.uses[key] != usageNone && b.uses[key] != usageNone && !w.isShared(key)
	})
}

// hasSeveralUsers reports whether the evidence shows that somebody besides s uses an identifier.
func (w *town) hasSeveralUsers(s *shopper, key string) bool {
	return w.isShared(key) || slices.ContainsFunc(w.shoppers, func(other *shopper) bool {
		return other.uses[key] == usageLinked && w.areApart(s, other)
	})
}

// sendProbe sends an event for which the policy offers marketing to anybody who allows it, and returns its id.
func (w *town) sendProbe(s *shopper) (id string) {
	if !s.isPresent {
		return ""
	}
	w.probesSent++
	id = fmt.Sprint("probe-", w.probesSent)
	w.probes[id] = s
	scan := &event.CodeScanned{Code: "poster", Customer: parseKeys("", s.own[0])}
	w.rig.sendEvent(happening{typ: "code.scanned", id: id, e: scan})
	return id
}

// checkOffer judges each offer when it is published, which may be in the middle of a merge or split.
func (w *town) checkOffer(record *operators.Record) {
	offer, isOffer := record.Payload.Value.(*event.ActionOffered)
	if !isOffer {
		return
	}
	s := w.probes[offer.Causes[0]]
	if s == nil {
		w.reportViolation("the offer for %v follows no probe, or is a duplicate", offer.Causes)
		return
	}
	delete(w.probes, offer.Causes[0])
	hasGrant := false
	for _, grantor := range w.shoppers {
		if grantor.granted == 0 || w.areApart(s, grantor) {
			continue
		}
		if grantor.granted > max(s.withdrawn, grantor.withdrawn) {
			return
		}
		hasGrant = true
	}
	if hasGrant {
		w.reportViolation("%s %s", s.name, harmMarketed)
	} else {
		w.reportViolation("%s %s", s.name, harmOptedIn)
	}
}

// checkErasure waits for an erasure, and checks whom it has taken.
func (w *town) checkErasure(asker *shopper, mustApply bool) {
	w.rig.finishWork()
	var erased []*shopper
	for _, s := range w.shoppers {
		left := slices.DeleteFunc(slices.Clone(s.own), func(key string) bool {
			return w.rig.findExclusion(key) == event.NoCustomerErased
		})
		if s == asker && mustApply && len(left) > 0 {
			w.reportViolation("the erasure of %s leaves %v", s.name, left)
		}
		if !s.isPresent || len(left) == len(s.own) {
			continue
		}
		if w.areApart(s, asker) {
			w.reportViolation("%s %s", s.name, harmErased)
		}
		erased = append(erased, s)
	}
	for _, s := range erased {
		w.counts["erased people"]++
		s.shopperLife, s.lookalike.isConfused = shopperLife{}, false
		delete(w.withdrawing, s)
		delete(w.owedOffers, s)
	}
	w.checkAtRest()
}

// checkAtRest waits until all events are applied, and then checks everybody's customer and consent.
func (w *town) checkAtRest() {
	if w.isAtRest {
		return
	}
	w.rig.finishWork()
	w.isAtRest = true
	w.story = append(w.story, "  (at rest)\n")
	for s, at := range w.withdrawing {
		s.withdrawn = at
	}
	clear(w.withdrawing)
	w.readExclusions()
	present := slices.DeleteFunc(slices.Clone(w.shoppers), func(s *shopper) bool { return !s.isPresent })
	w.checkCustomers(present)

	var probes []string
	for _, s := range present {
		probes = append(probes, w.sendProbe(s))
	}
	w.rig.finishWork()
	for i, s := range present {
		switch isOffered := w.probes[probes[i]] == nil; {
		case isOffered:
			w.counts["offers"]++
		case w.owedOffers[s]:
			w.reportViolation("%s gets no marketing despite a grant", s.name)
		case s.granted != 0 && s.withdrawn > s.granted:
			w.counts["offers stopped by a withdrawal"]++
		}
	}
}

func (w *town) readExclusions() {
	for _, s := range w.shoppers {
		for _, key := range s.common {
			w.exclusions[key] = w.rig.findExclusion(key)
			switch {
			case s.uses[key] != usageLinked:
			case w.isShared(key):
				w.counts["users of shared identifiers"]++
			case w.exclusions[key] == event.NoCustomerErased:
				s.uses[key] = usageSent
			}
		}
	}
}

// checkCustomers checks that each person is one customer, and that people who are apart are different customers.
func (w *town) checkCustomers(present []*shopper) {
	byCustomer := map[string][]*shopper{}
	for _, s := range present {
		id := find(w.rig.t, w.rig.Rig, s.own[0]).customer
		if byEmail := find(w.rig.t, w.rig.Rig, s.email).customer; id == "" || byEmail != id {
			w.reportViolation("%s is customer %q, but %s is %q", s.own[0], id, s.email, byEmail)
		}
		for _, other := range byCustomer[id] {
			if w.areApart(s, other) {
				w.reportViolation("%s and %s are one customer", s.name, other.name)
			}
			// A customer's withdrawal must stay with both sides of a later split.
			s.withdrawn = max(s.withdrawn, other.withdrawn)
			other.withdrawn = s.withdrawn
		}
		byCustomer[id] = append(byCustomer[id], s)
	}
}
