package rates

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Acceptance learns how likely a location, its key, ships what is allocated to it.
//
// The probability is the mean of a Beta posterior over shipments and rejections, which decay with
// [HalfLife]. Counts are kept per day of event time, so the order of arrival does not matter.
//
// Only a location below [UsualAcceptance] is broadcast: on each rejection, then daily. A shipment
// therefore costs one row.
//
// While the policy scores is on, the stage also keeps the location's service and execution scores.
type Acceptance struct {
	Served      operators.In[event.PlaceServed]         `name:"place.served" call:"countOutcome"`
	Acceptances operators.Publication[event.Acceptance] `name:"acceptances"` // row: location

	days         operators.Table[AcceptanceDay] `name:"days" lifetime:"DaysKept*state.Day"` // by day
	publishTimer operators.Timer                `name:"again" call:"publishRate"`           // a day later, while something is broadcast

	acceptanceQuery operators.Query[operators.NoQuestion, AcceptanceAnswer] `name:"acceptance" call:"answerAcceptance"`

	// The scores of the place; see standing.go.
	Observed        operators.In[event.PlaceObserved]     `name:"place.observed" call:"scoreObservation" since:"feature.PlaceScores" shared:"true"`
	LowScores       operators.Publication[event.LowScore] `name:"low_scores" since:"feature.PlaceScores"` // row: location
	Alert           operators.Out[event.ExecutionAlert]   `name:"execution.alert" topic:"alerts" since:"feature.PlaceScores"`
	AlertRegistered operators.Out[event.AlertRegistered]  `name:"alert.told" since:"feature.PlaceScores" shared:"true"` // key decision id
	Policies        operators.Broadcast[event.Policy]     `name:"policies"`
	Locations       operators.Broadcast[event.Location]   `name:"locations"`

	standings   operators.Table[Standing] `name:"standing" rows:"1" lifetime:"DaysKept*state.Day"`
	subjects    operators.Table[Subject]  `name:"subjects" lifetime:"DaysKept*state.Day"` // by kind and hash
	reviewTimer operators.Timer           `name:"review" call:"reviewPlace"`

	scoresQuery operators.Query[operators.NoQuestion, PlaceScores] `name:"scores" call:"answerScores" route:"/v1/scores/{location}" help:"A location's service and execution scores, with their components"`
}

// prior assumes one rejection in twenty, with the weight of twenty shipments.
var prior = Counts{For: 19 * state.One, Against: 1 * state.One}

// UsualAcceptance is the acceptance of a place of which nothing is known.
const UsualAcceptance = state.One * 19 / 20

// AcceptanceDay is what a place did on one day.
type AcceptanceDay struct {
	Accepted int64 `v:"accepted"` // shipments
	Rejected int64 `v:"rejected"` // rejections
}

// AcceptanceAnswer says how likely a place serves what it is given, with decayed counts.
type AcceptanceAnswer struct {
	Location    string        `v:"location"`
	Probability state.Decimal `v:"probability"`
	Accepted    state.Decimal `v:"accepted"`
	Rejected    state.Decimal `v:"rejected"`
}

func (o *Acceptance) countOutcome(c operators.Context, e *event.PlaceServed) error {
	if err := event.CheckName("location", e.Location); err != nil {
		return err
	}
	o.scoreOutcome(c, e)
	row := dayRow(dayOf(c.EventTime()))
	day, _ := o.days.Get(c, row)
	if e.Rejected {
		day.Rejected++
	} else {
		day.Accepted++
	}
	o.days.Set(c, row, day)
	if e.Rejected {
		return o.publishRate(c, "")
	}
	return nil
}

// publishRate broadcasts a place that is below the usual, and looks again in a day.
func (o *Acceptance) publishRate(c operators.Context, _ string) error {
	if p := o.decayedCounts(c).Mean(prior); p < UsualAcceptance {
		o.Acceptances.Publish(c, c.Key(), event.Acceptance{Location: c.Key(), Probability: p})
		o.publishTimer.Set(c, "", c.LogTime()+state.Day)
		return nil
	}
	o.Acceptances.Withdraw(c, c.Key())
	return nil
}

// decayedCounts sums the days' counts, decayed to today.
func (o *Acceptance) decayedCounts(r operators.Reader) Counts {
	return sumDays(r, o.days, func(d *AcceptanceDay) (yes, no int64) { return d.Accepted, d.Rejected })
}

func (o *Acceptance) answerAcceptance(r operators.Reader, _ *operators.NoQuestion) (*AcceptanceAnswer, error) {
	p := o.decayedCounts(r)
	if p == (Counts{}) {
		return nil, nil
	}
	return &AcceptanceAnswer{Location: r.Key(), Probability: p.Mean(prior), Accepted: p.For, Rejected: p.Against}, nil
}
