package action

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A cause is offered once. Most causes pass, and are soon forgotten. Those of rules that are offered once per
// customer last, and have a table of their own so that no flood of others pushes them out.

// Limit (retention): The record that a customer was offered a `once: customer` action, such as the welcome.
// Beyond: The action can be offered again.
const lastingKept = 3_650 * state.Day

// ReasonReassigned withdraws an agent's alert when another agent has got the contact, and an alert of their own.
const ReasonReassigned = "reassigned"

// findLastOffer returns when a candidate's cause was last offered.
func (tx *txn) findLastOffer(x *candidate) (last HandledCause, found bool) {
	if x.rule.Once != event.OncePerCustomer {
		last, found = tx.o.causes.Get(tx.r, x.cause)
		return last, found && last.Suppressed == ""
	}
	for _, contact := range slices.Backward(tx.head.Contacts) { // it may have been offered under an earlier policy
		if contact.Action == x.rule.Action {
			return HandledCause{Time: contact.Time}, true
		}
	}
	return tx.o.lasting.Get(tx.r, x.cause)
}

func (tx *txn) isRepeated(x *candidate) bool {
	last, found := tx.findLastOffer(x)
	if agent := tx.findRoutedAgent(x); agent != "" && last.Agent != "" && agent != last.Agent {
		return false
	}
	return found && (x.rule.Again == 0 || tx.now < last.Time+x.rule.Again)
}

// findRoutedAgent returns the agent whom a candidate addresses because they have got its contact, or "".
func (tx *txn) findRoutedAgent(x *candidate) string {
	if tx.level < feature.ServingStaff || x.rule.To != event.ToAgent || tx.trigger.Kind != event.FactServiceContacted {
		return ""
	}
	return x.to.Staff
}

// recordOffer remembers that a cause is offered now.
func (o *Operator) recordOffer(c operators.Context, tx *txn, x *candidate) {
	if x.rule.Once == event.OncePerCustomer {
		o.keepLasting(c, x.cause, tx.now)
		return
	}
	agent := tx.findRoutedAgent(x)
	if agent != "" {
		o.withdrawFromFormerAgent(c, tx, x)
	}
	o.storeCause(c, x.cause, HandledCause{Time: tx.now, Agent: agent})
}

// withdrawFromFormerAgent keeps one contact from escalating twice.
func (o *Operator) withdrawFromFormerAgent(c operators.Context, tx *txn, x *candidate) {
	last, _ := o.causes.Get(c, x.cause)
	if last.Agent == "" || last.Agent == x.to.Staff {
		return
	}
	isReplaced := func(a *Alert) bool {
		return a.isOpenAt(c.LogTime()) && a.Time == last.Time && a.Offer.Action == x.rule.Action && a.Trigger.Case == tx.trigger.Case
	}
	for _, id := range o.alerts.KeysWhere(c, isReplaced) {
		o.withdrawAlert(c, id, ReasonReassigned, tx.causes)
	}
}

func (o *Operator) keepLasting(c operators.Context, cause string, offered state.Time) {
	if before, _ := o.lasting.Get(c, cause); before.Time < offered {
		o.lasting.Set(c, cause, HandledCause{Time: offered})
	}
}
