package order

import (
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// An event about a whole order is applied in one call, so that it counts whole or not at all. Each line may then cost
// a message for each of its claims or parts, and each place a few more. That is more than the core allows by
// default, so the stage raises its limits to what its largest orders need.

const (
	// maxEffects stays far below the calls at which the core halts a group, since each message causes a few more.
	//
	// Limit (orders): Effects (such as internal messages) caused by one order event. The limit allows 16 effects per
	// line of a maximum-size order. Voiding a shipment causes one effect per line and stock pool.
	// Beyond (refusal): The event is rejected with `too_many_emits`.
	maxEffects = 1 << 17

	// Limit (orders): Size of a stored row listing an order's reservations for one line or SKU.
	// Beyond (refusal): The message fails with `row_too_large`.
	maxWideRowBytes = state.MaxOutboxBytes

	// Limit (orders): Stored lines per order, including substitutes and removed lines.
	// Beyond (refusal): The edit or shipment is rejected with `too_many_lines`.
	maxKeptLines = 2 * event.MaxLines

	// maxSearchResources bounds the SKUs of an attempt, and the days and loads of the places that its search names.
	maxSearchResources = maxKeptLines + 4*sourcing.MaxParcelDays*sourcing.MaxSuppliers
)

// limits are the bounds that had other values at earlier feature levels.
type limits struct {
	directLines, inferredAttempts, unindexedChanges int64
	keptLines, removedParts                         int // of an order
	heldLines, heldBytes, handedBytes               int // of an attempt that begins with held units
	wholeLines, recordRoom                          int // of a published record
	changeRoom, deliveriesPerRow                    int // of a row
	joinedBytes, releasedParts                      int // of a message
	quantity, rounds                                int64
	worth                                           state.WideDecimal
	raised                                          raisedLimits
}

// raisedLimits replace the core's limits, unless they are 0.
type raisedLimits struct{ effects, rowBytes, lineRows, resourceRows int }

var limitsByLevel = listLimits(limits{
	directLines: maxDirectLines, inferredAttempts: maxInferredAttempts, unindexedChanges: maxUnindexed,
	keptLines: maxKeptLines, removedParts: orderrow.MaxRemovedParts,
	heldLines: math.MaxInt, heldBytes: maxHeldBytes, handedBytes: maxHandedBytes,
	wholeLines: alwaysFit, recordRoom: recordRoom,
	changeRoom: changeRoom, deliveriesPerRow: deliveriesPerRow,
	joinedBytes: maxJoinedBytes, releasedParts: math.MaxInt,
	quantity: event.MaxQuantity, rounds: MaxRounds, worth: maxWorth.Widen(),
	raised: raisedLimits{maxEffects, maxWideRowBytes, maxKeptLines, maxSearchResources},
})

func (c *call) limits() *limits { return &limitsByLevel[c.level] }

// FindRaisedLimit tells the core which limits of a call the largest orders need raised.
func (o *Allocation) FindRaisedLimit(level uint8, code string, t *state.Table) int {
	raised := limitsByLevel[level].raised
	switch {
	case code == operators.CodeTooManyEmits:
		return raised.effects
	case code == operators.CodeRowTooLarge:
		// These rows list the places of a line or the lines of a place, or a fixed number of entries with names of any length.
		wide := []*state.Table{o.lineRows.Spec, o.demandRows.Spec, o.resourceRows.Spec, o.plans.Spec, o.searches.Spec, o.parked.Spec,
			o.decisions.Spec, o.explanations.Spec, o.deliveries.Spec, o.history.Spec, o.shippers.Spec, o.shipments.Spec}
		if slices.Contains(wide, t) {
			return raised.rowBytes
		}
	case t == o.lineRows.Spec || t == o.demandRows.Spec:
		return raised.lineRows
	case t == o.resourceRows.Spec:
		return raised.resourceRows
	}
	return 0
}

// checkKeptLines refuses an event that would leave the order with so many lines.
func (c *call) checkKeptLines(lines int) error {
	if lines > c.limits().keptLines {
		return operators.Rejectf(event.CodeLines,
			"the order would have %d lines, including substitutes and removed lines, but the limit is %d",
			lines, maxKeptLines)
	}
	return nil
}
