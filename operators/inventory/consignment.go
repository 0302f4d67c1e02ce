package inventory

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
)

// consigner books the goods that go to the store of a pickup. They are a transfer with an earmark, which
// [txn.updateTransfer] turns into a claim as they arrive. It has no date, so no backorder counts on it.
type consigner struct{ *txn }

func (o *Operator) moveConsignment(c operators.Context, e *event.ConsignmentMoved) error {
	cs := consigner{o.beginTxn(c)}
	t, isKnown := o.transfers.Get(c, event.NameConsignment(e.Order, e.Claim))
	switch {
	case e.Step == event.ConsignmentSent && t.Earmark == nil:
		cs.sendGoods(t, e)
	case e.Step == event.ConsignmentNamed || e.Step == event.ConsignmentTracked:
		cs.addNumber(e)
	case !isKnown || t.Earmark == nil:
		return nil
	case e.Step == event.ConsignmentArrived:
		cs.receiveUnreported(t, t.Coming()-t.Earmark.Lost, e.Time)
	case e.Step == event.ConsignmentVoided:
		cs.takeBack(t, e)
	}
	return cs.commit()
}

func (cs consigner) sendGoods(t Transfer, e *event.ConsignmentMoved) {
	to, next := cs.resolveShelf(e.Location, e.Pool), t
	next.Document, next.Known, next.Began = event.NameConsignment(e.Order, e.Claim), true, cmp.Or(e.Earliest, e.Time)
	next.From, next.Location, next.Pool = e.Parts[0].From.Location, to.at.Location, to.at.Pool
	next.Earmark = hold.NewEarmark(e)
	isLinked, arrived := cs.c.Level() >= feature.Parcels, int64(0)
	if isLinked {
		arrived = cs.adoptReceipts(e, &next, to)
	}
	for _, p := range e.Parts {
		from := cs.resolveShelf(p.From.Location, p.From.Pool)
		cs.o.book.SettleHold(cs.c, cs.txn, e.Order, p.Attempt, []event.HoldPart{p.From})
		cs.bookMovement(from, &cs.accounts.InTransit, -p.From.Quantity, e.Time, journal.Cause{Kind: journal.TransferOut, Document: next.Document, Detail: e.Location})
		cs.announceTransfer(&next, from, to, &event.StockTransferred{Document: next.Document, Quantity: p.From.Quantity})
		next.Sent += p.From.Quantity
	}
	// A receipt may have overtaken the shipment.
	next.Earmark = cs.o.book.ClaimArrived(cs.c, cs.txn, next.Earmark, to.at, t.Received)
	cs.updateTransfer(t, func(t *Transfer) { *t = next }, to)
	if isLinked {
		cs.linkParcel(e, &next)
		cs.followArrival(&next, to, arrived) // a count may have overtaken the shipment too
	}
}

func sumConsigned(e *event.ConsignmentMoved) (units int64) {
	for _, p := range e.Parts {
		units += p.From.Quantity
	}
	return units
}

// takeBack returns what is still in transit to where it was sent from.
func (cs consigner) takeBack(t Transfer, e *event.ConsignmentMoved) {
	var back int64
	for _, p := range e.Parts {
		units := min(p.From.Quantity, t.Coming()-back)
		cs.bookMovement(cs.resolveShelf(p.From.Location, p.From.Pool), &cs.accounts.InTransit, units, e.Time, journal.Cause{Kind: journal.Void, Document: t.Document})
		back += units
	}
	cs.updateTransfer(t, func(t *Transfer) { t.Sent -= back }, cs.resolveShelf(t.Location, t.Pool))
}

// receiveTransferred books some units of a receipt as those of a transfer.
func (tx *txn) receiveTransferred(transfer string, units int64, e *event.StockReceived) {
	sh, at := tx.resolveShelf(e.Location, e.Pool), tx.c.EventTime()
	t, _ := tx.o.transfers.Get(tx.c, transfer)
	if t.Earmark != nil && t.Location == e.Location { // its order expects it in this pool
		sh = tx.resolveShelf(t.Location, t.Pool)
	}
	t.Document = transfer
	consigner{tx}.noteStrayReceipt(&t, sh, units, at)
	scanned := min(units, t.Scanned)
	units -= scanned
	if units > 0 {
		tx.bookMovement(sh, &tx.accounts.InTransit, units, at, journal.Cause{Kind: journal.TransferIn, Document: transfer, Detail: e.Document})
		consigner{tx}.noteArrival(&t, sh, units, at)
	}
	if t.Earmark == nil {
		sh.row.NotFound = sh.row.NotFound.afterReceipt(units, at)
	}
	tx.notifyGates(sh, t.expectedUnits(), event.GoodsBooked{Kind: event.BookedTransferIn, Document: transfer,
		Quantity: t.Received + units - t.expectedUnits(), Time: at})
	tx.updateTransfer(t, func(t *Transfer) { t.Received, t.Scanned = t.Received+units, t.Scanned-scanned }, sh)
	consigner{tx}.followArrival(&t, sh, units)
}

// receiveUnreported books units of a transfer that have arrived without a receipt. One that follows adds nothing.
func (cs consigner) receiveUnreported(t Transfer, units int64, at state.Time) {
	if units <= 0 {
		return
	}
	sh := cs.loadShelf(hold.Place{Location: t.Location, Pool: t.Pool})
	cs.bookMovement(sh, &cs.accounts.InTransit, units, at, journal.Cause{Kind: journal.TransferIn, Document: t.Document})
	cs.noteArrival(&t, sh, units, at)
	if t.Earmark == nil {
		sh.row.NotFound = sh.row.NotFound.afterReceipt(units, at)
	}
	if t.Earmark != nil && cs.c.Level() >= feature.Parcels {
		t.Arrived = at
	}
	cs.updateTransfer(t, func(t *Transfer) { t.Received, t.Scanned = t.Received+units, t.Scanned+units }, sh)
	cs.followArrival(&t, sh, units)
}

// releaseEarmarked lets parts that are on their way arrive as free stock, and returns the others. Those that the store
// has rejected, for whatever reason, need a receipt: otherwise a lost parcel would arrive with its replacement.
func (cs consigner) releaseEarmarked(e *event.HoldReleased) (others []event.HoldPart) {
	t, _ := cs.o.transfers.Get(cs.c, event.NameConsignment(e.Order, e.Attempt))
	if t.Earmark == nil {
		return e.Parts
	}
	t.Earmark, others = t.Earmark.Without(e.Parts, e.Reason == ReasonRejected)
	cs.o.transfers.Set(cs.c, t.Document, t)
	return others
}
