package action

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// A reminder evaluates a rule later than its trigger: after a delay, when an SKU is back in
// stock, or before a warranty ends. The rule needs the profile as of then, so the latest one
// is stored while reminders exist, and no longer.

func (o *Operator) scheduleReminders(c operators.Context, tx *txn, items []event.FactItem) {
	scheduled := false
	for _, r := range tx.deferred {
		due, known := tx.reminderDue(r)
		if !known || tx.now > due+r.Valid || r.Restocked && o.needsNoRestock(c, tx.trigger.SKU, tx.trigger.Brand) {
			continue
		}
		e := &event.Reminder{Rule: r.Rule, Trigger: trimTrigger(tx.trigger), Causes: tx.causes, Due: due, Owned: r.Warranty}
		e.Trigger.Items = items
		if r.Restocked {
			e.Awaits = e.Trigger.SKU
		}
		if o.addReminder(c, e) && e.Awaits != "" {
			openWatcher(o).subscribeToStock(c, e)
		}
		scheduled = true
	}
	if scheduled {
		o.storeProfile(c, &tx.request)
	}
}

// needsNoRestock reports whether a reminder would wait for an SKU in vain. Mostly it is in stock, and
// its answer to [event.StockAwaited] would only drop the reminder again, with any other for that SKU.
func (o *Operator) needsNoRestock(c operators.Context, sku, brand string) bool {
	if !canBeKey(sku) {
		return true
	}
	if o.reminders.Count(c) >= maxReminders || o.reminders.HasRow(c, func(r *event.Reminder) bool { return r.Awaits == sku }) {
		return false
	}
	return openWatcher(o).isAnyInStock(c, sku, brand)
}

// reminderDue returns false for a warranty rule on a product without a warranty.
func (tx *txn) reminderDue(r *policy.ActionRule) (at state.Time, known bool) {
	if !r.Warranty {
		return tx.triggerTime() + r.After, true
	}
	p := tx.o.Products.Get(tx.r, tx.trigger.SKU)
	if p == nil || p.WarrantyDays == 0 {
		return 0, false
	}
	return tx.trigger.Time + state.Time(p.WarrantyDays)*state.Day - r.After, true
}

// maxReminderBytes bounds the items of one reminder.
const maxReminderBytes = 12 << 10

// addReminder stores a reminder and reports whether that took a new row. Items of one order
// that are due together share rows, because an order can have a thousand lines.
func (o *Operator) addReminder(c operators.Context, r *event.Reminder) (another bool) {
	for part := int64(0); ; part++ {
		t := &r.Trigger
		row := boundedRowKey(r.Rule, t.Source, cmp.Or(t.Order, t.ID), r.Awaits, strconv.FormatInt(int64(r.Due), 36), strconv.FormatInt(part, 36))
		if isDeferred(r) { // deferred triggers never share a row
			row = boundedRowKey(row, t.Kind, t.SKU, t.Case)
		}
		before, known := o.reminders.Get(c, row)
		if !known {
			if o.reminders.Count(c) >= maxReminders && !o.evictReminder(c, r.Due) {
				return false
			}
			first := *r
			first.Trigger.Items = slices.Clip(t.Items) // spare room belongs to one row
			o.reminders.Put(c, row, &first)
			o.remindTimer.Set(c, row, r.Due)
			return true
		}
		items := itemsOf(&before.Trigger)
		more := slices.DeleteFunc(slices.Clone(itemsOf(t)), func(x event.FactItem) bool { return containsSKU(items, x.SKU) })
		if sizeOf(items)+sizeOf(more) <= maxReminderBytes {
			before.Trigger.Items = append(items, more...) // in place: the replaced row ends before the new items
			o.reminders.Set(c, row, before)
			return false
		}
	}
}

// itemsOf returns a fact's goods, which must not be changed.
func itemsOf(f *event.Fact) []event.FactItem {
	if len(f.Items) > 0 {
		return f.Items
	}
	return slices.Collect(f.Goods)
}

func containsSKU(items []event.FactItem, sku string) bool {
	return slices.ContainsFunc(items, func(x event.FactItem) bool { return x.SKU == sku })
}

// evictReminder drops the reminder that is due last, if that is after due. A later restock
// notice for it is ignored.
func (o *Operator) evictReminder(c operators.Context, due state.Time) bool {
	operators.CountForgotten(c, "reminders", 1) // that one, or else the new one
	last := ""
	o.reminders.Scan(c, "", func(row string, r *event.Reminder) bool {
		if r.Due > due {
			last, due = row, r.Due
		}
		return true
	})
	if last == "" {
		return false
	}
	o.remindTimer.Clear(c, last)
	o.dropReminder(c, last)
	return true
}

// fireReminder evaluates a due reminder. It drops one that waited for stock in vain, and an
// alias's, which was handed over.
func (o *Operator) fireReminder(c operators.Context, row string) error {
	r, known := o.reminders.Get(c, row)
	if !known {
		return nil
	}
	profile := o.profiles.Stored(c, "")
	o.dropReminder(c, row)
	if head, _ := o.heads.Get(c, ""); profile != nil && head.SurvivorID == "" && r.Awaits == "" {
		o.triggerReminder(c, &r, o.completeProfile(profile))
	}
	return nil
}

// dropReminder deletes a reminder, and the profile with the last one.
func (o *Operator) dropReminder(c operators.Context, row string) {
	o.reminders.Delete(c, row)
	if o.reminders.Count(c) == 0 {
		o.profiles.Delete(c, "")
	}
}

// triggerReminder evaluates the rule now, or after a backlog, which may end the reminder or its
// consent, or after quiet hours. Otherwise a reminder a day after a late evening would always be
// suppressed.
func (o *Operator) triggerReminder(c operators.Context, r *event.Reminder, p *event.CustomerProfile) {
	if wait := cmp.Or(backlogWait(c), o.reminderDelay(c, r, p)); wait > 0 {
		later := *r
		later.Awaits, later.Due = "", c.LogTime()+wait
		o.addReminder(c, &later)
		o.storeProfile(c, &event.ActionTriggered{Portrait: *p})
		return
	}
	if !isDeferred(r) { // a deferred offer stays valid only as long as it would have been
		r.Trigger.Until = c.LogTime()
	}
	o.Forward.Emit(c, c.Key(),
		&event.ActionTriggered{Trigger: r.Trigger, Causes: r.Causes, Portrait: *p, Rule: r.Rule, Deferred: r.Deferred})
}

// backlogWait returns the log time after which a backlog may have been read, or 0 without one. Log
// time follows a backlog, but may be ahead of it.
func backlogWait(c operators.Context) state.Time {
	if operators.Backlog(c) == 0 {
		return 0
	}
	return min(max(operators.Present(c)-c.LogTime(), state.Second), state.Hour)
}

// reminderDelay returns how long quiet hours delay a reminder; 0 if they never end.
func (o *Operator) reminderDelay(c operators.Context, r *event.Reminder, p *event.CustomerProfile) state.Time {
	tx := operators.Scratch[txn](c)
	tx.loadRules(o, c, c.Level())
	tx.head, _ = o.heads.Get(c, "")
	tx.request = event.ActionTriggered{Trigger: r.Trigger, Portrait: *p, Rule: r.Rule}
	tx.matchRules(o, c, c.Level())
	own := slices.ContainsFunc(tx.rules.ForTrigger(r.Trigger.Kind), func(x *policy.ActionRule) bool { return x.ActionRule.Rule == r.Rule && x.To == event.ToCustomer })
	if wait := tx.quietTimeLeft(); own && wait < state.Day {
		return wait
	}
	return 0
}

// handleRestock triggers the reminders that wait for an SKU. If it was never out of stock they
// are dropped: other rules cover that.
func (o *Operator) handleRestock(c operators.Context, e *event.StockReplenished) error {
	if head, _ := o.heads.Get(c, ""); head.SurvivorID != "" && head.SurvivorID != e.Via { // else the survivor has not seen the merge yet
		o.ForwardRestock.Emit(c, head.SurvivorID, &event.StockReplenished{SKU: e.SKU, Already: e.Already, Via: c.Key()})
		return nil
	}
	var profile *StoredProfile
	if !e.Already {
		profile = o.profiles.Stored(c, "")
	}
	isAnswered := func(r *event.Reminder) bool { return openStyles(o).isAwaiting(c, r, e.SKU) }
	for _, r := range o.takeReminders(c, isAnswered) {
		openWatcher(o).unsubscribeFromStock(c, &r, e.SKU)
		if profile != nil {
			o.triggerReminder(c, &r, o.completeProfile(profile))
		}
	}
	return nil
}

// stopAwaiting drops some of the reminders that wait for stock, and cancels their subscriptions.
func (o *Operator) stopAwaiting(c operators.Context, some func(*event.Reminder) bool) {
	for _, r := range o.takeReminders(c, func(r *event.Reminder) bool { return r.Awaits != "" && some(r) }) {
		openWatcher(o).unsubscribeFromStock(c, &r, "")
	}
}

// dropReturnedItem removes a returned or cancelled item from warranty reminders.
func (o *Operator) dropReturnedItem(c operators.Context, order, sku string) {
	for _, r := range o.takeReminders(c, func(r *event.Reminder) bool {
		return r.Owned && r.Trigger.Order == order && containsSKU(itemsOf(&r.Trigger), sku)
	}) {
		r.Trigger.Items = slices.DeleteFunc(slices.Clone(r.Trigger.Items), func(x event.FactItem) bool { return x.SKU == sku })
		if len(r.Trigger.Items) > 0 {
			o.addReminder(c, &r)
		}
	}
}

func (o *Operator) takeReminders(c operators.Context, some func(*event.Reminder) bool) (list []event.Reminder) {
	for _, row := range o.reminders.KeysWhere(c, some) {
		list = append(list, *o.reminders.Stored(c, row))
		o.remindTimer.Clear(c, row)
		o.dropReminder(c, row)
	}
	return list
}
