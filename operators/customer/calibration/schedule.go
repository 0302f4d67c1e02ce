package calibration

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Key is the key that schedules the surveys, and the row in which it publishes the [Status].
const Key = "cluster"

// Status is what all homes know of the surveys. It keeps them from asking for one that is already planned.
type Status struct {
	IsPlanned bool       `v:"planned"`
	IsRunning bool       `v:"running"`
	Begun     state.Time `v:"begun"` // the latest survey
	Model     Model      `v:"model"` // that it judges
	Curve     *Curve     `v:"curve"` // of the latest that has found enough cases
}

// Request asks for a survey.
type Request struct{}

// Visit implements [state.Visitable]: a request has no fields.
func (*Request) Visit(state.Visitor) {}

const (
	surveyPause = 7 * state.Day
	// startDelay gathers requests.
	startDelay = 10 * state.Second
	// restFactor keeps surveys to a tenth of the time of a long import.
	restFactor = 9
	// A survey that takes longer has failed, or has lost a message in a recovery.
	surveyTimeout = 6 * state.Hour
)

// IsOutdated reports whether the latest survey is old, or has judged another model. s may be nil.
func (s *Status) IsOutdated(now state.Time, inForce *event.PurchaseModel) bool {
	if s == nil || s.Model != modelOf(inForce) {
		return true
	}
	return max(now-s.Begun, s.Begun-now) >= surveyPause // log time can be rewound
}

func (o *Surveyor) planSurvey(c operators.Context, _ *Request) error {
	s, _ := o.status.Get(c, "")
	if !s.IsPlanned {
		s.IsPlanned = true
		o.storeStatus(c, s)
	}
	return nil
}

func (o *Surveyor) beginSurvey(c operators.Context, _ string) error {
	operators.EndImport(c)
	before, _ := o.status.Get(c, "")
	model := modelOf(&policy.Value(c, o.Policies).Value.Purchases)
	o.storeStatus(c, Status{IsRunning: true, Begun: c.LogTime(), Model: model, Curve: before.Curve})
	return o.beginShard(c, &Survey{Begun: c.LogTime(), Model: model})
}

func (o *Surveyor) endSurvey(c operators.Context, e *Survey) error {
	s, _ := o.status.Get(c, "")
	if e.Begun != s.Begun { // it was given up
		return nil
	}
	// Too few purchases leave the old curve in force, since the shop may only have been closed.
	if points := fitPoints(e.Tally); points != nil {
		s.Curve = &Curve{Model: e.Model, Surveyed: e.Begun, Points: points}
	} else if s.Curve != nil && s.Curve.Model != e.Model {
		s.Curve = nil
	}
	s.IsRunning = false
	o.storeStatus(c, s)
	if s.IsPlanned { // an import is under way
		rest := min(restFactor*(c.LogTime()-s.Begun), state.Hour)
		o.beginTimer.Set(c, "", c.LogTime()+max(startDelay, rest))
	}
	return nil
}

// storeStatus also publishes the status, and sets the timer of a planned survey.
func (o *Surveyor) storeStatus(c operators.Context, s Status) {
	o.status.Set(c, "", s)
	o.Published.Publish(c, Key, s)
	switch {
	case s.IsPlanned && s.IsRunning:
		o.beginTimer.Set(c, "", c.LogTime()+surveyTimeout)
	case s.IsPlanned:
		o.beginTimer.Set(c, "", c.LogTime()+startDelay)
	}
}
