package identity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// RuleRespelled links the pseudonym that an earlier release gave a spelling, the first of two
// identifiers, to the one it gets now. Below feature.Respellings that is an ordinary link, because
// nodes of that release may still be decoding. From then on the former pseudonym takes part only
// if something is stored under it.
const RuleRespelled = event.RuleRespelled

// ruleIfKnown marks the request to the former pseudonym. No event can name it: rules have no
// control characters.
const ruleIfKnown = "\x00if_known"

func isRespelling(c operators.Context, e *event.IdentityLinked) bool {
	return e.Rule == RuleRespelled && len(e.Identifiers) == 2 && c.Level() >= feature.Respellings
}

func (o *Operator) askFormerPseudonym(c operators.Context, e *event.IdentityLinked) {
	o.Pair.Emit(c, event.IdentifierKey(e.Identifiers[0]), &event.PairUpdated{Other: event.IdentifierKey(e.Identifiers[1]),
		Evidence: event.LinkEvidence{Source: c.Cause().Source, ID: c.Cause().ID, Rule: ruleIfKnown, Time: c.EventTime(), Authenticated: e.Authenticated}})
}

// linkIfKnown runs at a former pseudonym. It passes its customer, or their erasure, on to the
// current one.
func (tx *txn) linkIfKnown(current string, ev event.LinkEvidence) {
	switch {
	case tx.status.Excluded == Erased:
		tx.o.Erase.Emit(tx.c, current, &event.IdentifierErased{Time: tx.status.Erased})
	case tx.status.Excluded == "" && (tx.status.Home != "" || tx.o.partners.Count(tx.c) > 0):
		ev.Rule = RuleRespelled
		tx.routeEvidence(tx.c.Key(), current, &ev, false)
	}
}
