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

// A store may report the goods of a consignment without naming its transfer: in a receipt with the number of the parcel
// or of the order, or as the surplus of a count. This file attributes such units to the consignment, so that they are
// not added a second time when the order is ready. The reports may arrive in any order.

// ParcelLink leads from a store and a number to a consignment. A consignment that is still in transit also has a link
// under the number [underway].
type ParcelLink struct {
	Transfer string `v:"transfer"`
}

const underway = ""

// ParcelArrival is units of a consignment that were added to a shelf. A count that is reported later may show that
// they had arrived earlier.
type ParcelArrival struct {
	Transfer string     `v:"transfer"`
	Sent     state.Time `v:"sent"`    // event time
	Arrived  state.Time `v:"arrived"` // event time
	Units    int64      `v:"units"`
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

// linkParcel lets later receipts and counts find a consignment that has just been sent.
func (cs consigner) linkParcel(e *event.ConsignmentMoved, t *Transfer) {
	if t.Coming() == 0 {
		return
	}
	for _, number := range append(listNumbers(e), underway) {
		cs.o.parcels.Set(cs.c, operators.RowKey(t.Location, number, t.Document), ParcelLink{Transfer: t.Document})
	}
}

func (cs consigner) forgetIfArrived(t *Transfer) {
	if t.Coming() == 0 && cs.o.parcels.HasRows(cs.c) {
		cs.o.parcels.Delete(cs.c, operators.RowKey(t.Location, underway, t.Document))
	}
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

// receiveByNumber books the units of a receipt that belong to consignments with its number, and returns how many.
// content is the hash under which the receipt was recorded.
func (cs consigner) receiveByNumber(e *event.StockReceived, content uint64) (matched int64) {
	number := cmp.Or(e.Transfer, e.Document)
	if t, _ := cs.o.transfers.Get(cs.c, e.Transfer); number == "" || t.Known {
		return 0
	}
	for _, t := range cs.listParcels(e.Location, number) {
		units := min(e.Quantity-matched, t.countUnreceipted())
		if units > 0 && cs.c.EventTime() >= t.Began-earliestReceipt {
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

// adoptReceipts attributes up to some units of earlier receipts to a consignment that is being sent to a shelf, and
// returns how many. Those units are on hand already.
func (cs consigner) adoptReceipts(e *event.ConsignmentMoved, to *shelf, most int64) (adopted int64) {
	for i, number := range listNumbers(e) {
		adopted += cs.adoptSupplied(number, to, most-adopted, e.Time)
		if i > 0 { // the first number is that of the consignment's own transfer
			adopted += cs.adoptTransferred(number, to, most-adopted, e.Time)
		}
	}
	return adopted
}

// adoptSupplied is adoptReceipts for the receipts that have a number as their document, and name no origin.
func (cs consigner) adoptSupplied(number string, to *shelf, most int64, sent state.Time) (adopted int64) {
	prefix := documentKey(kindReceived, number, to.at.Location)
	for _, row := range cs.limitMatches(cs.o.documents.FirstKeys(cs.c, prefix, maxMatchedParcels+1)) {
		receipt, _ := cs.o.documents.Get(cs.c, row)
		units := min(most-adopted, receipt.Quantity-receipt.Matched)
		if units <= 0 || receipt.Content != hashMovement(receipt.Quantity, "") || receipt.Time < sent-earliestReceipt {
			continue
		}
		receipt.Matched += units
		cs.o.documents.Set(cs.c, row, receipt)
		cs.accounts.Supplier += units
		cs.accounts.InTransit -= units
		pool := operators.SplitRowKey(row[len(prefix):])[0]
		if from := cs.resolveShelf(to.at.Location, pool); from != to { // the order expects the units in its own pool
			out := journal.Cause{Kind: journal.TransferOut, Document: number, Detail: to.at.Location}
			in := journal.Cause{Kind: journal.TransferIn, Document: number}
			cs.bookMovement(from, &cs.accounts.InTransit, -units, receipt.Time, out)
			cs.bookMovement(to, &cs.accounts.InTransit, units, receipt.Time, in)
		}
		adopted += units
	}
	return adopted
}

// adoptTransferred is adoptReceipts for the receipts that name a number as their transfer, although no such transfer
// was sent.
func (cs consigner) adoptTransferred(number string, to *shelf, most int64, sent state.Time) (adopted int64) {
	t, _ := cs.o.transfers.Get(cs.c, number)
	adopted = min(most, t.Received)
	if t.Known || adopted <= 0 || t.Began < sent-earliestReceipt {
		return 0
	}
	cs.updateTransfer(t, func(t *Transfer) { t.Received -= adopted }, to)
	if adopted == t.Received {
		cs.o.transfers.Delete(cs.c, number)
		cs.o.transferTimer.Clear(cs.c, number)
	}
	return adopted
}

// noteArrival remembers units of a transfer that were added to a shelf, if the transfer is a consignment.
func (cs consigner) noteArrival(t *Transfer, sh *shelf, units int64, at state.Time) {
	if t.Earmark == nil || at <= sh.row.Counted || cs.c.Level() < feature.Parcels {
		return
	}
	row := movementKey(sh.at, at) + t.Document
	earlier, _ := cs.o.parcelArrivals.Get(cs.c, row)
	arrival := ParcelArrival{Transfer: t.Document, Sent: t.Began, Arrived: at, Units: earlier.Units + units}
	cs.o.parcelArrivals.Set(cs.c, row, arrival)
}

// creditParcels explains the surplus of a shelf's last count by consignments that were in transit at the time of the
// count. It credits them with no more units than were counted.
func (cs consigner) creditParcels(sh *shelf, counted int64) {
	credited := cs.backdateArrivals(sh, counted)
	cs.creditParcelsUnderway(sh, counted-credited)
}

// backdateArrivals moves up to some units of the arrivals after a shelf's last count to the time before the count, as
// far as the count has a surplus. It returns how many.
func (cs consigner) backdateArrivals(sh *shelf, most int64) (moved int64) {
	if !cs.o.parcelArrivals.HasRows(cs.c) {
		return 0
	}
	var rows []string
	from := movementKey(sh.at, sh.row.Counted+1)
	cs.o.parcelArrivals.ScanFrom(cs.c, sh.at.Key(), from, func(row string, _ *ParcelArrival) bool {
		rows = append(rows, row)
		return len(rows) <= maxMatchedParcels
	})
	for _, row := range cs.limitMatches(rows) {
		a, _ := cs.o.parcelArrivals.Get(cs.c, row)
		units := min(most-moved, sh.row.Difference, a.Units)
		if units <= 0 || a.Sent >= sh.row.Counted {
			continue
		}
		why := journal.Cause{Kind: journal.TransferIn, Document: a.Transfer}
		cs.bookMovement(sh, &cs.accounts.InTransit, units, sh.row.Counted-1, why)
		why.Kind = journal.Void
		cs.bookMovement(sh, &cs.accounts.InTransit, -units, a.Arrived, why)
		a.Units -= units
		cs.o.parcelArrivals.Set(cs.c, row, a)
		moved += units
	}
	return moved
}

// creditParcelsUnderway lets up to some units of consignments arrive just before a shelf's last count, as far as the
// count has a surplus.
func (cs consigner) creditParcelsUnderway(sh *shelf, most int64) {
	if min(most, sh.row.Difference, sh.row.InTransit) <= 0 || !cs.o.parcels.HasRows(cs.c) {
		return
	}
	for _, t := range cs.listParcels(sh.at.Location, underway) {
		units := min(most, sh.row.Difference, t.Coming()-t.Earmark.Lost)
		if units > 0 && t.Pool == sh.at.Pool && t.Began < sh.row.Counted {
			cs.receiveUnreported(t, units, sh.row.Counted-1)
			most -= units
		}
	}
}
