package intake

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// A closing is a cancellation with if_open and without lines. It states that the order wants nothing as of its time. It
// does no harm twice, so it is never taken for a repeat, and only the time of the latest is kept.

// rowClosed lies among the cancellations, so that [DocumentLog.LatestCancellation] finds it.
const rowClosed = KindCancelled + "/#if open"

func (p *Parked) isClosing() bool { return p.IfOpen && len(p.Lines) == 0 }

// IsOvertaken reports whether a cancellation with if_open is before the order's newest version. At equal times,
// the one that has arrived later counts.
func (p *Parked) IsOvertaken(newest state.Time) bool {
	return p.Time < newest || p.Time == newest && p.IsEarly
}

// LatestClosing returns the event time of the last cancellation with if_open and without lines, or 0.
func (dl *DocumentLog) LatestClosing(c operators.Context) state.Time {
	if c.Level() < feature.TableChanges {
		return 0
	}
	closed, _ := dl.Rows.Get(c, rowClosed)
	return closed.Time
}

// rowPlacedAsState marks an order whose first version said reopen, when there was nothing to reopen.
const rowPlacedAsState = "placed as state/"

// NotePlacement remembers whether an order's first version says reopen.
func (dl *DocumentLog) NotePlacement(c operators.Context, saysReopen bool) {
	if saysReopen && c.Level() >= feature.TableChanges {
		dl.Rows.Set(c, rowPlacedAsState, Document{Time: c.EventTime()})
	}
}

// KeepsCancellation reports whether reopen must not undo what another system, such as a warehouse, has cancelled of a
// partly shipped order. A sender of states says reopen each time, and means only its own closings.
func (dl *DocumentLog) KeepsCancellation(c operators.Context, r terms.Repeat, isImportedPast bool) bool {
	if !r.Cancelled || !r.PartlyShipped || r.SaysEdit || r.Awaited {
		return false
	}
	isClosed := r.WasClosed && dl.LatestClosing(c) >= dl.LatestCancellation(c)
	needsNoReopening := r.Unchanged || c.Level() >= feature.LineIdentity // a partly shipped order can be edited
	return !isClosed && (isImportedPast || needsNoReopening && dl.Rows.Stored(c, rowPlacedAsState) != nil)
}

func (dl *DocumentLog) recordClosing(c operators.Context, p *Parked) {
	dl.Rows.Set(c, rowClosed, Document{Time: max(p.Time, dl.LatestClosing(c))})
	dl.noteCancellation(c, p.Time)
	if dl.Rows.Stored(c, DocumentRow(KindReopened, "")) != nil { // customers count each number once
		p.Document += "#" + operators.RowNumber(uint64(p.Time)^HashID(c.Cause().ID))
	}
}

// keepLatestClosing lets only one closing wait for an unknown order, since a shop may send one for each change of an
// unpaid order. It reports whether p still has to be parked.
func (pk *Parking) keepLatestClosing(c operators.Context, p *Parked) (isNeeded bool) {
	if !p.isClosing() {
		return true
	}
	waiting, at := "", state.Time(0)
	pk.scanEvents(c, func(row string, x *Parked) bool {
		if event, first := strings.CutSuffix(row, firstChunk); first && x.isClosing() {
			waiting, at = event, x.Time
		}
		return waiting == ""
	})
	if waiting != "" && at < p.Time {
		pk.DeleteParked(c, waiting, []string{waiting + firstChunk})
	}
	return waiting == "" || at < p.Time
}
