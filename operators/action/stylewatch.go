package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A reminder that awaits a style subscribes to all its variants. The first answer ends the reminder: the style is
// back in stock, or it was never sold out. The other subscriptions are then cancelled.

// stockWatcher keeps a customer's subscriptions to restock notices.
type stockWatcher struct {
	styles    styleFinder
	reminders operators.Table[event.Reminder]
	request   operators.Out[event.StockRequested]
	await     operators.Out[event.StockAwaited]
}

func openWatcher(o *Operator) stockWatcher {
	return stockWatcher{styles: openStyles(o), reminders: o.reminders, request: o.RequestStock, await: o.AwaitStock}
}

// listAwaited returns the SKUs whose restocking ends the wait for an SKU or a style.
func (sf styleFinder) listAwaited(r operators.Reader, code, brand string) []string {
	first, _ := sf.FindStyle(r, code, brand)
	if first == nil {
		return []string{code}
	}
	skus, _ := sf.listVariants(r, code, first.Brand)
	return skus
}

// isAwaiting reports whether a reminder waits for an SKU, or for its style.
func (sf styleFinder) isAwaiting(r operators.Reader, reminder *event.Reminder, sku string) bool {
	return reminder.Awaits == sku ||
		reminder.Awaits != "" && sf.isVariantOf(r, sku, reminder.Awaits, reminder.Trigger.Brand)
}

// isAnyInStock reports whether this group can tell at once that an SKU, or a variant of a style, is in stock.
func (w stockWatcher) isAnyInStock(c operators.Context, code, brand string) bool {
	return slices.ContainsFunc(w.styles.listAwaited(c, code, brand), func(sku string) bool {
		request := &event.StockRequested{Customer: c.Key(), SKU: sku}
		found := operators.TryRead[event.StockFound](c, w.request, sku, request)
		return found != nil && found.Here+found.Elsewhere > 0
	})
}

// subscribeToStock asks for the restock notices that a reminder waits for.
func (w stockWatcher) subscribeToStock(c operators.Context, r *event.Reminder) {
	for _, sku := range w.styles.listAwaited(c, r.Awaits, r.Trigger.Brand) {
		w.await.Emit(c, sku, &event.StockAwaited{Customer: c.Key()})
	}
}

// unsubscribeFromStock cancels the subscriptions of a dropped reminder, except for those that another reminder needs.
// answered is the SKU whose notice has already ended its subscription, or "".
func (w stockWatcher) unsubscribeFromStock(c operators.Context, r *event.Reminder, answered string) {
	hasStyles := w.styles.HasStyles(c) // without styles, the reminders of one SKU are dropped together
	for _, sku := range w.styles.listAwaited(c, r.Awaits, r.Trigger.Brand) {
		needsSKU := func(other *event.Reminder) bool { return w.styles.isAwaiting(c, other, sku) }
		if sku == answered || hasStyles && w.reminders.HasRow(c, needsSKU) {
			continue
		}
		w.await.Emit(c, sku, &event.StockAwaited{Customer: c.Key(), Gone: true})
	}
}

// isAwaitingAny reports whether a reminder waits for one of some SKUs, or for the style of one.
func (sf styleFinder) isAwaitingAny(r operators.Reader, reminder *event.Reminder, skus []string) bool {
	return slices.ContainsFunc(skus, func(sku string) bool { return sf.isAwaiting(r, reminder, sku) })
}
