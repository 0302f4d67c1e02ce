package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
)

// A store may report the goods of a consignment without naming its transfer, in a receipt with the number of the parcel
// or of the order, or with the tracking number. This file attributes such units to the consignment, so that they are
// not added a second time when the order is ready. The reports may arrive in any order.

// ParcelLink leads from a store and a number to a consignment.
type ParcelLink struct {
	Transfer string `v:"transfer"`
}

// StrayReceipt is units that were received under a transfer's number, although that transfer was not known to bring
// them to this location. They may be those of a consignment that is reported later.
type StrayReceipt struct {
	Pool  string     `v:"pool"`
	Time  state.Time `v:"time"` // event time
	Units int64      `v:"units"`
}

// Limit (stock): Parcels to a pickup store that one receipt or stock count is matched with, and earlier receipts that
// one parcel is matched with.
// Beyond (forgets unmatched_parcels): Further units are counted twice until the next stock count, unless their receipt
// sets `transfer` to the transfer id. The metric counts the events that reach the limit.
const maxMatchedParcels = 256

// Limit (retention): A receipt that is dated before the parcel to a pickup store whose number it has.
// Beyond: The receipt is treated as that of another delivery.
const earliestReceipt = 3 * state.Day

// listNumbers returns the numbers under which a store may book a consignment in.
func listNumbers(e *event.ConsignmentMoved) []string {
	numbers := []string{event.NameConsignment(e.Order, e.Claim), e.Order}
	if e.Document != "" && !slices.Contains(numbers, e.Document) {
		numbers = append(numbers, e.Document)
	}
	return numbers
}

// linkParcel lets later receipts find a consignment that has just been sent.
func (cs consigner) linkParcel(e *event.ConsignmentMoved, t *Transfer) {
	if t.Coming() == 0 {
		return
	}
	for _, number := range listNumbers(e) {
		cs.linkNumber(number, t)
	}
}

func (cs consigner) linkNumber(number string, t *Transfer) {
	cs.o.parcels.Set(cs.c, operators.RowKey(t.Location, number, t.Document), ParcelLink{Transfer: t.Document})
}

// nameTracking returns the number under which the hash of a tracking number is linked.
func nameTracking(hash uint64) string { return "tracking " + operators.RowNumber(hash) }

// addNumber gives consignments that were sent before a further number, and the receipts that already have it.
func (cs consigner) addNumber(e *event.ConsignmentMoved) {
	known, added := e.Order, e.Document
	if e.Step == event.ConsignmentTracked {
		known, added = cmp.Or(e.Document, e.Order), nameTracking(e.Tracking)
	}
	for _, t := range cs.listParcels(e.Location, known) {
		if t.Earmark.Order != e.Order {
			continue
		}
		to, next, number := cs.resolveShelf(t.Location, t.Pool), t, e.Document
		cs.linkNumber(added, &t)
		if e.Step == event.ConsignmentTracked {
			number = cs.findTrackingNumber(e.Tracking, &t, to)
		}
		if number == "" {
			continue
		}
		arrived := cs.adoptNumber(number, &next, to, t.countUnreceipted())
		cs.updateTransfer(t, func(t *Transfer) { *t = next }, to)
		cs.followArrival(&next, to, arrived)
	}
}

// Limit (stock): Latest movements of a pickup store's stock pool that are searched for an earlier receipt under a
// parcel's tracking number.
// Beyond (forgets parcel_receipt_search): If there is such a receipt, the parcel is counted twice until the next count.
const maxTrackedMovements = 100

// findTrackingNumber returns the tracking number with a hash if a receipt on a shelf has it, or else "". Receipts are
// stored by their number, so only the shelf's history can lead from the hash to them.
func (cs consigner) findTrackingNumber(hash uint64, t *Transfer, sh *shelf) string {
	since, searched := t.Began-earliestReceipt, 0
	for m := range cs.o.Journal.WalkBack(cs.c, cs.accounts.OpenPage, sh.at, sh.row.journalHead(), maxTrackedMovements) {
		if m.Booked < since {
			break
		}
		if m.Change >= 0 && event.HashTracking(m.Document) == hash {
			return m.Document
		}
		searched++
	}
	if searched == maxTrackedMovements {
		operators.CountForgotten(cs.c, "parcel_receipt_search", 1)
	}
	return ""
}

// limitMatches cuts a list that was read with one item more than [maxMatchedParcels].
func (cs consigner) limitMatches(rows []string) []string {
	if len(rows) <= maxMatchedParcels {
		return rows
	}
	operators.CountForgotten(cs.c, "unmatched_parcels", 1)
	return rows[:maxMatchedParcels]
}

// listParcels returns the consignments to a store with a number, oldest first. It deletes the links of those that
// receipts have covered, or that are no longer stored.
func (cs consigner) listParcels(store, number string) (list []Transfer) {
	rows := cs.o.parcels.FirstKeys(cs.c, operators.RowKey(store, number), maxMatchedParcels+1)
	for _, row := range cs.limitMatches(rows) {
		link, _ := cs.o.parcels.Get(cs.c, row)
		if t, _ := cs.o.transfers.Get(cs.c, link.Transfer); t.Earmark != nil && t.countUnreceipted() > 0 {
			list = append(list, t)
		} else {
			cs.o.parcels.Delete(cs.c, row)
		}
	}
	slices.SortStableFunc(list, func(a, b Transfer) int { return cmp.Compare(a.Began, b.Began) })
	return list
}

// countUnreceipted returns the units of a transfer that no receipt has reported, whether or not they have arrived.
func (t *Transfer) countUnreceipted() int64 { return t.Coming() + t.Scanned }

// countExpected is countUnreceipted without the units that the store has reported as lost.
func (t *Transfer) countExpected() int64 { return max(0, t.Coming()-t.Earmark.Lost) + t.Scanned }

// countOwed returns how many units a transfer has yet to bring to a location, as far as receipts tell.
func (t *Transfer) countOwed(location string) int64 {
	if t.Location != location {
		return 0
	}
	return t.countUnreceipted()
}

// receiveByNumber books the units of a receipt that belong to consignments with its number, and returns how many.
// A transfer that the receipt names comes first, and lost units come last. content is the hash under which the receipt
// was recorded.
func (cs consigner) receiveByNumber(e *event.StockReceived, content uint64) (matched int64) {
	named, _ := cs.o.transfers.Get(cs.c, e.Transfer)
	number, most := cmp.Or(e.Transfer, e.Document), e.Quantity-named.countOwed(e.Location)
	if number == "" || most <= 0 || named.Earmark != nil {
		return 0
	}
	parcels := cs.listParcels(e.Location, number)
	if len(parcels) == 0 {
		parcels = cs.listParcels(e.Location, nameTracking(event.HashTracking(number)))
	}
	parcels = slices.DeleteFunc(parcels, func(t Transfer) bool {
		return cs.c.EventTime() < t.Began-earliestReceipt
	})
	forLost := most
	for _, t := range parcels {
		forLost = max(0, forLost-t.countExpected())
	}
	for _, t := range parcels {
		lost := min(forLost, t.countUnreceipted()-t.countExpected())
		forLost -= lost
		if units := min(most-matched, t.countExpected()+lost); units > 0 {
			cs.receiveTransferred(t.Document, units, e)
			matched += units
		}
	}
	if matched > 0 && e.Transfer == "" { // so that a later parcel with this number does not adopt the same units
		row := documentKey(kindReceived, e.Document, e.Location, e.Pool)
		if first, _ := cs.o.documents.Get(cs.c, row); first.Content != content {
			row += operators.RowNumber(content)
		}
		receipt, _ := cs.o.documents.Get(cs.c, row)
		receipt.Matched = matched
		cs.o.documents.Set(cs.c, row, receipt)
	}
	return matched
}

// noteStrayReceipt remembers the units of a receipt that a transfer does not owe to their shelf.
func (cs consigner) noteStrayReceipt(t *Transfer, sh *shelf, units int64, at state.Time) {
	units -= t.countOwed(sh.at.Location)
	if units <= 0 || t.Earmark != nil || cs.c.Level() < feature.Parcels {
		return
	}
	row := operators.RowKey(sh.at.Location, t.Document) + arrivalKey(at) + sh.at.Pool
	earlier, _ := cs.o.strayReceipts.Get(cs.c, row)
	cs.o.strayReceipts.Set(cs.c, row, StrayReceipt{Pool: sh.at.Pool, Time: at, Units: earlier.Units + units})
}

// adoptReceipts adds the units of earlier receipts to a consignment that is being sent to a shelf, and returns the
// units that have arrived. Those units are on hand already.
func (cs consigner) adoptReceipts(e *event.ConsignmentMoved, t *Transfer, to *shelf) (arrived int64) {
	arrived = cs.takeStrayReceipts(t.Document, t, to, t.Received)
	for _, number := range listNumbers(e) {
		arrived += cs.adoptNumber(number, t, to, sumConsigned(e)-t.Received)
	}
	return arrived
}

// adoptNumber adopts up to some units of the receipts with a number. It returns those that had not arrived before.
func (cs consigner) adoptNumber(number string, t *Transfer, to *shelf, most int64) (arrived int64) {
	scanned := t.Scanned
	adopted := cs.adoptSupplied(number, t, to, most)
	if number != t.Document {
		adopted += cs.adoptTransferred(number, t, to, most-adopted)
	}
	repeated := scanned - t.Scanned
	t.Received += adopted - repeated
	return adopted - repeated
}

// adoptSupplied adopts up to some units of the receipts that have a number as their document, and name no origin.
func (cs consigner) adoptSupplied(number string, t *Transfer, to *shelf, most int64) (adopted int64) {
	prefix := documentKey(kindReceived, number, to.at.Location)
	for _, row := range cs.limitMatches(cs.o.documents.FirstKeys(cs.c, prefix, maxMatchedParcels+1)) {
		receipt, _ := cs.o.documents.Get(cs.c, row)
		units := min(most-adopted, receipt.Quantity-receipt.Matched)
		if units <= 0 || receipt.Content != hashMovement(receipt.Quantity, "") || receipt.Time < t.Began-earliestReceipt {
			continue
		}
		receipt.Matched += units
		cs.o.documents.Set(cs.c, row, receipt)
		cs.accounts.Supplier += units
		cs.accounts.InTransit -= units
		cs.placeAdopted(t, to, operators.SplitRowKey(row[len(prefix):])[0], units, receipt.Time)
		adopted += units
	}
	return adopted
}

// adoptTransferred adopts up to some units of the store's receipts that name a number as their transfer, as far as no
// such transfer was sent there.
func (cs consigner) adoptTransferred(number string, t *Transfer, to *shelf, most int64) (adopted int64) {
	named, _ := cs.o.transfers.Get(cs.c, number)
	spare := named.Received - named.Scanned
	if named.Location == to.at.Location {
		spare = min(spare, named.Received-named.Sent)
	}
	if adopted = cs.takeStrayReceipts(number, t, to, min(most, spare)); adopted == 0 {
		return 0
	}
	cs.updateTransfer(named, func(named *Transfer) { named.Received -= adopted }, to)
	if !named.Known && adopted == named.Received {
		cs.o.transfers.Delete(cs.c, number)
		cs.o.transferTimer.Clear(cs.c, number)
	}
	return adopted
}

// takeStrayReceipts gives a consignment up to some units of its store's stray receipts with a number. It returns how
// many.
func (cs consigner) takeStrayReceipts(number string, t *Transfer, to *shelf, most int64) (taken int64) {
	if most <= 0 {
		return 0
	}
	var rows []string
	prefix := operators.RowKey(to.at.Location, number)
	from := prefix + arrivalKey(t.Began-earliestReceipt)
	cs.o.strayReceipts.ScanFrom(cs.c, prefix, from, func(row string, _ *StrayReceipt) bool {
		rows = append(rows, row)
		return len(rows) <= maxMatchedParcels
	})
	for _, row := range cs.limitMatches(rows) {
		receipt, _ := cs.o.strayReceipts.Get(cs.c, row)
		units := min(most-taken, receipt.Units)
		if units == 0 {
			break
		}
		if receipt.Units -= units; receipt.Units == 0 {
			cs.o.strayReceipts.Delete(cs.c, row)
		} else {
			cs.o.strayReceipts.Set(cs.c, row, receipt)
		}
		cs.placeAdopted(t, to, receipt.Pool, units, receipt.Time)
		taken += units
	}
	return taken
}

// placeAdopted moves units that were received into a pool of the store to the shelf on which their order expects them.
// Units that have also arrived without a receipt are on hand twice, so it takes those off instead.
func (cs consigner) placeAdopted(t *Transfer, to *shelf, pool string, units int64, at state.Time) {
	from := cs.resolveShelf(to.at.Location, pool)
	if repeated := min(units, t.Scanned); repeated > 0 {
		// The later report has doubled the units. A count after it has corrected that already.
		why := journal.Cause{Kind: journal.Void, Document: t.Document}
		cs.bookMovement(from, &cs.accounts.InTransit, -repeated, max(at, t.Arrived), why)
		t.Scanned, units = t.Scanned-repeated, units-repeated
	}
	if units == 0 {
		return
	}
	if from != to {
		out := journal.Cause{Kind: journal.TransferOut, Document: t.Document, Detail: to.at.Location}
		in := journal.Cause{Kind: journal.TransferIn, Document: t.Document}
		cs.bookMovement(from, &cs.accounts.InTransit, -units, at, out)
		cs.bookMovement(to, &cs.accounts.InTransit, units, at, in)
	}
	cs.noteArrival(t, to, units, at)
}
