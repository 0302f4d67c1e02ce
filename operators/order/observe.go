package order

import (
	"cmp"
	"encoding/binary"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/counting"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// This file tells places what counts for their service score: deadlines, refunds and complaints.

// reporter tells the stages that only watch orders: the scores of places (here), the ledger of credit (credit.go),
// forecasts (statistics.go) and reports (package counting). Nothing that it sends is answered.
type reporter struct {
	*call

	Demand        operators.Out[event.DemandObserved]
	Stated        operators.Out[event.SaleStated]
	PlaceObserved operators.Out[event.PlaceObserved]
	shippers      operators.Table[Shipper]
	Sampled       operators.Out[event.OrderSampled]
	buyerKeys     operators.Table[BuyerKey]
	deliveries    operators.Table[orderrow.Deliveries]
	decisions     operators.Table[Explanation]
	counter       counting.Counter
}

// Shipper is a place that has shipped some of the order, or handed it over. Lines forget that once they have left.
type Shipper struct {
	Lines []byte `v:"lines"` // the number and the units of each as varints, by number
}

func (s *Shipper) listLines() (lines []event.HoldPart) {
	for at := 0; at < len(s.Lines); {
		var l event.HoldPart
		l.Line, at = packing.IntAt(s.Lines, at)
		l.Quantity, at = packing.IntAt(s.Lines, at)
		lines = append(lines, l)
	}
	return lines
}

// noteShippers adds units that have left, or with a sign of -1 takes them back. It returns their locations.
func (rp *reporter) noteShippers(changed []event.ChangedLine, sign int64) (locations []string) {
	sent := map[string][]event.HoldPart{}
	for _, l := range changed {
		for _, p := range l.Parts {
			if sent[p.Location] == nil {
				locations = append(locations, p.Location)
			}
			sent[p.Location] = append(sent[p.Location], event.HoldPart{Line: l.Line, Quantity: sign * p.Quantity})
		}
	}
	for _, location := range locations {
		row, _ := rp.shippers.Get(rp.c, location)
		lines := append(row.listLines(), sent[location]...)
		slices.SortFunc(lines, func(a, b event.HoldPart) int { return cmp.Compare(a.Line, b.Line) })
		var packed []byte
		for i, l := range lines {
			if i+1 < len(lines) && lines[i+1].Line == l.Line {
				lines[i+1].Quantity += l.Quantity
			} else if l.Quantity > 0 {
				packed = binary.AppendVarint(binary.AppendVarint(packed, l.Line), l.Quantity)
			}
		}
		if packed == nil {
			rp.shippers.Delete(rp.c, location)
		} else {
			rp.shippers.Set(rp.c, location, Shipper{Lines: packed})
		}
	}
	return locations
}

// observeShipment remembers which places have sent which lines, and tells each whether it was in time.
func (rp *reporter) observeShipment(s *shipment) {
	if !rp.shared.load().scoresOn && !rp.head.ReadExtras().Credited {
		return
	}
	attempts := map[string]int64{} // the last that has reserved goods of the shipment
	for _, t := range s.sent.attempts {
		for _, l := range t.lines {
			for _, p := range l.Parts {
				attempts[p.Location] = max(attempts[p.Location], t.attempt)
			}
		}
	}
	received := map[string]state.Time{}
	for _, h := range rp.listSenders(s) {
		received[h.Location] = h.Received
	}
	for _, location := range rp.noteShippers(s.sent.listChanged(), 1) {
		// When a pickup is collected is up to its customer, and a place that steps in for another was given no time to keep.
		if rp.head.ReadExtras().Pickup == nil && !slices.Contains(s.withoutParcel, location) {
			rp.observeDeadlineSince(location, attempts[location], received[location], s.p.Time)
		}
	}
}

// observeDeadline tells a place whether it had a parcel shipped or a pickup ready in time, if there was a time to keep.
// That is the time of the attempt which has reserved the goods. began is when the place could first work on them, or 0 if that is not known.
func (rp *reporter) observeDeadline(location string, attempt int64, began, done state.Time) {
	if rp.shared.load().scoresOn {
		rp.observeDeadlineSince(location, attempt, max(began, rp.findReceipt(attempt)), done)
	}
}

// observeDeadlineSince is [reporter.observeDeadline] for a caller that knows when the place got the goods.
func (rp *reporter) observeDeadlineSince(location string, attempt int64, began, done state.Time) {
	if due := rp.findScoredDeadline(location, attempt, began); due != 0 {
		rp.PlaceObserved.Emit(rp.c, location, event.ObserveCase(event.ObservedDeadline, done > due))
	}
}

// findScoredDeadline returns the time by which a place's score is judged, or 0 if there is none.
func (rp *reporter) findScoredDeadline(location string, attempt int64, began state.Time) state.Time {
	if !rp.shared.load().scoresOn {
		return 0
	}
	if rp.rows.ReadProgress(location).Blamed >= max(1, attempt) { // it has counted as late already
		return 0
	}
	due, rows := rp.head.PromisedBy, orderrow.AttemptRow(attempt)
	if rp.level < feature.SteppedScans || attempt == 0 { // the last of all attempts counts
		rows = ""
	}
	rp.deliveries.Each(rp.c, rows, func(_ string, row *orderrow.Deliveries) {
		for _, d := range row.List {
			switch {
			case d.Location != location || d.Backordered:
			case d.ShipsBy != 0:
				due = d.ShipsBy
			case rp.shared.load().policy.Allocation.PickupPreparation > 0: // otherwise no store could be in time
				due = d.ReadyAt
			}
		}
	})
	// A place is not to blame for a time that had passed when it got the order.
	if rp.level < feature.BrokenPromises && rp.head.Attempt != 1 {
		began = max(began, rp.head.Started)
	}
	if due <= max(rp.head.Placed, began) {
		return 0
	}
	return due
}

// observeRefund counts returned lines against the places that sent them, wherever they came back.
func (rp *reporter) observeRefund(returned []event.Line) {
	if !rp.shared.load().scoresOn {
		return
	}
	for _, location := range rp.shippers.Keys(rp.c, "") {
		sent := rp.shippers.Stored(rp.c, location).listLines()
		if slices.ContainsFunc(returned, func(l event.Line) bool {
			_, found := slices.BinarySearchFunc(sent, l.Line, func(p event.HoldPart, line int64) int { return cmp.Compare(p.Line, line) })
			return found
		}) {
			rp.PlaceObserved.Emit(rp.c, location, event.ObserveFault(event.ObservedRefund, "order", rp.c.Key()))
		}
	}
}

// observeComplaint counts a complaint against the places that have sent the order's goods, or else those
// that should have, or else the one that the complaint names.
func (o *Allocation) observeComplaint(c operators.Context, e *event.OrderComplained) error {
	locations := o.shippers.Keys(c, "")
	if order, known := o.openOrder(c); known && len(locations) == 0 {
		locations = listHolding(order.rows.CopyLines())
	}
	if len(locations) == 0 && e.Location != "" {
		locations = []string{e.Location}
	}
	for _, location := range slices.Compact(slices.Sorted(slices.Values(locations))) {
		o.PlaceObserved.Emit(c, location, event.ObserveFault(event.ObservedComplaint, "order", c.Key()))
	}
	return nil
}
