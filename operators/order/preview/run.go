package preview

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// stepTimer names the timer by which an attempt goes on after a pause. An order's other timers are for later times.
const stepTimer = "step"

// run is a dry run that notes when the attempt pauses. [operators.Context] documents its exported methods.
type run struct {
	*operators.Overlay
	nextStep func() error // nil unless the attempt has paused
}

func (r *run) SetTimer(timer *operators.TimerPort, id string, _ state.Time) {
	if timer.Name == stepTimer {
		r.nextStep = func() error { return timer.Fire(r, id) }
	}
}

func (r *run) ClearTimer(timer *operators.TimerPort, _ string) {
	if timer.Name == stepTimer {
		r.nextStep = nil
	}
}

// takeStep ends the attempt's pause at once.
func (r *run) takeStep() error {
	step := r.nextStep
	r.nextStep = nil
	return step()
}
