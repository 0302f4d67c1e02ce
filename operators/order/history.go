package order

import (
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
)

// How many lines a row of the history holds, and how much they may weigh. A change of more takes several entries.
const (
	changeLines = 24
	changeRoom  = 48 << 10
)

// changeLog writes the order's history, and publishes those of its entries that the outside has asked for.
type changeLog struct {
	*call

	Changed operators.Out[event.OrderChanged]
	history operators.Table[event.OrderChanged]
}

// recordChange adds an entry to the order's history.
func (cl *changeLog) recordChange(e event.OrderChanged) {
	e.Order, e.Document = cl.c.Key(), intake.TrimDocument(e.Document)
	x := cl.head.editExtras()
	for lines := e.Lines; ; {
		n := cl.countFitting(lines)
		e.Lines, lines = lines[:n], lines[n:]
		x.Changes++
		cl.history.Set(cl.c, lineRow(x.Changes), e)
		if len(lines) == 0 {
			return
		}
	}
}

// countFitting returns how many of some lines the next entry takes.
func (cl *changeLog) countFitting(lines []event.ChangedLine) int {
	lines = lines[:min(len(lines), changeLines)]
	if cl.level < feature.LargeShipments {
		return len(lines)
	}
	n, _ := trade.CountFitting(lines, changeRoom, trade.WeighChanged)
	return n
}

// publishChange also tells the outside. Only what a new field, event type or policy has asked for is published,
// since a consumer may know no other types than those of decisions and releases.
func (cl *changeLog) publishChange(e event.OrderChanged) {
	cl.recordChange(e)
	e.Order, e.Document = cl.c.Key(), intake.TrimDocument(e.Document)
	if cl.head.isReservation() {
		return
	}
	for rest := e.Lines; ; {
		record, n := e, len(rest)
		if cl.level >= feature.LargeShipments {
			n, _ = trade.CountFitting(rest, trade.RecordRoom, trade.WeighChanged)
		}
		record.Lines, rest = rest[:n], rest[n:]
		cl.Changed.Emit(cl.c, e.Order, &record)
		if len(rest) == 0 {
			return
		}
	}
}

// addPart adds a part's units to the one of the same place, or else appends it.
func addPart(parts []event.Part, p event.Part) []event.Part {
	if at := slices.IndexFunc(parts, func(q event.Part) bool { return q.Location == p.Location && q.Pool == p.Pool }); at >= 0 {
		parts[at].Quantity += p.Quantity
		return parts
	}
	return append(parts, p)
}
