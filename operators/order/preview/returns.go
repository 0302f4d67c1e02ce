package preview

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/state"
)

// ReturnQuery is the name under which the stage of orders answers a [ReturnQuestion].
const ReturnQuery = "return"

// Why a return would wait. These are no codes of dead letters.
const (
	ReasonNotShipped = "not_shipped"
	ReasonOrderBusy  = "order_busy"
)

// ReturnQuestion asks what a return would do. The key is its [order.ReturnKey].
type ReturnQuestion struct {
	Return event.ReturnReceived `v:"return"`
	Now    state.Time           `v:"now"` // see [operators.NewDryRun]
}

// ReturnAnswer has the verdict, unless it has a claim. Then the receipt decides; see [till.ReturnQuestion].
type ReturnAnswer struct {
	Verdict till.ReturnVerdict  `v:"verdict"`
	Claim   *till.ReturnClaimed `v:"claim"`
}

// returnRun is a dry run that notes whether the order parks the return.
type returnRun struct {
	*operators.Overlay
	isParked, awaitsShipment bool
}

// SetRow implements [operators.Context].
func (r *returnRun) SetRow(t *state.Table, key string, value state.Visitable) {
	if parked, isParked := value.(*intake.Parked); isParked {
		r.isParked, r.awaitsShipment = true, r.awaitsShipment || parked.IsSetAside
	}
	r.Overlay.SetRow(t, key, value)
}

func (o *Operator) answerReturn(r operators.Reader, q *ReturnQuestion) (*ReturnAnswer, error) {
	if q.Return.Order != "" {
		known, err := o.readOrder(r, &order.Question{})
		if err != nil {
			return nil, err
		}
		if known == nil {
			return refuseReturn(order.CodeOrderUnknown, "there is no order with this number"), nil
		}
	}
	run := &returnRun{Overlay: operators.NewOverlay(r, q.Now)}
	verdict, err := till.JudgeReturn(r, o.Returned.Handle(run, &q.Return))
	switch {
	case err != nil || verdict.Code != "":
		return &ReturnAnswer{Verdict: verdict}, err
	case run.awaitsShipment:
		return refuseReturn(ReasonNotShipped, "the goods have not been reported as shipped or collected"), nil
	case run.isParked:
		return refuseReturn(ReasonOrderBusy, "the order is being sourced; check again in a moment"), nil
	}
	answer := new(ReturnAnswer)
	for _, sent := range run.Emitted {
		if claim, isClaim := sent.Event.(*till.ReturnClaimed); isClaim {
			answer.Claim = claim
		}
	}
	return answer, nil
}

func refuseReturn(code, detail string) *ReturnAnswer {
	return &ReturnAnswer{Verdict: till.ReturnVerdict{Code: code, Detail: detail}}
}
