package response

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Learner keeps the sums of one rule, and broadcasts its model. It also keeps the rule's daily totals for reports.
// Its key is a [Key].
type Learner struct {
	Observed operators.In[Observation]    `name:"response.observed" call:"countObservation"`
	Models   operators.Publication[Model] `name:"response_models" since:"feature.ResponseModels"` // row: [Key]

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	sums operators.Table[Sums] `name:"sums" rows:"1"`

	days   operators.Table[DaySum]  `name:"days" lifetime:"DaysKept*state.Day" opts:"piecemeal"`   // row: day and a hash
	groups operators.Table[DaySum]  `name:"groups" lifetime:"DaysKept*state.Day" opts:"piecemeal"` // likewise
	zones  operators.Table[DayZone] `name:"zones" lifetime:"DaysKept*state.Day" opts:"piecemeal"`  // row: days since 1970

	publishTimer operators.Timer `name:"publish" call:"publishModel"`
	idleTimer    operators.Timer `name:"idle" call:"deleteModel"`
}

// Observation ("response.observed", action → response) counts an offer that has expired, or corrects that count.
// It does not name the customer.
type Observation struct {
	Rule        string        `v:"rule"`
	Action      string        `v:"action"`
	Features    []Feature     `v:"features"`
	Offered     state.Time    `v:"offered"`
	Counted     state.Time    `v:"counted"`     // the log time at which the offer was first counted
	Predicted   state.Decimal `v:"predicted"`   // the offer's propensity
	Probability state.Decimal `v:"probability"` // with which the offer was chosen
	Offers      int64         `v:"offers"`      // the change of the count: 1, 0 or -1
	Responses   int64         `v:"responses"`   // likewise
}

const (
	// PublishDelay is how long observations are collected before the model is fitted and broadcast.
	PublishDelay = state.Minute
	// IdleModelKept removes the model of a rule that was deleted or renamed.
	//
	// Limit (retention): The response model of an action rule that makes no offers.
	// Beyond: The rule starts again from its `propensity`.
	IdleModelKept = 180 * state.Day
)

func (o *Learner) countObservation(c operators.Context, e *Observation) error {
	s := &Sums{Rule: e.Rule, Action: e.Action}
	if stored := o.sums.Stored(c, ""); stored != nil {
		s = stored.cloneSums()
	}
	factor := s.Memory.advanceDay(c.LogTime())
	if factor != state.One {
		s.scaleSums(factor)
	}
	replaced := s.addObservation(e)
	operators.CountForgotten(c, "response_features", replaced)
	if !s.IsChanged {
		s.IsChanged = true
		o.publishTimer.Set(c, "", c.LogTime()+PublishDelay)
	}
	o.sums.Put(c, "", s)
	o.addToDays(c, e)
	return nil
}

func (o *Learner) publishModel(c operators.Context, _ string) error {
	stored := o.sums.Stored(c, "")
	if stored == nil {
		return nil
	}
	s := stored.cloneSums()
	s.IsChanged = false
	o.Models.Publish(c, c.Key(), s.fitModel())
	o.sums.Put(c, "", s)
	o.idleTimer.Set(c, "", c.LogTime()+IdleModelKept)
	return nil
}

func (o *Learner) deleteModel(c operators.Context, _ string) error {
	o.sums.Delete(c, "")
	o.Models.Withdraw(c, c.Key())
	return nil
}
