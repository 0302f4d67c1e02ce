package order

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Removal is the uncancelled units that one edit took off a line. Below feature.LineIdentity it covers all lines
// of an SKU.
type Removal struct {
	Time  state.Time `v:"time"` // of the edit
	Units int64      `v:"units"`
}

// editor brings a decided order to a new version.
type editor struct {
	*call
	totals   *totalSender
	changes  *changeLog
	notifier *notifier
	reporter *reporter
	releaser *releaser
	saga     *saga
	matcher  *matcher
	handover *handover
	watcher  *watcher

	rejections   operators.Table[orderrow.Rejection]
	versions     operators.Table[orderrow.Version]
	removals     operators.Table[Removal]
	promiseTimer operators.Timer
}

// applyEdit brings an order to a new version. Units that stay keep their reservations; added and
// failed ones get another attempt. A removed line stays with quantity 0, for a late shipment.
func (ed *editor) applyEdit(p *intake.Parked) error {
	v, _ := ed.versions.Get(ed.c, orderrow.VersionKey)
	if p.Edit.Number < v.Applied { // overtaken while it was parked
		return nil
	}
	v.Applied = p.Edit.Number
	ed.versions.Set(ed.c, orderrow.VersionKey, v)
	edits, err := ed.listEdits(p)
	if err != nil {
		return err
	}
	if err := ed.checkKeptLines(len(edits)); err != nil {
		return err
	}
	var t terms.Terms
	ed.head.ReadTerms(&t)
	p.Edit.ReadTerms(&t)
	moves, err := ed.checkMove(&t)
	if err != nil {
		return err
	}
	b := editBatch{releaseBatch: ed.releaser.newReleaseBatch(), removals: ed.removals, edit: p, released: ed.totals.newTotal(trade.OutcomeReleased)}
	var before, after worthSum
	for i := range edits {
		l := &edits[i].line
		before.addLine(l.UnitPrice, l.Quantity, l.Decimals)
		if err := b.editLine(&edits[i]); err != nil {
			return err
		}
		after.addLine(l.UnitPrice, l.Quantity, l.Decimals)
	}
	if err := after.checkGrowth(ed.limits(), before); err != nil {
		return err
	}
	ed.rows.NoteRemovedBundles(p.Lines, ed.limits().removedParts)
	numberLines(edits)
	if ed.level >= feature.LineIdentity {
		noteSenderNumbers(edits)
	}
	waits := false
	for i := range edits {
		l := &edits[i].line
		ed.rows.SetLine(l)
		ed.rows.AddDemand(l, l.Quantity-l.Accounted(), false)
		if ed.level >= feature.LineIdentity {
			b.recordRemoval(nameRemovals(l), edits[i].removed)
		}
		waits = waits || l.Backordered > 0
	}
	if waits && t.PromisedBy != ed.head.PromisedBy {
		ed.promiseTimer.Set(ed.c, timerPromise, cmp.Or(t.PromisedBy, ed.c.LogTime()+WaitLifetime))
	}
	ed.head.Lines = int64(len(edits))
	ed.reporter.noteCancellation(b.releaseBatch, b.unqueued, p.Time)
	if x := ed.head.ReadExtras(); !t.HasDestination(ed.head.Destination) || !t.HasDelivery(x.Pickup, x.Service) {
		ed.reporter.counter.KeepArea(ed.c)
	}
	ed.watcher.notePromise(t.PromisedBy)
	ed.head.StoreTerms(&t)
	b.releaseParts(reasonCancelled)
	b.released.emit()
	ed.totals.correctTotal(trade.OutcomeOrdered, b.ordered)
	ed.totals.correctTotal(trade.OutcomeFailed, b.failed)
	if ed.head.IsReservation() {
		ed.releaser.setExpiry(ed.head.PromisedBy)
	}
	if moves {
		ed.reconsiderParts(p)
	}
	if waits { // its SKUs must hear of the new terms
		ed.saga.resendTerms()
	}
	hasWaited := p.Since != 0 && ed.c.LogTime() >= p.Since+delayedWait // while it was parked
	if p.Edit.IsDelayed && !hasWaited && ed.rows.HasDemand() {
		ed.head.MarkDelayed()
	}
	switch takes := t.Reservation; {
	case takes != "" && (takes != ed.head.ReadExtras().Reservation || p.Edit.Reopen) && ed.rows.CountDemands() > 0:
		err = ed.handover.requestHandover(takes)
	case ed.rows.HasDemand():
		ed.saga.scheduleAttempt()
	}
	// Added units count on the day of the order, where refunds are booked too.
	return cmp.Or(err,
		ed.notifier.notifyCustomer(&intake.Parked{Time: p.Time, Document: p.Document}, "order.cancelled", b.removed),
		ed.notifier.notifyCustomer(&intake.Parked{Time: ed.head.Placed, Document: p.Document + " adds"}, factPlaced, b.added),
	)
}

// listEdits pairs the order's lines with those of a new version. It refuses the version of a cancelled order.
func (ed *editor) listEdits(p *intake.Parked) ([]lineEdit, error) {
	lines := ed.rows.CopyLines()
	isClosed := false // some units have shipped, and a cancellation after this version has ended the others
	switch cancelled := isCancelled(ed.rows.ListLines(nil)); {
	case ed.head.IsReservation():
		renewLines(lines)
	case cancelled && p.Edit.Reopen:
		ed.reopenLines(lines, p)
	case cancelled && ed.level >= feature.LineIdentity && ed.isPartlyShipped():
		log := ed.matcher.documentLog // a redriven edit may have become late since it arrived
		isClosed = p.Edit.IsLate || p.Time < log.LatestCancellation(ed.c) && !log.Parking.HasCancellation(ed.c)
	case cancelled:
		return nil, operators.Rejectf(CodeOrderCancelled, "nothing is left to edit")
	}
	if ed.level < feature.LineIdentity {
		return ed.listLegacyEdits(lines, p.Lines)
	}
	edits, err := ed.pairVersion(lines, p.Lines)
	if isClosed && slices.ContainsFunc(edits, lineEdit.addsGoods) {
		return nil, operators.Rejectf(CodeOrderCancelled,
			"the edit adds goods, but the order's unshipped units were cancelled at a later time; "+
				"if the goods are still wanted, resend the edit with a new time")
	}
	return edits, err
}

// checkMove reports whether new terms have what is reserved decided again. That is so if the store or
// service changes, or if the destination does and the policy says so.
func (ed *editor) checkMove(t *terms.Terms) (moves bool, err error) {
	x := ed.head.ReadExtras()
	if !t.HasDelivery(x.Pickup, x.Service) {
		if ed.rows.HasPicked() {
			return false, operators.Rejectf(CodeOrderPicked, "its pickup or delivery service can't be changed while goods are picked")
		}
		return true, nil
	}
	isNamedStore := x.Pickup != nil && x.Pickup.Location != ""
	return !t.HasDestination(ed.head.Destination) && !isNamedStore && ed.shared.load().policy.Allocation.Readdress, nil
}

// reopenLines takes the cancelled units off the lines, so that the new version adds them again. Places that
// have rejected the order get another chance.
func (ed *editor) reopenLines(lines []orderrow.Line, p *intake.Parked) {
	for i := range lines {
		l := &lines[i]
		l.Quantity, l.Cancelled = l.Quantity-l.Cancelled+l.Substituted, l.Substituted
	}
	ed.rejections.DeletePrefix(ed.c, "")
	ed.changes.publishChange(event.OrderChanged{Change: event.ChangeReopened, At: p.Time})
}

// reconsiderParts makes the reservations that nobody picks yet part of the next attempt, and publishes that.
func (ed *editor) reconsiderParts(p *intake.Parked) {
	change := event.OrderChanged{Change: event.ChangeReaddressed, At: p.Time}
	lines := ed.rows.CopyLines()
	isTooWide := slices.ContainsFunc(lines, ed.isTooWideToHold)
	var moved, stays bool
	for i := range lines {
		l := &lines[i]
		var free, picked []orderrow.ReservedPart
		var staying []event.Part
		for _, part := range l.Parts {
			if len(lines) > ed.limits().heldLines || isTooWide || ed.rows.IsPicked(part.Location, part.DecidedBy()) {
				picked, staying = append(picked, part), orderrow.AddPart(staying, part.Place())
			} else {
				free = append(free, part)
			}
		}
		if len(picked) > 0 {
			stays, change.Lines = true, append(change.Lines, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: orderrow.SumParts(staying), Parts: staying})
		}
		l.Parts = picked
		for _, part := range free {
			moved, ed.head.Reserved = true, ed.head.Reserved-part.Quantity
			ed.rows.AddDemand(l, part.Quantity, false)
			ed.rows.AddHeld(l.SKU, l.Line, part)
		}
	}
	switch {
	case len(lines) > ed.limits().heldLines:
		change.Because = "not decided again: more than " + strconv.Itoa(ed.limits().heldLines) + " lines"
	case isTooWide:
		change.Because = "not decided again: a line has too many places"
	case moved && stays:
		change.Because = "decided again, except for what is picked"
	case stays:
		change.Because = "not decided again: all is picked"
	case moved:
		change.Because = "decided again"
	default:
		change.Because = "nothing is reserved"
	}
	ed.changes.publishChange(change)
}
