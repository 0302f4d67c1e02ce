package inventory

import (
	"cmp"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
)

// Codes of rejected events.
const (
	// Dead letter: A stock event has no location.
	// Remedy: Fix the sender.
	CodeLocationMissing = "location_missing"
	CodeQuantityInvalid = "quantity_invalid" // zero, negative or above a million
	// Dead letter: A transfer or supplier order has no document number.
	// Remedy: Fix the sender.
	CodeDocumentMissing = "document_missing"
	// Bug: A stock movement is of an unknown kind.
	CodeKindUnknown = "kind_unknown"
	// Dead letter: A transfer with this number has a different destination, or began more than 31 days ago.
	// Remedy: Resend the transfer with a new number.
	CodeTransferReused = "transfer_reused"
	// Dead letter: The event releases more units than are withheld from sale.
	// Remedy: Send the missing `stock.withheld`, then redrive.
	CodeNotWithheld = "not_withheld"
)

func checkPlace(location string) error {
	if location == "" {
		return operators.Rejectf(CodeLocationMissing, "no location")
	}
	return nil
}

func quantityInvalid(q int64) error {
	return operators.Rejectf(CodeQuantityInvalid, "quantity %d is out of range for this stock event", q)
}

// checkMoved requires a location and a positive quantity.
func checkMoved(location string, q int64) error {
	if err := checkPlace(location); err != nil {
		return err
	}
	if q <= 0 || q > MaxQuantity {
		return quantityInvalid(q)
	}
	return nil
}

// ReasonInspected is the reason of an adjustment that takes returned goods from
// inspection onto the shelf.
const ReasonInspected = "inspected"

// adjustStock corrects what is on hand: less goes to shrink, more comes from
// found, or from what waits for inspection.
func (o *Operator) adjustStock(c operators.Context, e *event.StockAdjusted) error {
	if err := checkPlace(e.Location); err != nil {
		return err
	}
	if e.Quantity == 0 || e.Quantity > MaxQuantity || e.Quantity < -MaxQuantity {
		return quantityInvalid(e.Quantity)
	}
	tx := o.beginTxn(c)
	if !tx.recordMovement(hashMovement(e.Quantity, e.Reason), "adjusted", e.Document, e.Location, e.Pool) {
		return operators.ErrDuplicate
	}
	sh, rest := tx.resolveShelf(e.Location, e.Pool), e.Quantity
	if tx.rules.isBundle() && (rest > 0 || -rest > sh.row.OnHand) {
		return refuseBundleStock(c)
	}
	why := journal.Cause{Kind: journal.Adjustment, Document: e.Document, Detail: e.Reason}
	if rest < 0 {
		tx.bookMovement(sh, &tx.accounts.Shrink, rest, c.EventTime(), why)
		return tx.commit()
	}
	if inspected := min(rest, tx.accounts.Returned); inspected > 0 && event.IsSameWord(c.Level(), e.Reason, ReasonInspected) {
		tx.bookMovement(sh, &tx.accounts.Returned, inspected, c.EventTime(), why)
		rest -= inspected
	}
	if rest > 0 {
		tx.bookMovement(sh, &tx.accounts.Found, rest, c.EventTime(), why)
	}
	return tx.commit()
}

func (o *Operator) withholdStock(c operators.Context, e *event.StockWithheld) error {
	if err := checkMoved(e.Location, e.Quantity); err != nil {
		return err
	}
	tx := o.beginTxn(c)
	if !tx.recordMovement(hashMovement(e.Quantity), "withheld", e.Document, e.Location, e.Pool) {
		return operators.ErrDuplicate
	}
	if tx.rules.isBundle() {
		return refuseBundleStock(c)
	}
	tx.recorder.bookWithheld(tx.resolveShelf(e.Location, e.Pool), e.Quantity, journal.Cause{Kind: journal.Withheld, Document: e.Document})
	return tx.commit()
}

func (o *Operator) releaseWithheld(c operators.Context, e *event.StockReleased) error {
	if err := checkMoved(e.Location, e.Quantity); err != nil {
		return err
	}
	tx := o.beginTxn(c)
	if !tx.recordMovement(hashMovement(e.Quantity), "released", e.Document, e.Location, e.Pool) {
		return operators.ErrDuplicate
	}
	sh := tx.resolveShelf(e.Location, e.Pool)
	if e.Quantity > sh.row.Withheld {
		return operators.Rejectf(CodeNotWithheld,
			"location %s: release quantity %d exceeds the quantity %d that is withheld from sale",
			sh.at.Location, e.Quantity, sh.row.Withheld)
	}
	tx.recorder.bookWithheld(sh, -e.Quantity, journal.Cause{Kind: journal.Released, Document: e.Document})
	return tx.commit()
}

// Kinds of goods moved outside a reservation.
const (
	KindSale   = "sale"
	KindReturn = "return"
	KindVoid   = "void" // of a shipment: the goods have never left, so they need no inspection
)

// moveGoods books a till sale or a return. The event is derived, so a repeat is
// ignored.
func (o *Operator) moveGoods(c operators.Context, e *event.GoodsMoved) error {
	if event.StepSign(e.Kind) != 0 {
		return o.moveTracedGoods(c, e)
	}
	if err := checkMoved(e.Location, e.Quantity); err != nil {
		return err
	}
	if e.Kind != KindSale && e.Kind != KindReturn && e.Kind != KindVoid {
		return operators.Rejectf(CodeKindUnknown, "goods moved by %q", e.Kind)
	}
	if e.IfStocked && len(o.shelves.listFew(c)) == 0 && o.shelves.many.Count(c) == 0 {
		return nil
	}
	tx := o.beginTxn(c)
	// A shipment may be reported and voided again under its number, so only its order can tell a repeated void.
	if e.Kind != KindVoid && !tx.recordDocument(e.Kind, e.Document, strconv.FormatInt(e.Line, 10), e.Location) {
		return nil
	}
	sh, at := tx.resolveShelf(e.Location, e.Pool), cmp.Or(e.Time, c.EventTime())
	if e.Kind == KindVoid {
		tx.bookMovement(sh, &tx.accounts.Sold, e.Quantity, at, journal.Cause{Kind: journal.Void, Document: e.Document})
		return tx.commit()
	}
	tx.notifyGates(sh, e.Line, event.GoodsBooked{Kind: e.Kind, Document: e.Document, Quantity: e.Quantity, Time: at, EPCs: e.EPCs})
	if e.Kind == KindSale {
		sh.sameDemand = e.Line > 1 && at <= max(sh.row.Moved, sh.row.Counted) && tx.continuesReceipt(e)
		tx.pricer.countTillSale(e.Location, e.Quantity)
		tx.bookMovement(sh, &tx.accounts.Sold, -e.Quantity, at, journal.Cause{Kind: journal.Sale, Document: e.Document})
		return tx.commit()
	}
	tx.alertReturn(sh.at, e)
	tx.accounts.Sold -= e.Quantity
	tx.accounts.Returned += e.Quantity
	if !tx.rules.inspect && !e.IsDamaged {
		tx.bookMovement(sh, &tx.accounts.Returned, e.Quantity, at, journal.Cause{Kind: journal.Return, Document: e.Document})
	}
	return tx.commit()
}

// moveTracedGoods books a step of an EPCIS event. A negative quantity reverses it, at the same time
// and in the same account. Shipments are no transfers, since nothing pairs them with receipts.
func (o *Operator) moveTracedGoods(c operators.Context, e *event.GoodsMoved) error {
	tx := o.beginTxn(c)
	if !tx.recordDocument(e.Kind, e.Document, strconv.FormatInt(e.Line, 10)) {
		return nil
	}
	sh, account := tx.resolveShelf(e.Location, e.Pool), &tx.accounts.Supplier
	if units := event.StepSign(e.Kind) * e.Quantity; tx.rules.isBundle() && (units > 0 || -units > sh.row.OnHand) {
		return refuseBundleStock(c)
	}
	switch e.Kind {
	case event.StepSold:
		account = &tx.accounts.Sold
	case event.StepDestroyed:
		account = &tx.accounts.Shrink
	}
	tx.bookMovement(sh, account, event.StepSign(e.Kind)*e.Quantity, e.Time, journal.Cause{Kind: journal.EPCIS, Document: e.Document, Detail: e.Kind})
	if account == &tx.accounts.Supplier && e.Quantity > 0 {
		sh.row.NotFound = sh.row.NotFound.afterReceipt(event.StepSign(e.Kind)*e.Quantity, e.Time)
	}
	return tx.commit()
}

// receiveStock adds goods from a supplier or, when a transfer is named, from
// transit. A receipt may come before its transfer: then the goods count as found
// until the transfer arrives.
func (o *Operator) receiveStock(c operators.Context, e *event.StockReceived) error {
	if err := checkMoved(e.Location, e.Quantity); err != nil {
		return err
	}
	content := hashMovement(e.Quantity, e.Transfer)
	if e.SupplierOrder != "" {
		if e.Transfer != "" {
			return operators.Rejectf(CodeOriginConflict, "goods come from transfer %s or from supplier order %s, not from both", e.Transfer, e.SupplierOrder)
		}
		content = hashMovement(e.Quantity, "", e.SupplierOrder)
	}
	tx := o.beginTxn(c)
	if !tx.recordReceipt(content, e) {
		return operators.ErrDuplicate
	}
	if tx.rules.isBundle() && o.transfers.Stored(c, e.Transfer) == nil { // what was already on its way may arrive
		return refuseBundleStock(c)
	}
	sh, units := tx.resolveShelf(e.Location, e.Pool), e.Quantity
	if e.SupplierOrder != "" {
		o.receiveOrdered(c, sh.at, e)
	} else if o.parcels.HasRows(c) {
		units -= consigner{tx}.receiveByNumber(e, content)
	}
	switch {
	case units == 0:
	case e.Transfer == "":
		tx.bookMovement(sh, &tx.accounts.Supplier, units, c.EventTime(), journal.Cause{Kind: journal.Receipt, Document: e.Document, Detail: e.SupplierOrder})
		sh.row.NotFound = sh.row.NotFound.afterReceipt(units, c.EventTime())
		tx.notifyGates(sh, 0, event.GoodsBooked{Kind: event.BookedReceipt, Document: e.Document, Quantity: units, Time: c.EventTime()})
	default:
		tx.receiveTransferred(e.Transfer, units, e)
	}
	return tx.commit()
}

// transferStock sends goods from one place to another. Further consignments under its
// number add to a transfer.
func (o *Operator) transferStock(c operators.Context, e *event.StockTransferred) error {
	if err := cmp.Or(checkMoved(e.Location, e.Quantity), checkPlace(e.To)); err != nil {
		return err
	}
	if e.Document == "" {
		return operators.Rejectf(CodeDocumentMissing,
			"the transfer has no number; set document, so that goods receipts can reference the transfer")
	}
	tx := o.beginTxn(c)
	t, _ := o.transfers.Get(c, e.Document)
	if err := tx.recordTransfer(&t, e); err != nil {
		return err
	}
	if tx.rules.isBundle() {
		return refuseBundleStock(c)
	}
	from := tx.resolveShelf(e.Location, e.Pool)
	tx.bookMovement(from, &tx.accounts.InTransit, -e.Quantity, c.EventTime(), journal.Cause{Kind: journal.TransferOut, Document: e.Document, Detail: e.To})
	to := tx.resolveShelf(e.To, e.ToPool)
	tx.announceTransfer(&t, from, to, e)
	tx.updateTransfer(t, func(t *Transfer) {
		if t.Coming() == 0 || e.Arrives > t.Arrives { // a transfer has one date: promise the later
			t.Arrives = e.Arrives
		}
		if !t.Known {
			t.From = e.Location
		}
		t.Document, t.Known, t.Sent = e.Document, true, t.Sent+e.Quantity
		t.Location, t.Pool = to.at.Location, to.at.Pool
	}, to)
	return tx.commit()
}

// updateTransfer changes a transfer and what derives from it: the destination's units in transit, dated
// supply, excess booked as found, and its expiry.
func (tx *txn) updateTransfer(t Transfer, change func(t *Transfer), seen *shelf) {
	coming, dated := t.Coming(), inboundKey(&t)
	if t.Sent+t.Received == 0 {
		t.Began = tx.c.EventTime()
	}
	received := t.Received
	change(&t)
	if t.Earmark != nil { // goods that were received elsewhere become a shortfall, unless the store has others
		t.Earmark = tx.o.book.ClaimArrived(tx.c, tx, t.Earmark, hold.Place{Location: t.Location, Pool: t.Pool}, t.Received-received)
	}
	excess := max(0, t.Received-t.Sent) - t.Excess
	t.Excess += excess
	tx.accounts.Found -= excess
	tx.accounts.InTransit += excess
	if t.Known {
		tx.loadShelf(hold.Place{Location: t.Location, Pool: t.Pool}).row.InTransit += t.Coming() - coming
		if t.Excess > 0 {
			tx.openDiscrepancy(seen, t.Sent, t.Received, t.Document)
		}
	}
	if now := inboundKey(&t); now != dated {
		if dated != "" {
			tx.o.deleteInbound(tx.c, t.Location, dated)
		}
		if now != "" {
			tx.o.storeInbound(tx.c, t.Location, now, Inbound{Document: t.Document})
		}
	}
	t.trimToLevel(tx.c.Level())
	tx.o.transfers.Set(tx.c, t.Document, t)
	kept := TransferKept
	if t.Known && t.Coming() == 0 {
		kept = DocumentsKept
	}
	tx.o.transferTimer.Set(tx.c, t.Document, tx.c.LogTime()+kept)
}

// inboundKey is a transfer's row in the dated supply, or "".
func inboundKey(t *Transfer) string {
	if t.Coming() == 0 || t.Arrives == 0 {
		return ""
	}
	return arrivalKey(t.Arrives) + t.Document
}

// arrivalKey sorts by time. Its sign bit is flipped, so that negative times come first.
func arrivalKey(t state.Time) string { return operators.RowNumber(uint64(t) ^ 1<<63) }

// writeOff forgets an idle transfer and books what never arrived as shrink.
func (o *Operator) writeOff(c operators.Context, document string) error {
	t, known := o.transfers.Get(c, document)
	if !known {
		return nil
	}
	tx := o.beginTxn(c)
	if lost := t.Coming(); lost > 0 {
		sh := tx.loadShelf(hold.Place{Location: t.Location, Pool: t.Pool})
		sh.row.InTransit -= lost
		tx.accounts.InTransit -= lost
		tx.accounts.Shrink += lost
		tx.alertDiscrepancy(sh, t.Sent, t.Received, document)
		if key := inboundKey(&t); key != "" {
			o.deleteInbound(c, t.Location, key)
		}
	}
	o.transfers.Delete(c, document)
	return tx.commit()
}

// notifyGates sends a movement to the gates of a shelf's location, if it has any. One that names
// tags is always sent, since they may be carried into another store. Position tells apart equal
// movements of one document: a line number or a running total.
func (tx *txn) notifyGates(sh *shelf, position int64, m event.GoodsBooked) {
	if m.Quantity <= 0 || len(m.EPCs) == 0 && !tx.o.Gates.HadAnyGate(tx.c, sh.at.Location) {
		return
	}
	booked, cause := m, tx.c.Cause() // only the copy is on the heap
	booked.SKU = tx.c.Key()
	booked.ID = event.HashContent([]int64{position, m.Quantity}, m.Document, sh.at.Pool, cause.Source, cause.ID)
	tx.o.Booked.Emit(tx.c, sh.at.Location, &booked)
}

// expectedUnits is what should pass the destination's door. A transfer and its receipts speak of
// the same goods, whichever comes first.
func (t *Transfer) expectedUnits() int64 { return max(t.Sent, t.Received) }

// announceTransfer notifies both ends of a consignment that is about to be added to t.
func (tx *txn) announceTransfer(t *Transfer, from, to *shelf, e *event.StockTransferred) {
	if from.at.Location == to.at.Location { // between pools, through no door
		return
	}
	m := event.GoodsBooked{Kind: event.BookedTransferOut, Document: e.Document, Quantity: e.Quantity, Time: tx.c.EventTime()}
	tx.notifyGates(from, t.Sent, m)
	m.Kind, m.Quantity, m.Arrives = event.BookedTransferIn, t.Sent+e.Quantity-t.expectedUnits(), e.Arrives
	tx.notifyGates(to, t.expectedUnits(), m)
}

// receiveScanned books the units of a transfer that a dock door saw and no receipt has booked.
func (o *Operator) receiveScanned(c operators.Context, e *event.TransferScanned) error {
	t, _ := o.transfers.Get(c, e.Document)
	units := min(e.Seen, t.Sent) - t.Received
	if units <= 0 || t.Location != e.Location {
		return nil
	}
	tx := o.beginTxn(c)
	consigner{tx}.receiveUnreported(t, units, e.Time)
	return tx.commit()
}
