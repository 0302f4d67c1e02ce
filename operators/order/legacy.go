package order

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// maxHeldLines bounds an order whose attempt has held units, since each may cost its decision a second message.
// No limit: from feature.LargeShipments on, a call has room for those of any order.
const maxHeldLines = 2_000

// listLimits derives the limits of each feature level from the current ones.
func listLimits(current limits) (byLevel [math.MaxUint8 + 1]limits) {
	for level := range byLevel {
		l := current
		if level < feature.WholeOrders {
			l.rounds = 3
		}
		if level < feature.LargeShipments {
			l.heldLines, l.removedParts, l.raised = maxHeldLines, 0, raisedLimits{}
			l.keptLines, l.handedBytes = math.MaxInt, math.MaxInt
			l.wholeLines, l.recordRoom, l.changeRoom = math.MaxInt, math.MaxInt, math.MaxInt
		}
		if level < feature.PlaceSearch {
			l.heldBytes, l.deliveriesPerRow, l.releasedParts = math.MaxInt, math.MaxInt, 1
		}
		if level < feature.SteppedScans {
			l.inferredAttempts, l.unindexedChanges = math.MaxInt64, math.MaxInt64
		}
		if level < feature.WideSums {
			l.quantity, l.worth = math.MaxInt64, state.Decimal(math.MaxInt64).Times(math.MaxInt64)
		}
		if level < feature.CompactOrders {
			l.directLines = orderrow.MaxSmallLines
		}
		if level < feature.JoinedShipments {
			l.joinedBytes = 0
		}
		byLevel[level] = l
	}
	return byLevel
}

// legacyWordings maps a current text to the one that is stored below a level.
var legacyWordings = map[string]struct {
	below uint8
	text  string
}{
	textNothingToShip: {feature.ShipmentsAsSent, "nothing is reserved there"},
	textShipExceeds:   {feature.ShipmentsAsSent, "line %d: %d shipped, %d reserved there"},
	whyTimedOut:       {feature.TimeoutReason, sourcing.WhyShort}, // only for a line that had usable stock
}

// wordAt returns the wording of a text at a level.
func wordAt(level uint8, text string) string {
	if old := legacyWordings[text]; level < old.below {
		return old.text
	}
	return text
}

// storeLegacyDecision stores the decision's row without packing it.
func (d *decision) storeLegacyDecision() {
	row := d.row
	row.Plan, row.Lines = bytes.Clone(row.Plan), bytes.Clone(row.Lines)
	d.legacyDecisions.Set(d.c, orderrow.AttemptRow(row.Attempt), row)
}

// trimLegacyRequests adapts backorder requests to SKUs that expect no response to a supply notice.
// A served line is withdrawn only if a change may have queued it again.
func (d *decision) trimLegacyRequests() {
	if d.level >= feature.FittingWakes {
		return
	}
	d.waiting[0].FullDays = nil
	d.waiting = slices.DeleteFunc(d.waiting, func(e event.BackorderRequested) bool {
		l, _ := d.rows.ReadLine(e.Line)
		return e.Quantity == 0 && l.Cancelled <= 0 && len(l.Former) == 0
	})
}

// trimToLevel removes the findings that a level does not use to classify a repeated order number.
func (r *repeat) trimToLevel(level uint8, e *event.OrderPlaced) {
	if level < feature.TableChanges {
		r.IsImported, r.SaysReopen = false, e.Reopen
	}
	if level < feature.OrderChanges {
		r.Cancelled, r.Cancelling = false, false
	}
}

// mustFollowLegacyParked is the predecessor of [intake.Parking.HasQueue]. An event waits behind the parked events only
// if it may undo or repeat one.
func mustFollowLegacyParked(c operators.Context, parking *intake.Parking, p *intake.Parked) bool {
	undoes := p.Renewed || p.Kind == intake.KindVoided || p.Kind == intake.KindReturned
	return undoes && c.Level() >= feature.ShipmentsAsSent && c.Level() < feature.SteppedScans && parking.CountParked(c) > 0
}

// needsLegacyNumbers reports whether an event must have the order's line numbers, even for an imported order.
func needsLegacyNumbers(level uint8, kind string) bool {
	return level < feature.ShipmentsAsSent || kind == intake.KindCancelled || kind == intake.KindRejected
}

// checkLegacyReturnLocation rejects a return at a location that takes none. Later levels raise an alert.
func checkLegacyReturnLocation(c operators.Context, locations operators.Broadcast[event.Location], location string) error {
	if c.Level() >= feature.LateReturns {
		return nil
	}
	if l := locations.Get(c, location); l != nil && !l.TakesReturns {
		return operators.Rejectf(CodeNoReturns, "location %s", location)
	}
	return nil
}

// checkLegacyPeriod rejects a late return. Later levels raise an alert.
func (rt *orderReturns) checkLegacyPeriod(l *orderrow.Line, at state.Time) error {
	if rt.level < feature.LateReturns && rt.isLate(l, at) {
		days := trade.ReturnDays(rt.c, rt.Products, rt.Policies, l.SKU)
		return operators.Rejectf(trade.CodeReturnLate, "line %d: more than %d days after shipment", l.Line, days)
	}
	return nil
}

// bookLegacyRefund refunds lines at their listed prices, without their share of the discounts.
func (rt *orderReturns) bookLegacyRefund(p *intake.Parked, lines []orderrow.Line, given, listed []event.Line, isLive bool) error {
	sum := rt.totals.newTotal(trade.OutcomeReturned)
	for i, g := range given {
		sum.addLine(g.Quantity, cmp.Or(g.UnitPrice, lines[i].UnitPrice), lines[i].Decimals)
	}
	goods := trade.ListGoods(money.TakeBackByLine(&rt.rows, lines, given, p.Currency))
	sum.emit()
	if isLive {
		rt.reporter.observeRefund(listed)
	}
	rt.returnBooker.countReturn(rt.c, p, rt.reporter.counter.DescribeSale(rt.c), rt.head.Currency, goods)
	return rt.notifier.notifyCustomer(p, "return.received", listed)
}
