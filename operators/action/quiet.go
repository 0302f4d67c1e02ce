package action

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An offer that quiet hours block becomes a reminder, if it is still valid when they end. Its rule is then evaluated
// again with the customer's newest profile and stock, so the offer passes every check at the time at which it is made.

// maxDeferred keeps one night's triggers from taking the room of reminders that are due much later.
//
// Limit (customers): Triggers per customer whose offers wait for the end of quiet hours. They also count as action rule
// evaluations scheduled for later.
// Beyond (refusal): The offer is suppressed with the reason `quiet_hours`, and without `deferred_until`.
const maxDeferred = 16

// deferQuietOffers postpones the candidates that only quiet hours have blocked. It marks them, and returns when they
// are evaluated again. A trigger that has an offer already gets no marketing later.
func (o *Operator) deferQuietOffers(c operators.Context, tx *txn, hasOffer bool) (due state.Time) {
	if tx.level < feature.DeferredOffers || !slices.ContainsFunc(tx.candidates, isInQuietHours) {
		return 0
	}
	wait, jitter := tx.findQuietEnd()
	earliest, due := tx.now+wait, tx.now+wait+jitter
	var waiting []*candidate
	causes := []string{""} // no reminder of a rule has an empty first part in its key
	for i := range tx.candidates {
		x := &tx.candidates[i]
		// A timer never fires exactly on time.
		latest := tx.triggerTime() + x.rule.Valid - state.Minute
		isSurplus := hasOffer && x.rule.Purpose == event.PurposeMarketing
		if x.fate == ReasonQuiet && latest >= earliest && !isSurplus {
			waiting = append(waiting, x)
			causes = append(causes, x.cause)
			due = min(due, latest)
		}
	}
	if len(waiting) == 0 {
		return 0
	}
	// Triggers with the same causes would lead to the same offers, so the newest replaces the others.
	slices.Sort(causes)
	row := boundedRowKey(causes...)
	before := o.reminders.Stored(c, row)
	if before == nil && !tx.hasRoomToDefer() || before != nil && before.Trigger.Time > tx.trigger.Time {
		return 0
	}
	r := &event.Reminder{Rule: waiting[0].rule.Rule, Trigger: trimTrigger(tx.trigger), Causes: tx.causes, Due: due}
	for _, x := range waiting {
		x.isDeferred = true
		r.Deferred = append(r.Deferred, x.rule.Rule)
	}
	o.reminders.Put(c, row, r)
	o.remindTimer.Set(c, row, due)
	o.storeProfile(c, &tx.request)
	return due
}

func isInQuietHours(x candidate) bool { return x.fate == ReasonQuiet }

func isDeferred(r *event.Reminder) bool { return len(r.Deferred) > 0 }

func (tx *txn) hasRoomToDefer() bool {
	return tx.o.reminders.Count(tx.r) < maxReminders && len(tx.o.reminders.KeysWhere(tx.r, isDeferred)) < maxDeferred
}

// dropOutdatedDeferrals drops the deferred offers that a trigger would have withdrawn if they had been made. Only
// purchases and resolved cases need this: consent, stock and cooldown are checked when the reminder is due.
func (o *Operator) dropOutdatedDeferrals(c operators.Context, e *event.OffersEnded) {
	if c.Level() < feature.DeferredOffers || e.Reason == ReasonConsent || !o.reminders.HasRow(c, isDeferred) {
		return
	}
	tx := operators.Scratch[txn](c)
	tx.loadRules(o, c, c.Level())
	for _, row := range o.reminders.KeysWhere(c, isDeferred) {
		r, _ := o.reminders.Get(c, row)
		left := slices.DeleteFunc(slices.Clone(r.Deferred), func(rule string) bool {
			return o.isOutdated(c, findRule(tx.actions, rule), &r.Trigger, e)
		})
		switch {
		case len(left) == 0:
			o.remindTimer.Clear(c, row)
			o.dropReminder(c, row)
		case len(left) < len(r.Deferred):
			r.Rule, r.Deferred = left[0], left
			o.reminders.Set(c, row, r)
		}
	}
}

func findRule(p *event.ActionPolicy, name string) *event.ActionRule {
	for i := range p.Rules {
		if p.Rules[i].Rule == name {
			return &p.Rules[i]
		}
	}
	return nil
}

// isOutdated reports whether e ends a rule's deferred offer for a trigger. The rule is nil if it has been deleted.
func (o *Operator) isOutdated(r operators.Reader, rule *event.ActionRule, trigger *event.Fact,
	e *event.OffersEnded) bool {
	switch {
	case e.Reason == ReasonResolved:
		return e.Case != "" && trigger.Case == e.Case && trigger.Kind != "service.resolved"
	case rule == nil || rule.Purpose != event.PurposeMarketing || e.Bought <= trigger.Time:
		return false
	}
	style := []OfferedStyle{{Code: trigger.SKU, Brand: trigger.Brand}}
	isBought := o.isBoughtIn(r, trigger.SKU, e.SKUs) || openStyles(o).isAnyStyleIn(r, style, e.SKUs)
	return rule.About == "" || rule.About == event.AboutTrigger && isBought
}
