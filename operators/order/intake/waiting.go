package intake

import (
	"strings"

	"anabranch.dev/operators"
)

// A return that has overtaken its shipment is parked, but set aside: it is not in the order's queue, so it delays no
// other event. Each shipment puts it back into the queue, and so does the end of its wait. The order then applies it,
// rejects it, or sets it aside again.

const (
	// Limit (orders): How long a return waits for the shipment of its goods.
	// Beyond (refusal): The return is rejected with `return_exceeds`.
	ShipmentTimeout = OrphanTimeout // a repeat of an event that has waited longer counts as its correction

	// MaxWaitingReturns leaves half of [maxParked] to the order's other events.
	//
	// Limit (orders): Returns of one order that wait for a shipment.
	// Beyond (refusal): A further return is rejected with `return_exceeds`.
	MaxWaitingReturns = 128
)

// SetAside parks a return until the order's next shipment. Its wait counts from the first time.
func (pk *Parking) SetAside(c operators.Context, p *Parked) error {
	waiting := *p
	waiting.IsSetAside, waiting.Told = true, false
	if waiting.WaitsUntil == 0 {
		waiting.WaitsUntil = c.LogTime() + ShipmentTimeout
	}
	return pk.ParkEvent(c, &waiting, true)
}

// ListWaitingReturns returns the events that were set aside, including those that are back in the queue.
func (pk *Parking) ListWaitingReturns(r operators.Reader) (events []string) {
	pk.scanEvents(r, func(row string, p *Parked) bool {
		if event, first := strings.CutSuffix(row, firstChunk); first && p.WaitsUntil != 0 && !pk.hasFailed(r, p) {
			events = append(events, event)
		}
		return true
	})
	return events
}

// ResumeReturns puts all returns that were set aside back into the queue.
func (pk *Parking) ResumeReturns(c operators.Context) {
	if !pk.Rows.HasRows(c) {
		return
	}
	for _, event := range pk.ListWaitingReturns(c) {
		pk.ResumeReturn(c, event)
	}
}

// ResumeReturn puts a return back into the queue, unless it is there.
func (pk *Parking) ResumeReturn(c operators.Context, event string) {
	first, _ := pk.Rows.Get(c, event+firstChunk)
	if !first.IsSetAside {
		return
	}
	first.IsSetAside, first.Since = false, c.LogTime()
	pk.Rows.Set(c, event+firstChunk, first)
	pk.OrphanTimer.Clear(c, event)
	pk.interruptStep(c) // later events must not pass it
	pk.ResumeParked(c)
}
