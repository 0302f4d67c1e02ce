package order

import (
	"cmp"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A reservation is an order without a sale, under a key of its own. Its head's PromisedBy is its expiry,
// and its lines count as shipped what orders have taken over. It takes no capacity and enters no totals.

// ReservationPrefix begins the key of a reservation.
const ReservationPrefix = event.ReservationPrefix

// Bounds of a reservation.
const (
	maxReservationBytes = event.MaxText - len(ReservationPrefix)
	// Limit (orders): Reservation lifetime, from `time` to expiry.
	// Beyond (refusal): The event is rejected with `expiry_invalid`.
	maxReservationTime = 365 * state.Day
)

// Codes of events about a reservation that can't be applied.
const (
	// Dead letter: The reservation number belongs to another owner, or the reservation's key, `reservation/NUMBER`, is
	// already an order number.
	// Remedy: Give each owner's reservation numbers a distinct prefix.
	CodeReservationReused = "reservation_reused"
	// Dead letter: A reservation expires before its own `time`, or more than 365 days after it.
	// Remedy: Fix the sender.
	CodeExpiryInvalid = "expiry_invalid"
)

const reasonTakenOver = "taken_over"

// placeReservation holds stock as for an order. Sent again, it replaces the reservation, also one that has ended.
func (o *Allocation) placeReservation(c operators.Context, e *event.ReservationPlaced) error {
	if err := cmp.Or(event.CheckKey("reservation", e.Reservation, maxReservationBytes), event.CheckKey("owner", e.Owner, 2*event.MaxText)); err != nil {
		return err
	}
	if e.Expires <= c.EventTime() || e.Expires > c.EventTime()+maxReservationTime {
		return operators.Rejectf(CodeExpiryInvalid,
			"the reservation expires at %s, but must expire within 365 days after the event's time %s",
			e.Expires, c.EventTime())
	}
	placed := &event.OrderPlaced{Order: c.Key(), Channel: e.Channel, Location: e.Location, Destination: e.Destination, Pickup: e.Pickup,
		PromisedBy: e.Expires, Lines: e.Lines, Edit: true, Reopen: true}
	order, known := o.openOrder(c)
	if !known {
		o.forgetTimer.Set(c, "", e.Expires+reservationKept)
		order.head.EditExtras().Owner = e.Owner
		return order.placeFirst(placed)
	}
	if err := order.handover.checkOwner(e.Owner); err != nil {
		return err
	}
	return order.placeAgain(placed)
}

// reservationKept is how long after its expiry a reservation is known: longer than SKUs remember its releases, since
// a new one with its number counts them from the start. Carts are too many to keep as long as orders.
const reservationKept = intake.DocumentLifetime + 2*state.Day

func (o *Allocation) forgetReservation(c operators.Context, _ string) error {
	order, known := o.openOrder(c)
	if !known {
		return nil
	}
	due := order.head.PromisedBy + reservationKept
	if !order.head.IsDecided() || order.head.Reserved > 0 { // its expiry waits for the watermark
		due = c.LogTime() + reservationKept
	}
	if due > c.LogTime() {
		o.forgetTimer.Set(c, "", due)
		return nil
	}
	order.rows.ClearLines()
	o.history.DeletePrefix(c, "")
	o.sentLines.DeletePrefix(c, "")
	o.versions.Delete(c, orderrow.VersionKey)
	o.heads.Delete(c, orderrow.HeadKey)
	return nil
}

// handover ends a reservation: its owner gives it up, or it hands its units over to an order. It plays both sides of that.
type handover struct {
	*call
	changes     *changeLog
	releaser    *releaser
	saga        *saga
	versionLog  *versionLog
	canceller   *canceller
	documentLog *intake.DocumentLog

	AskHandover operators.Out[event.HandoverRequested]
	HandOver    operators.Out[event.HandedOver]
	MoveStock   operators.Out[event.HoldMoved]
	documents   operators.Table[intake.Document]
}

func (hv *handover) checkOwner(owner string) error {
	switch {
	case !hv.head.IsReservation():
		return rejectTakenNumber(hv.c.Key())
	case hv.head.ReadExtras().Owner != owner:
		return operators.Rejectf(CodeReservationReused, "%s belongs to %s, not to %s", hv.c.Key(), hv.head.ReadExtras().Owner, owner)
	}
	return nil
}

func rejectTakenNumber(key string) error {
	return operators.Rejectf(CodeReservationReused,
		"an order already has the number %s; use a different reservation number", key)
}

// renewLines prepares a reservation's lines for a new version, which says what is to be held from now on.
func renewLines(lines []orderrow.Line) {
	for i := range lines {
		l := &lines[i]
		l.Quantity -= l.Shipped + l.Expired + l.Cancelled
		l.Shipped, l.Expired, l.Cancelled = 0, 0, 0
	}
}

func (o *Allocation) cancelReservation(c operators.Context, e *event.ReservationCancelled) error {
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindGivenUp, Reason: e.Owner})
}

// applyGivingUp cancels what a reservation still holds, unless a later version has overtaken the event.
func (hv *handover) applyGivingUp(p *intake.Parked) error {
	if err := hv.checkOwner(p.Reason); err != nil || p.Time < hv.versionLog.readVersion().Time {
		return err
	}
	hv.recordEnd(p.Time)
	if hv.head.Reserved == 0 {
		return nil
	}
	return hv.canceller.applyCancel(&intake.Parked{Time: p.Time})
}

// recordEnd notes when a reservation was given up or taken over.
func (hv *handover) recordEnd(at state.Time) {
	hv.documents.Set(hv.c, intake.DocumentRow(intake.KindCancelled, ""), intake.Document{Time: max(at, hv.documentLog.LatestDocument(hv.c, intake.KindCancelled, ""))})
}

// requestHandover asks a reservation for the units that the next attempt wants. The attempt begins when the
// answer comes, or the order's timeout.
func (hv *handover) requestHandover(reservation string) error {
	if most := hv.limits().heldLines; int(hv.head.Lines) > most {
		return operators.Rejectf(event.CodeLines, "%d lines, at most %d in an order that takes a reservation over", hv.head.Lines, most)
	}
	ask := &event.HandoverRequested{Order: hv.c.Key()}
	for _, d := range hv.rows.ListDemands(nil, "") {
		ask.Lines = append(ask.Lines, event.Line{SKU: d.SKU, Quantity: d.Quantity - orderrow.SumReserved(d.Held)})
	}
	hv.head.BecomeTaking(reservation)
	hv.AskHandover.Emit(hv.c, ReservationPrefix+reservation, ask)
	hv.saga.setOrderTimer()
	return nil
}

func (o *Allocation) answerHandover(c operators.Context, e *event.HandoverRequested) error {
	return o.applyOrPark(c, &intake.Parked{Kind: intake.KindHandover, Document: e.Order, Lines: e.Lines})
}

// applyHandover gives an order up to the units that it asks for, and keeps the rest.
func (hv *handover) applyHandover(p *intake.Parked) {
	answer, u, wanted := &event.HandedOver{Reservation: hv.c.Key(), Because: "holds none of its goods"}, hv.releaser.newReleaseBatch(), trade.SumBySKU(p.Lines)
	if hv.head.Reserved == 0 {
		answer.Because = "holds nothing: " + describeFate(&hv.rows, reasonTakenOver)
	}
	for _, l := range hv.rows.CopyLines() {
		got := u.takeParts(&l, wanted[l.SKU], false, anyPart)
		if got > 0 {
			wanted[l.SKU], l.Shipped = wanted[l.SKU]-got, l.Shipped+got
			hv.rows.SetLine(&l)
		}
	}
	for _, k := range u.claims {
		for _, part := range k.parts {
			answer.Parts = append(answer.Parts, event.HandedPart{SKU: k.sku, Attempt: k.attempt, Round: k.round, Part: part})
		}
	}
	if weighHanded(answer.Parts) > hv.limits().handedBytes {
		u.releaseClaims(reasonCancelled)
		answer.Parts, answer.Because = nil, "has too many parts"
	}
	hv.recordEnd(p.Time)
	u.publishReservationRelease(reasonTakenOver, p.Document)
	hv.HandOver.Emit(hv.c, p.Document, answer)
}

func (o *Allocation) takeHandover(c operators.Context, e *event.HandedOver) error {
	order, _ := o.openOrder(c)
	order.takeHandover(e)
	return nil
}

// takeHandover makes the units that a reservation has handed over the order's, and begins its attempt. If the
// order has stopped waiting for them, it releases them.
func (o *Order) takeHandover(e *event.HandedOver) {
	if o.head.Phase != orderrow.Taking || e.Reservation != ReservationPrefix+o.head.ReadExtras().Reservation {
		releaseHanded(o.c, o.releaser.ReleaseStock, e)
		return
	}
	if o.isTooWideToTake(e.Parts) {
		releaseHanded(o.c, o.releaser.ReleaseStock, e)
		e = &event.HandedOver{Because: "has a line at too many places"}
	}
	o.handover.endHandover(e)
	o.save()
}

// releaseHanded sends one message for each claim, since parts may outnumber a call's effects.
func releaseHanded(c operators.Context, release operators.Out[event.HoldReleased], e *event.HandedOver) {
	most := limitsByLevel[c.Level()].releasedParts
	for rest := e.Parts; len(rest) > 0; {
		p, parts := rest[0], []event.HoldPart{rest[0].Part}
		for rest = rest[1:]; len(parts) < most && len(rest) > 0 && rest[0].SKU == p.SKU && rest[0].Attempt == p.Attempt; rest = rest[1:] {
			parts = append(parts, rest[0].Part)
		}
		release.Emit(c, p.SKU, &event.HoldReleased{Order: e.Reservation, Attempt: p.Attempt, Round: p.Round, Resource: p.SKU, Reason: reasonCancelled, Parts: parts})
	}
}

// endHandover moves the handed units into a claim that has the next attempt's number, negated, and begins that attempt.
func (hv *handover) endHandover(e *event.HandedOver) {
	taken, claim := hv.releaser.newReleaseBatch(), orderrow.ReservedPart{Attempt: -hv.head.Attempt - 1, Round: 1}
	moves, open := map[string]*event.HoldMoved{}, map[string][]event.Line{} // by SKU
	for _, d := range hv.rows.ListDemands(nil, "") {
		if units := d.Quantity - orderrow.SumReserved(d.Held); units > 0 {
			open[d.SKU] = append(open[d.SKU], event.Line{Line: d.Line, Quantity: units})
		}
	}
	for _, p := range e.Parts {
		for left := p.Part.Quantity; left > 0 && len(open[p.SKU]) > 0; left -= claim.Quantity {
			d := &open[p.SKU][0]
			claim.Location, claim.Pool, claim.Quantity = p.Part.Location, p.Part.Pool, orderrow.TakeUnits(&d.Quantity, left)
			if d.Quantity == 0 {
				open[p.SKU] = open[p.SKU][1:]
			}
			if moves[p.SKU] == nil {
				moves[p.SKU] = &event.HoldMoved{From: e.Reservation, Order: hv.c.Key(), Attempt: claim.Attempt, Round: claim.Round}
			}
			p.Line, p.Part.Quantity = d.Line, claim.Quantity
			moves[p.SKU].Parts = append(moves[p.SKU].Parts, p)
			taken.recordPart(&orderrow.Line{Line: p.Line, SKU: p.SKU}, &claim, claim.Quantity)
			hv.rows.AddHeld(p.SKU, p.Line, claim)
		}
	}
	for _, k := range taken.claims {
		hv.MoveStock.Emit(hv.c, k.sku, moves[k.sku])
	}
	change := event.OrderChanged{Change: event.ChangeTakenOver, At: hv.c.EventTime(), Document: hv.head.ReadExtras().Reservation, Lines: taken.listChanged()}
	if len(e.Parts) == 0 {
		change.Because = "the reservation " + e.Because
	}
	hv.changes.publishChange(change)
	hv.saga.scheduleAttempt()
}

// publishReservation emits a record of the decision of a reservation, and returns its id.
func (d *decision) publishReservation(e *event.AllocationDecided) string {
	return d.Reserved.Emit(d.c, d.c.Key(), &event.ReservationDecided{Reservation: strings.TrimPrefix(d.c.Key(), ReservationPrefix),
		Owner: d.extras.Owner, Expires: d.head.PromisedBy, Attempt: d.head.Attempt, Lines: e.Lines, Because: e.Because, More: e.More, Page: e.Page})
}

func (u *releaseBatch) publishReservationRelease(reason, order string) {
	for _, t := range u.listRecords() {
		u.Unreserved.Emit(u.c, u.c.Key(), &event.ReservationReleased{Reservation: strings.TrimPrefix(u.c.Key(), ReservationPrefix),
			Owner: u.head.ReadExtras().Owner, Attempt: t.attempt, Reason: reason, Order: order, Lines: t.lines})
	}
}
