package order

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
)

// An event about a whole order is applied in one call, so that it counts whole or not at all. Each line may then cost
// a message for each of its claims or parts, and each place a few more. That is more than the core allows by
// default, so the stage raises its limits to what its largest orders need.

const (
	// Limit (orders): Effects of one event about an order, such as one message for each line and place of a voided shipment.
	// Beyond (refusal): The event is refused with `too_many_emits`.
	maxEffects = 1 << 20

	// Limit (orders): Lines that an order keeps, counting substitutes and those that edits have removed.
	// Beyond (refusal): The edit or shipment is refused with `too_many_lines`.
	maxKeptLines = 2 * event.MaxLines

	// maxSearchResources bounds the SKUs of an attempt, and the days and loads of the places that its search names.
	maxSearchResources = maxKeptLines + 4*sourcing.MaxParcelDays*sourcing.MaxSuppliers
)

func raiseLimits(d *operators.Declaration, o *Allocation) {
	const since = feature.LargeShipments
	operators.RaiseEffects(d, since, maxEffects)
	operators.RaiseRows(d, since, o.lineRows.Spec, maxKeptLines)
	operators.RaiseRows(d, since, o.demandRows.Spec, maxKeptLines)
	operators.RaiseRows(d, since, o.resourceRows.Spec, maxSearchResources)
	// These rows list the places of a line or the lines of a place, or a fixed number of entries with names of any length.
	operators.RaiseRowBytes(d, since, o.lineRows.Spec, o.demandRows.Spec, o.resourceRows.Spec, o.plans.Spec, o.searches.Spec, o.parked.Spec,
		o.decisions.Spec, o.explanations.Spec, o.deliveries.Spec, o.history.Spec, o.shippers.Spec)
}

// checkKeptLines refuses an event that would leave the order with so many lines.
func (c *call) checkKeptLines(lines int) error {
	if lines > maxKeptLines && c.level >= feature.LargeShipments {
		return operators.Rejectf(event.CodeLines, "%d lines with substitutes and removed ones, at most %d", lines, maxKeptLines)
	}
	return nil
}
