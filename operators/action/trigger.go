package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// handleTrigger is the entry point of a decision. An alias forwards the trigger, and a pending
// handover parks it. Otherwise each of its items is decided, at once or when stock is known.
func (o *Operator) handleTrigger(c operators.Context, e *event.ActionTriggered) error {
	tx := operators.Scratch[txn](c)
	tx.head, _ = o.heads.Get(c, "")
	tx.request = *e
	own := &tx.request
	if tx.head.SurvivorID != "" {
		o.forwardTrigger(c, tx.head.SurvivorID, own)
		return nil
	}
	if e.Rule == "" {
		if e.Trigger.IsImported(c) {
			o.recordImported(c, &tx.head, own)
			return nil
		}
		o.recordTrigger(c, &tx.head, own)
	}
	if tx.head.PendingHandovers > 0 {
		o.parkTrigger(c, own)
		return nil
	}
	tx.loadRules(o, c, c.Level())
	if len(tx.rules.ForTrigger(e.Trigger.Kind)) == 0 {
		return nil
	}
	if hasOvertakenBacklog(c, &e.Trigger) {
		if row := o.parkTrigger(c, own); row != "" {
			o.resumeTimer.Set(c, row, c.LogTime()+backlogWait(c))
		}
		return nil
	}
	if e.Trigger.IsJoined() {
		o.decideLines(c, tx, &e.Trigger)
		return nil
	}
	for item := range e.Trigger.Goods {
		if item.Amount >= 0 { // a discount is nothing to act on
			own.Trigger.NarrowTo(item)
			o.decideItem(c, tx, nil)
		}
	}
	return nil
}

// decideItem applies the rules to a request about one item. Its reminders are about remindOf, if set.
func (o *Operator) decideItem(c operators.Context, tx *txn, remindOf []event.FactItem) {
	tx.matchRules(o, c, c.Level())
	o.scheduleReminders(c, tx, remindOf)
	if tx.collectItems() {
		o.decideWithStock(c, tx)
	} else {
		o.decideAction(c, tx)
	}
}

// hasOvertakenBacklog reports whether a trigger came through the API ahead of unread records, which
// may withdraw consent.
func hasOvertakenBacklog(c operators.Context, trigger *event.Fact) bool {
	behind := operators.Backlog(c)
	return behind > 0 && c.Cause().Topic == "" && trigger.Time >= operators.Present(c)-behind+state.Second
}

// purchaseKinds make offers obsolete.
var purchaseKinds = []string{"sale.completed", "order.placed"}

// refundKinds undo a purchase.
var refundKinds = []string{"return.received", "order.cancelled"}

// forwardTrigger sends a trigger to the survivor. If it came from there, the survivor has not
// seen the merge yet, and the trigger waits.
func (o *Operator) forwardTrigger(c operators.Context, survivor string, e *event.ActionTriggered) {
	if slices.Contains(e.Via, survivor) {
		if row := o.parkTrigger(c, e); row != "" {
			o.resumeTimer.Set(c, row, c.LogTime()+state.Second)
		}
		return
	}
	passed := *e
	passed.Via = append(slices.Clip(e.Via), c.Key())
	o.Forward.Emit(c, survivor, &passed)
}

// recordTrigger applies the effects of a trigger that depend on no rule.
func (o *Operator) recordTrigger(c operators.Context, head *Head, e *event.ActionTriggered) {
	if zone := o.zoneOf(c, e); zone != "" && zone != head.Zone {
		head.Zone = zone
		o.heads.Set(c, "", *head)
	}
	if o.waiting.Count(c) > 0 && isProfileOf(&e.Portrait, c.Key()) {
		o.refreshWaiting(c, e)
	}
	if slices.Contains(purchaseKinds, e.Trigger.Kind) && !e.Again {
		for item := range e.Trigger.Goods {
			o.reportSale(c, &item)
		}
	}
	o.endOutdatedOffers(c, e)
	if head.HasNewAlias && isRegrouping(c, e) {
		head.HasNewAlias = false
		o.heads.Set(c, "", *head)
		for _, ended := range recallPurchases(c, e) {
			o.endOffers(c, &ended)
		}
	}
	if slices.Contains(refundKinds, e.Trigger.Kind) {
		for item := range e.Trigger.Goods {
			o.dropReturnedItem(c, e.Trigger.Order, item.SKU)
		}
	}
	if o.reminders.Count(c) > 0 {
		o.storeProfile(c, e)
	}
}

// recentSale is the age up to which an imported purchase counts for the bestsellers.
const recentSale = 28 * state.Day

// recordImported takes note of the past without acting on it. Only a refusal ends offers that are open today.
func (o *Operator) recordImported(c operators.Context, head *Head, e *event.ActionTriggered) {
	switch f := &e.Trigger; {
	case f.Kind == "consent.changed":
		o.recordTrigger(c, head, e)
	case slices.Contains(purchaseKinds, f.Kind) && f.Time > c.LogTime()-recentSale:
		for item := range f.Goods {
			o.reportSale(c, &item)
		}
	}
}

// zoneOf returns the time zone that a trigger shows the customer in, or "". Where a parcel
// ships from says nothing about that.
func (o *Operator) zoneOf(r operators.Reader, e *event.ActionTriggered) string {
	if zone := e.Portrait.Timezone; zone != "" {
		return zone
	}
	at := ""
	if e.Trigger.Kind != event.FactShipped {
		at = e.Trigger.Location
	}
	if p := e.Portrait.Presence; p != nil && p.Location != "" {
		at = p.Location
	}
	if l := o.Locations.Get(r, at); at != "" && l != nil && !l.IsRemote(r) {
		return l.Timezone
	}
	return ""
}

// reportSale feeds the bestsellers.
func (o *Operator) reportSale(c operators.Context, f *event.FactItem) {
	category := f.Category
	if p := o.Products.Get(c, f.SKU); p != nil && category == "" {
		category = p.Category
	}
	if canBeKey(f.SKU) && canBeKey(category) {
		o.Sold.Emit(c, category, &event.ItemSold{SKU: f.SKU, Units: f.Quantity})
	}
}

// refreshWaiting gives waiting triggers the newer profile, in which consent may be withdrawn. All of them get the
// recipients, because a split can take away an identifier together with the customer's latest activity.
func (o *Operator) refreshWaiting(c operators.Context, e *event.ActionTriggered) {
	for _, row := range o.waiting.KeysWhere(c, func(w *Waiting) bool { return w.Request.Portrait.Last <= e.Portrait.Last }) {
		w, _ := o.waiting.Get(c, row)
		e.CompletePortrait(&operators.Scratch[txn](c).ranking)
		w.Request.Portrait = e.Portrait
		fitIntoRow(c, &w.Request.Portrait, w.Request.Trigger.Items) // even one that stays too long has the newer consents
		o.waiting.Put(c, row, &w)
	}
	isOutdated := func(w *Waiting) bool { return !slices.Equal(w.Request.Portrait.Recipients, e.Portrait.Recipients) }
	for _, row := range o.waiting.KeysWhere(c, isOutdated) {
		w, _ := o.waiting.Get(c, row)
		w.Request.Portrait.Recipients = e.Portrait.Recipients
		o.waiting.Put(c, row, &w)
	}
}

// parkTrigger stores a trigger until the handovers are complete, and returns its row. Without
// room it drops the trigger, which is then one of a flood, and returns "".
func (o *Operator) parkTrigger(c operators.Context, e *event.ActionTriggered) (row string) {
	e.CompletePortrait(&operators.Scratch[txn](c).ranking)
	w := &Waiting{Request: *e}
	slot, free := o.freeSlot(c)
	if !free || !fitIntoRow(c, &w.Request.Portrait, e.Trigger.Items) {
		operators.CountForgotten(c, "waiting_triggers", 1)
		return ""
	}
	row = operators.RowNumber(slot)
	o.waiting.Put(c, row, w)
	return row
}

// sizeOf estimates the stored bytes of items.
func sizeOf(items []event.FactItem) (size int) {
	for i := range items {
		size += itemBytes + len(items[i].SKU) + len(items[i].Brand) + len(items[i].Category)
	}
	return size
}

// freeSlot returns the first number that no waiting trigger has.
func (o *Operator) freeSlot(c operators.Context) (slot uint64, free bool) {
	if o.waiting.Count(c) == 0 {
		return 0, true
	}
	for n := range uint64(maxWaiting) {
		if o.waiting.Stored(c, operators.RowNumber(n)) == nil {
			return n, true
		}
	}
	return 0, false
}

// resumeParked restarts the parked triggers once nothing blocks them. It uses timers, so that
// a long series of merges does not become one chain of causes.
func (o *Operator) resumeParked(c operators.Context, head *Head) {
	if head.PendingHandovers != 0 && head.SurvivorID == "" || o.waiting.Count(c) == 0 {
		return
	}
	for _, row := range o.waiting.KeysWhere(c, func(w *Waiting) bool { return len(w.Items) == 0 }) {
		o.resumeTimer.Set(c, row, c.LogTime())
	}
}

// resumeTrigger restarts one trigger, unless another handover is pending.
func (o *Operator) resumeTrigger(c operators.Context, row string) error {
	w, known := o.waiting.Get(c, row)
	if head, _ := o.heads.Get(c, ""); !known || len(w.Items) > 0 || head.PendingHandovers > 0 && head.SurvivorID == "" {
		return nil
	}
	o.waiting.Delete(c, row)
	w.Request.Again, w.Request.Via = true, nil
	return o.handleTrigger(c, &w.Request)
}

// decideLines treats each line of a joined fact as a trigger of its own.
func (o *Operator) decideLines(c operators.Context, tx *txn, shipment *event.Fact) {
	together := o.linesShareReminders(c, tx, shipment)
	for line := range shipment.Lines {
		tx.request.Trigger, tx.request.Causes = line, []string{line.ID}
		if together {
			o.decideItem(c, tx, remindedItems(shipment.Items))
			return
		}
		o.decideItem(c, tx, nil)
	}
}

// linesShareReminders reports whether all that the other lines would do is to add their items to the
// reminders of the first.
func (o *Operator) linesShareReminders(c operators.Context, tx *txn, shipment *event.Fact) bool {
	byLine := func(r *policy.ActionRule) bool { return r.After <= 0 || r.Warranty || r.Restocked }
	return len(shipment.Items) > 1 && sizeOf(shipment.Items) <= maxReminderBytes &&
		!slices.ContainsFunc(tx.rules.ForTrigger(shipment.Kind), byLine) &&
		!o.reminders.HasRow(c, func(r *event.Reminder) bool { return r.Trigger.Order == shipment.Order })
}

// remindedItems returns what a reminder keeps of items: the first of each SKU, without its amount.
func remindedItems(items []event.FactItem) []event.FactItem {
	kept := make([]event.FactItem, 0, len(items))
	for _, x := range items {
		if !containsSKU(kept, x.SKU) {
			x.Amount = 0
			kept = append(kept, x)
		}
	}
	return kept
}
