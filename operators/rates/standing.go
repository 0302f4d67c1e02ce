package rates

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// This file is the part of [Acceptance] that keeps the scores of a place and acts on them. score.go has their arithmetic.

// Standing is a place's evidence, and what has followed from it.
type Standing struct {
	Evidence Evidence   `v:"evidence"`
	Low      state.Time `v:"low"`    // since when it is broadcast as an [event.LowScore], or 0
	Alert    string     `v:"alert"`  // the id of its execution alert, until it recovers
	Review   state.Time `v:"review"` // when the timer is due
}

// Subject marks an order, receipt or case whose fault has been counted.
type Subject struct {
	Time state.Time `v:"time"`
}

// scoreOutcome adds a shipment or a rejection. It must come before the days count that too.
func (o *Acceptance) scoreOutcome(c operators.Context, e *event.PlaceServed) {
	if !operators.Scratch[policy.ScoresSwitch](c).IsOn(c, o.Policies) {
		return
	}
	s := o.readStanding(c, c.EventTime())
	age := s.Evidence.Day - dayOf(c.EventTime())
	if e.Rejected {
		s.Evidence.Accepted.add(age, 1, 1)
	} else {
		s.Evidence.Accepted.add(age, 1, 0)
		s.Evidence.addServed(age)
	}
	o.judgePlace(c, &s)
}

func (o *Acceptance) scoreObservation(c operators.Context, e *event.PlaceObserved) error {
	if e.Subject != 0 {
		row := e.Kind + operators.RowNumber(e.Subject)
		if o.subjects.Stored(c, row) != nil {
			return nil
		}
		o.subjects.Set(c, row, Subject{Time: c.EventTime()})
	}
	s := o.readStanding(c, c.EventTime())
	s.Evidence.addObservation(e, c.EventTime(), &policy.Scores(c, o.Policies).Scores.Execution)
	o.judgePlace(c, &s)
	return nil
}

// reviewPlace lets a place recover without events.
func (o *Acceptance) reviewPlace(c operators.Context, _ string) error {
	s := o.readStanding(c, c.LogTime())
	s.Review = 0
	o.judgePlace(c, &s)
	return nil
}

// readStanding returns the standing as of today. A new one begins at the given time. Once a day it takes
// shipments and rejections from the acceptance, which counts them while the policy is off too.
func (o *Acceptance) readStanding(r operators.Reader, begins state.Time) Standing {
	s, known := o.standings.Get(r, "")
	if !known {
		s.Evidence.Counted = begins
	}
	if today := dayOf(r.LogTime()); !known || today != s.Evidence.Day {
		s.Evidence.decayTo(today)
		n := o.decayedCounts(r)
		s.Evidence.Accepted = Tally{Cases: n.For + n.Against, Faults: n.Against}
	}
	return s
}

// nearlyPerfect is the score from which further recovery is not worth a daily review.
const nearlyPerfect = state.One * 99 / 100

// judgePlace acts on both scores and stores the standing. Scores change without events only at midnight.
// A place also recovers while the policy is off, so that no outdated mark comes into force with it.
func (o *Acceptance) judgePlace(c operators.Context, s *Standing) {
	p := policy.Scores(c, o.Policies)
	lowest := min(o.judgeService(c, s, &p.Scores.Service), o.judgeExecution(c, s, p))
	if midnight := state.Time(s.Evidence.Day+1) * state.Day; s.Review != midnight && (lowest < nearlyPerfect || s.Low != 0 || s.Alert != "") {
		s.Review = midnight
		o.reviewTimer.Set(c, "", midnight)
	}
	o.standings.Set(c, "", *s)
}

func (o *Acceptance) judgeService(c operators.Context, s *Standing, p *event.ServiceTargets) state.Decimal {
	score := multiplyFactors(s.Evidence.serviceTerms(p))
	switch low := score < p.Bar; {
	case low && s.Low == 0:
		s.Low = c.LogTime()
		o.LowScores.Publish(c, c.Key(), event.LowScore{Since: s.Low})
	case !low && s.Low != 0:
		s.Low = 0
		o.LowScores.Withdraw(c, c.Key())
	}
	return score
}

func (o *Acceptance) judgeExecution(c operators.Context, s *Standing, p *event.Policy) state.Decimal {
	targets, score := &p.Scores.Execution, state.One
	terms := s.Evidence.executionTerms(targets)
	if o.isStore(c) {
		score = multiplyFactors(terms)
	}
	switch {
	case score >= targets.Recovered:
		s.Alert = ""
	case score < targets.Bar && s.Alert == "" && p.Scores.Enabled:
		list := append([]event.ScoreTerm(nil), terms[:]...)
		alert := &event.ExecutionAlert{Location: c.Key(), Score: score, Bar: targets.Bar,
			Weakest: findWeakest(list), Terms: list, Policy: event.PolicyRef{Name: p.Name, Version: p.Version}}
		s.Alert = o.Alert.Emit(c, alertKeyPrefix+c.Key(), alert)
		o.AlertRegistered.Emit(c, s.Alert, &event.AlertRegistered{Alert: s.Alert, First: s.Alert, Execution: alert})
	}
	return score
}

// alertKeyPrefix keeps these alerts apart from those of exits and dock doors, which another stage numbers by location.
const alertKeyPrefix = "execution/"

func (o *Acceptance) isStore(r operators.Reader) bool {
	l := o.Locations.Get(r, r.Key())
	return l == nil || cmp.Or(l.ReadKind(r), "store") == "store"
}

// PlaceScores are the scores of a place with their terms.
type PlaceScores struct {
	Location     string          `v:"location"`
	Enabled      bool            `v:"enabled"`       // whether the policy is on; otherwise nothing follows from the scores
	Service      state.Decimal   `v:"service"`       // the service score
	ServiceBar   state.Decimal   `v:"service_bar"`   // the threshold of the service score
	RanksLast    bool            `v:"ranks_last"`    // as a source of orders, and no offer points to it
	Execution    state.Decimal   `v:"execution"`     // 1 if it is no store
	ExecutionBar state.Decimal   `v:"execution_bar"` // the threshold of the execution score
	Alert        string          `v:"alert"`         // the id of its execution alert, until it has recovered
	Policy       event.PolicyRef `v:"policy"`

	ServiceTerms   []event.ScoreTerm `v:"service_terms"`   // the terms of the service score
	ExecutionTerms []event.ScoreTerm `v:"execution_terms"` // none if it is no store
}

func (o *Acceptance) answerScores(r operators.Reader, _ *operators.NoQuestion) (*PlaceScores, error) {
	p := policy.Scores(r, o.Policies)
	if o.standings.Count(r)+o.days.Count(r) == 0 && o.Locations.Get(r, r.Key()) == nil {
		return nil, nil
	}
	s := o.readStanding(r, r.LogTime())
	service, execution := s.Evidence.serviceTerms(&p.Scores.Service), s.Evidence.executionTerms(&p.Scores.Execution)
	a := &PlaceScores{Location: r.Key(), Enabled: p.Scores.Enabled,
		Service: multiplyFactors(service), ServiceBar: p.Scores.Service.Bar, RanksLast: p.Scores.Enabled && s.Low != 0,
		Execution: state.One, ExecutionBar: p.Scores.Execution.Bar, Alert: s.Alert, Policy: event.PolicyRef{Name: p.Name, Version: p.Version},
		ServiceTerms: service[:]}
	if o.isStore(r) {
		a.Execution, a.ExecutionTerms = multiplyFactors(execution), execution[:]
	}
	return a, nil
}
