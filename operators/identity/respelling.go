package identity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// RuleRespelled links the pseudonym that an earlier release gave a spelling, the first of two
// identifiers, to the one it gets now. Below feature.Respellings that is an ordinary link, because
// nodes of that release may still be decoding. From then on the former pseudonym takes part only
// if something is stored under it.
const RuleRespelled = event.RuleRespelled

// ruleIfKnown marks the request to the former pseudonym. No event can name it: rules have no
// control characters.
const ruleIfKnown = "\x00if_known"

// These mark the response of a former pseudonym that is excluded.
const (
	ruleWasStaff  = "\x00was_staff"
	ruleWasShared = "\x00was_shared"
	ruleWasErased = "\x00was_erased"
)

func isRespelling(c operators.Context, e *event.IdentityLinked) bool {
	return e.Rule == RuleRespelled && len(e.Identifiers) == 2 && c.Level() >= feature.Respellings
}

func (o *Operator) askFormerPseudonym(c operators.Context, e *event.IdentityLinked) {
	request := NewRespelling(c, event.IdentifierKey(e.Identifiers[1]))
	request.Evidence.Authenticated = e.Authenticated
	if e.Identifiers[0].Type == event.TypeBareNumber {
		if s := o.status.Stored(c, rowStatus); s != nil && s.HasNumbersWithdrawals {
			return // each further copy would trigger the campaigns again
		}
		request.Evidence.Rule = ruleIfErased
	}
	o.Pair.Emit(c, findStoredKey(event.IdentifierKey(e.Identifiers[0])), request)
}

// NewRespelling returns the message that tells a former pseudonym the key of the current one.
func NewRespelling(c operators.Context, current string) *event.PairUpdated {
	return &event.PairUpdated{Other: current,
		Evidence: event.LinkEvidence{Source: c.Cause().Source, ID: c.Cause().ID, Rule: ruleIfKnown, Time: c.EventTime()}}
}

// linkIfKnown runs at a former pseudonym. It passes its customer, or its exclusion, on to the
// current one.
func (tx *txn) linkIfKnown(current string, ev event.LinkEvidence) {
	ev.IsAlias = tx.c.Level() >= feature.Subjects && TypeOf(current) == TypeOf(tx.c.Key())
	switch {
	case ev.IsAlias && tx.status.Excluded == Staff:
		tx.o.Pair.Emit(tx.c, current,
			&event.PairUpdated{Other: tx.c.Key(), Evidence: event.LinkEvidence{Rule: ruleWasStaff}})
	case ev.IsAlias && tx.status.Excluded == Shared:
		tx.o.Pair.Emit(tx.c, current,
			&event.PairUpdated{Other: tx.c.Key(), Evidence: event.LinkEvidence{Rule: ruleWasShared}})
	case ev.IsAlias && tx.status.Excluded == Erased:
		tx.passErasure(current, ruleWasErased)
	case tx.status.Excluded == Erased:
		tx.o.Erase.Emit(tx.c, current, &event.IdentifierErased{Time: tx.status.Erased})
	case tx.status.Excluded == "" && (tx.status.Home != "" || tx.o.partners.Count(tx.c) > 0):
		ev.Rule = RuleRespelled
		tx.routeEvidence(tx.c.Key(), current, &ev, evidenceLink)
	}
}

func (tx *txn) passErasure(current, rule string) {
	tx.o.Pair.Emit(tx.c, current, &event.PairUpdated{Evidence: event.LinkEvidence{Rule: rule, Time: tx.status.Erased}})
}

// inheritErasure applies a former pseudonym's erasure once. Other stages forget an erasure, so a repeat would delete
// what they have stored since the person's return.
func (tx *txn) inheritErasure(ev *event.LinkEvidence) {
	if !tx.status.predatesErasure(ev.Time) {
		tx.o.Erase.Emit(tx.c, tx.c.Key(), &event.IdentifierErased{Time: ev.Time})
	}
}

// inheritExclusion runs at a current pseudonym whose former one is an employee's, or shared.
func (tx *txn) inheritExclusion(former, rule string) {
	reason := Shared
	if rule == ruleWasStaff {
		reason, tx.status.StaffAlias = Staff, former
	}
	if tx.status.Excluded == "" {
		tx.excludeIdentifier(reason)
	}
}

// isStaff reports whether a staff record names the identifier, or its [Status.StaffAlias].
func (o *Operator) isStaff(r operators.Reader, alias string) bool {
	return reference.IsStaff(r, o.StaffIndex, r.Key()) || alias != "" && reference.IsStaff(r, o.StaffIndex, alias)
}

// countAliasOnce makes the guards take two roots for one identifier. Otherwise they would refuse to join the two
// pseudonyms of a loyalty number. Links between aliases sort first, so the trees hold nothing else yet.
func (f *forest) countAliasOnce(a, b int) {
	if f.isOlder(f.nodes[b].tree.founder, f.nodes[a].tree.founder) {
		a, b = b, a
	}
	younger := &f.nodes[b].tree
	younger.unique, younger.known, younger.firsts = 0, false, nil
	if len(f.details[a].brandAccounts) > 0 {
		f.details[b].brandAccounts = nil
	}
}
