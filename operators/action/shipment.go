package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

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
		!hasRow(c, o.reminders, func(r *event.Reminder) bool { return r.Trigger.Order == shipment.Order })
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
