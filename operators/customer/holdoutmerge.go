package customer

import (
	"slices"

	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// exposure says whether marketing could have reached a customer before a regrouping.
type exposure struct {
	since        state.Time // their first fact or consent, or 0
	isRecognised bool       // they are more than an anonymous visitor without consent
	hasConsent   bool       // or a refusal
	hasAddress   bool       // a message can be sent to them
}

// listHoldOutMerges returns the standings that set c apart in the running hold-outs, if any. Most links add a new
// identifier, or a visitor who could get no marketing in either arm, and so mix nothing.
func (s *regrouping) listHoldOutMerges(c *identity.Customer) []holdout.Standing {
	periods := s.announcer.policies.holdOuts
	if len(periods) == 0 {
		return nil
	}
	var former []string
	for _, key := range c.Members {
		if id := s.byKey[key].formerID; id != c.ID && s.wasExposed(id, c) {
			former = append(former, id)
		}
	}
	return holdout.ListMerges(periods, c.ID, slices.Compact(former))
}

// wasExposed reports whether a former customer, whose members come to c, has had an arm that mattered.
func (s *regrouping) wasExposed(id string, c *identity.Customer) bool {
	if s.exposures == nil {
		s.findExposures()
	}
	e := s.exposures[id]
	if e.since == 0 || !e.isRecognised {
		return false
	}
	// A consent reaches each of its identifiers, which may then have had an offer in an arm of its own.
	if e.isMarketedOnConsent(policy.Actions(s.announcer.c, s.announcer.policies.table).Actions) {
		return true
	}
	// One event can bring a new identifier's first fact and its link, and it must not matter which arrives first.
	link := s.bestBridge(c, id)
	cameWithLink := link != nil && link.Time == e.since && s.because == nil
	return !cameWithLink
}

// isMarketedOnConsent reports whether their consent alone may have led to a marketing action.
func (e exposure) isMarketedOnConsent(p *event.ActionPolicy) bool {
	return e.hasConsent && slices.ContainsFunc(p.Rules, func(r event.ActionRule) bool {
		hasAddressee := e.hasAddress || r.To != event.ToCustomer
		return r.Purpose == event.PurposeMarketing && slices.Contains(r.On, kindConsentChanged) && hasAddressee
	})
}

func (s *regrouping) findExposures() {
	s.exposures = map[string]exposure{}
	for i := range s.residents {
		r := &s.residents[i]
		e := s.exposures[r.formerID]
		if r.FirstSeen != 0 && (e.since == 0 || r.FirstSeen < e.since) {
			e.since = r.FirstSeen
		}
		e.hasConsent = e.hasConsent || r.Consents > 0
		e.hasAddress = e.hasAddress || mediumOf[identity.TypeOf(r.key)] != ""
		e.isRecognised = e.isRecognised || e.hasConsent || identity.NamesPerson(r.key)
		s.exposures[r.formerID] = e
	}
}

// findHoldOutChange returns what the ledger of a member of the customer id must learn, or nil.
func (s *regrouping) findHoldOutChange(r *resident, id string, merges []holdout.Standing) *holdout.Change {
	switch {
	case len(s.announcer.policies.holdOuts) > 0 && r.formerID != id:
		return &holdout.Change{Merges: merges, Former: r.formerID}
	case len(merges) > 0:
		return &holdout.Change{Merges: merges}
	}
	return nil
}
