package order

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// returnList keeps the returns that the lookup of an order lists.
type returnList struct {
	parking *intake.Parking
	returns operators.Table[orderrow.Return] // by report and chunk
}

// addReturn lists a return that is booked. given has its units of each of the lines.
func (rl *returnList) addReturn(c operators.Context, p *intake.Parked, lines []orderrow.Line, given []event.Line) {
	if c.Level() < feature.Parcels {
		return
	}
	var rest []orderrow.ReturnedLine
	for i, l := range lines {
		if l.UnitPrice >= 0 {
			rest = append(rest, orderrow.ReturnedLine{Line: l.Line, SKU: l.SKU, Quantity: given[i].Quantity})
		}
	}
	row, key := describeReturn(p, orderrow.ReturnBooked), nameReport(p)
	for chunk := 0; chunk == 0 || len(rest) > 0; chunk++ {
		n := min(len(rest), changeLines)
		row.Lines, rest = rest[:n], rest[n:]
		rl.returns.Set(c, nameChunk(key, chunk), row)
	}
}

func describeReturn(p *intake.Parked, progress string) orderrow.Return {
	return orderrow.Return{Document: intake.TrimDocument(p.Document), State: progress, At: p.Time,
		Location: p.Location, Reason: p.Reason}
}

// listReturns returns the booked returns and the waiting ones, oldest first.
func (rl *returnList) listReturns(r operators.Reader) (list []orderrow.Return) {
	rl.returns.Each(r, "", func(row string, chunk *orderrow.Return) {
		if _, isFirst := splitChunk(row); isFirst || len(list) == 0 {
			list = append(list, *chunk)
			return
		}
		last := &list[len(list)-1]
		last.Lines = slices.Concat(last.Lines, chunk.Lines)
	})
	for _, waiting := range rl.parking.ListWaitingReturns(r) {
		p, _ := rl.parking.LoadParked(r, waiting)
		shown := describeReturn(p, orderrow.ReturnWaiting)
		shown.WaitsUntil = p.WaitsUntil
		for _, l := range p.Lines {
			shown.Lines = append(shown.Lines, orderrow.ReturnedLine{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity})
		}
		list = append(list, shown)
	}
	slices.SortStableFunc(list, func(a, b orderrow.Return) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Document, b.Document))
	})
	return list
}
