package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// The topic of customer states is written by the [Directory], because a customer's home can change and their id
// can't. Homes keep it current like this:
//
//   - A founder stores a hash of the state that was last sent for its id. Whatever may change a customer compares the
//     hash, at once or in a review (review.go), and sends a new state if it differs.
//   - Whatever ends an id, by a merge, an exclusion, an erasure or an expiry, withdraws the state. That also happens
//     while the topic is off, so the directory never lists an id that has no member to ask.
//   - For a republish, the directory asks the founder for the state. Each version of the outputs policy also has all
//     homes reviewed, because the directory doesn't know a customer who has only given a consent.

// StateChanged ("state.changed", home → directory) replaces or withdraws the state of a customer id.
type StateChanged struct {
	State      *event.CustomerState `v:"state"`      // nil if the id does not belong on the topic
	Identifier string               `v:"identifier"` // the founder's key, with a state
	// Moves is the founder's. One home's messages arrive in order, but a later home's may overtake them.
	Moves int64 `v:"moves"`
}

// stateReader finds what the topic must say about a customer. It writes nothing.
type stateReader struct {
	*call
	histories  *historyStore
	totals     *runningTotals
	consents   *consentStore
	recipients *recipientStore
}

// readState returns a customer's state without their value, or nil if they don't belong on the topic.
// list has their relevant members.
func (sr *stateReader) readState(founder *resident, list []resident) *event.CustomerState {
	s := &event.CustomerState{Customer: founder.OwnID}
	if founder.Tier != "" && sr.hasFacts(founder.Customer, list) { // a split may have taken all facts away
		s.Tier, s.Stage = founder.Tier, founder.Stage
	}
	var consents []event.Consent
	if sr.large != nil {
		consents = sr.consents.indexedConsents(founder.Customer)
	} else {
		consents = sr.consents.mergeConsents(list)
	}
	// An expired customer keeps their withdrawals, which alone don't bring them back.
	hasExpired := founder.Retention != nil && founder.Retention.Expired != 0
	isListed := s.Tier != ""
	s.Consents = listConsentChoices(consents)
	for _, x := range s.Consents {
		isListed = isListed || x.Granted || !hasExpired
	}
	if !isListed {
		return nil
	}
	if founder.Following != nil {
		s.Segments = founder.Following.Segments
	}
	s.Recipients = sr.recipients.listRecipients(founder.Customer)
	return s
}

// listConsentChoices returns the latest choice for each purpose, medium and brand. Each word has one spelling, so that
// a consumer's exact comparison gives the same answer as [event.Consents].
func listConsentChoices(consents []event.Consent) (choices []event.ConsentChoice) {
	if len(consents) == 0 {
		return nil
	}
	list := slices.Clone(consents)
	unifySpellings(list, event.ConsentPurposes, func(x *event.Consent) *string { return &x.Purpose })
	unifySpellings(list, event.ContactMedia, func(x *event.Consent) *string { return &x.Medium })
	unifySpellings(list, nil, func(x *event.Consent) *string { return &x.Brand })
	positions := map[[3]string]int{}
	for _, x := range list {
		scope := [3]string{x.Purpose, x.Medium, x.Brand}
		choice := event.ConsentChoice{Purpose: x.Purpose, Medium: x.Medium, Brand: x.Brand, Granted: x.Granted, Time: x.Time}
		if at, isKnown := positions[scope]; !isKnown {
			positions[scope], choices = len(choices), append(choices, choice)
		} else if x.Overrides(&event.Consent{Time: choices[at].Time}) {
			choices[at] = choice
		}
	}
	return choices
}

// unifySpellings rewrites one field of all consents. A withdrawal's wildcard becomes empty, a known word gets its usual
// spelling, and any other word gets the first of its spellings in byte order.
func unifySpellings(list []event.Consent, known []string, fieldOf func(*event.Consent) *string) {
	spellings := map[string]string{} // by folded word
	for i := range list {
		field := fieldOf(&list[i])
		if !list[i].Granted && event.IsWildcard(*field) {
			*field = ""
		}
		*field, _ = vocabulary.Find(known, *field)
		if word := vocabulary.Fold(*field); word != "" { // a grant for a mere dash is not a grant for all
			spellings[word] = min(cmp.Or(spellings[word], *field), *field)
		}
	}
	for i := range list {
		field := fieldOf(&list[i])
		*field = cmp.Or(spellings[vocabulary.Fold(*field)], *field)
	}
}

func (sr *stateReader) hasFacts(label string, list []resident) bool {
	if sr.large != nil {
		return sr.totals.readTotal(label).Newest != 0
	}
	for i := range list {
		if part := sr.histories.readPartial(list[i].key); part != nil && part.Newest != 0 {
			return true
		}
	}
	return false
}

// ListStates returns what the topic of customer states must hold for the customers of a home, without their values.
// It is for checks of a cluster at rest, and reads the members' own rows instead of a large home's index.
func (o *Operator) ListStates(r operators.Reader) (states []*event.CustomerState) {
	indexed, plain := o.newView(r), o.newView(r)
	plain.large = nil
	residents := indexed.roster.allResidents()
	for i := range residents {
		if founder := &residents[i]; founder.OwnID == founder.formerID {
			if s := plain.states.readState(founder, plain.roster.appendMembers(nil, founder.Customer)); s != nil {
				states = append(states, s)
			}
		}
	}
	return states
}

// hashState returns 0 for nil. It covers the fields whose change causes a record.
func hashState(s *event.CustomerState) uint64 {
	if s == nil {
		return 0
	}
	numbers := []int64{int64(len(s.Segments)), int64(hashRecipients(s.Recipients))}
	texts := append([]string{s.Tier, s.Stage}, s.Segments...)
	for _, x := range s.Consents {
		granted := int64(0)
		if x.Granted {
			granted = 1
		}
		numbers, texts = append(numbers, granted, int64(x.Time)), append(texts, x.Purpose, x.Medium, x.Brand)
	}
	return event.HashContent(numbers, texts...)
}

// stateReporter tells the directory of changes to a customer's state.
type stateReporter struct {
	*call
	states   *stateReader
	profiles *profileReader
	reporter *reporter

	changed operators.Out[StateChanged]
}

// reportChange sends a customer's state if it has changed. list has their relevant members.
func (sp *stateReporter) reportChange(id string, list []resident) {
	i := founderIndex(list, id)
	if i < 0 { // the founder is still moving in
		return
	}
	if s := sp.states.readState(&list[i], list); hashState(s) != list[i].readOutputs().StateHash {
		sp.sendState(&list[i], list, s)
	}
}

// repeatState answers the directory's request for the state of a member's own id.
func (sp *stateReporter) repeatState(m *Member) {
	list := sp.roster.relevantMembers(m.OwnID)
	if i := founderIndex(list, m.OwnID); i >= 0 {
		sp.sendState(&list[i], list, sp.states.readState(&list[i], list))
	} else {
		sp.sendWithdrawal(m)
	}
}

// sendState adds the value to a state, which may be nil, and sends it. It changes and stores the founder.
func (sp *stateReporter) sendState(founder *resident, list []resident, s *event.CustomerState) {
	if hash := hashState(s); hash != founder.readOutputs().StateHash {
		if s != nil && !founder.Published { // only a published id is merged, erased and expired
			sp.reporter.emitValue(founder, true, &event.CustomerValue{Customer: founder.OwnID})
		}
		founder.changeOutputs(func(o *Outputs) { o.StateHash = hash })
		sp.roster.members.Set(sp.c, founder.key, founder.Member)
	}
	if s == nil {
		sp.sendWithdrawal(&founder.Member)
		return
	}
	value := sp.profiles.readProfile(founder.OwnID, list).Value
	s.Index, s.Currency = value.Index, value.Currency
	sp.changed.Emit(sp.c, founder.OwnID, &StateChanged{State: s, Identifier: founder.key, Moves: founder.Moves})
}

// withdrawState takes a member's own id off the topic. It changes m, but does not store it.
func (sp *stateReporter) withdrawState(m *Member) {
	if m.readOutputs().StateHash != 0 {
		sp.sendWithdrawal(m)
		m.changeOutputs(func(o *Outputs) { o.StateHash = 0 })
	}
}

// withdrawExpired precedes the expiry of a member's id. It also reports an id that is withdrawn already, because an
// earlier home's messages may still be under way, and the directory must know that they are stale.
func (sp *stateReporter) withdrawExpired(m *Member) {
	if m.readOutputs().StateHash != 0 || sp.policies.publishesStates {
		sp.sendWithdrawal(m)
	}
}

func (sp *stateReporter) sendWithdrawal(m *Member) {
	if m.Published {
		sp.changed.Emit(sp.c, m.OwnID, &StateChanged{Moves: m.Moves})
	}
}
