package intake

import (
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/trade"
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

func (dl *DocumentLog) recordClosing(c operators.Context, p *Parked) {
	dl.Rows.Set(c, rowClosed, trade.Document{Time: max(p.Time, dl.LatestClosing(c))})
	dl.noteCancellation(c, p.Time)
	if dl.Rows.Stored(c, DocumentRow(KindReopened, "")) != nil { // customers count each number once
		p.Document += "#" + operators.RowNumber(uint64(p.Time)^trade.HashID(c.Cause().ID))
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
