package intake

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// From feature.SteppedScans on, parked events are applied in steps. The order sends itself a message for each event of a
// step, and a last one that ends it. They keep their order, but may go by a lane, so anything may come between them.
//
// A call that fails leaves no trace, so an event that is [Parked.Told] is either on its way or has failed. Only the end
// of the step tells. Until then it counts as waiting. Otherwise a new event would pass it, or be taken for its correction.

// Step is the row of a step whose last message has not arrived. An order has at most one.
type Step struct {
	Next        state.Time `v:"next"`        // when the next may begin
	Interrupted bool       `v:"interrupted"` // one of its events has had to wait again, so the later ones must too
}

// IsStepping reports whether a step has begun and not ended.
func (pk *Parking) IsStepping(r operators.Reader) bool { return pk.Steps.Stored(r, "") != nil }

func (pk *Parking) hasFailed(r operators.Reader, p *Parked) bool { return p.Told && !pk.IsStepping(r) }

// BeginStep notes that messages are being sent. The caller must follow them with one that leads to [Parking.EndStep].
func (pk *Parking) BeginStep(c operators.Context, next state.Time) {
	pk.Steps.Set(c, "", Step{Next: next})
}

// EndStep schedules the events that still wait, unless a running attempt will.
func (pk *Parking) EndStep(c operators.Context) {
	step, _ := pk.Steps.Get(c, "")
	pk.Steps.Delete(c, "")
	if pk.IsDecided(c) && pk.CountParked(c) > 0 {
		pk.Timer.Set(c, timerID, max(step.Next, c.LogTime()))
	}
}

// PutBack lets an event whose message has arrived wait again.
func (pk *Parking) PutBack(c operators.Context, firstRow string) {
	first, _ := pk.Rows.Get(c, firstRow)
	first.Told = false
	pk.Rows.Set(c, firstRow, first)
	pk.interruptStep(c)
}

// interruptStep makes the further events of a running step wait for the next step.
func (pk *Parking) interruptStep(c operators.Context) {
	if step, isStepping := pk.Steps.Get(c, ""); isStepping {
		step.Interrupted = true
		pk.Steps.Set(c, "", step)
	}
}

// IsInterrupted reports whether an event of the running step was put back.
func (pk *Parking) IsInterrupted(r operators.Reader) bool {
	step, _ := pk.Steps.Get(r, "")
	return step.Interrupted
}

// HasQueue reports whether a new event about a decided order must wait behind parked ones.
func (pk *Parking) HasQueue(c operators.Context) bool {
	return c.Level() >= feature.SteppedScans && pk.Rows.HasRows(c) && pk.CountParked(c) > 0
}

// JoinQueue parks an event about a decided order.
func (pk *Parking) JoinQueue(c operators.Context, p *Parked) error {
	pk.ResumeParked(c)
	return pk.ParkEvent(c, p, true)
}
