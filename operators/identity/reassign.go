package identity

import (
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An erasure takes the family's phone number with the person who owns it, because it holds their data. But an erased
// number would swallow the purchases and opt-outs of the rest of the family, and so would their laptop. So their links
// are made again, just after the erasure.

// RuleReassigned is the rule of such a link.
const RuleReassigned = "reassigned"

// IsReassignment reports whether evidence is of such a link. An event may use the same rule, but it has a source.
func IsReassignment(ev *event.LinkEvidence) bool {
	return ev.Rule == RuleReassigned && ev.Source == "" && ev.Brand == "" && !ev.Authenticated
}

func (l *Link) isReassignment() bool { return l.IsRanked && IsReassignment(&l.Evidence) }

// reassignDelay lets the erasure finish, in case it takes the other user too.
const reassignDelay = state.Second

// planReassignment runs at the other user's identifier.
func (tx *txn) planReassignment(contact string, erased state.Time) {
	tx.o.reassignTimer.Set(tx.c, strconv.FormatInt(int64(erased+1), 10)+"/"+contact, tx.c.LogTime()+reassignDelay)
}

func (o *Operator) reassignContact(c operators.Context, id string) error {
	number, contact, _ := strings.Cut(id, "/")
	at, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return err
	}
	tx, ev := o.beginTxn(c), &event.LinkEvidence{Rule: RuleReassigned, Time: state.Time(at)}
	if tx.status.Excluded == "" && !tx.status.predatesReturn(ev.Time) {
		tx.sendToEach([]string{contact}, event.RouteReturn, event.MemberUpdated{Consent: &event.Consent{Time: ev.Time}})
		tx.routeEvidence(c.Key(), contact, ev, evidenceLink)
		shown := ShortKey(contact)
		o.Alert.Emit(c, shown, &event.IdentityAlert{Kind: AlertNotErased, Identifier: shown, Reason: Contested})
	}
	return tx.finishCall()
}
