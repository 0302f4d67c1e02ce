package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/order/terms"
)

func (o *Allocation) answerOrder(r operators.Reader, q *Question) (*State, error) {
	order, known := o.readOrder(r)
	if !known {
		return nil, nil
	}
	head := &order.head
	a := &State{Order: r.Key(), State: head.State, Attempt: head.Attempt, Round: head.Round, Placed: head.Placed, Reserved: head.Reserved}
	var t terms.Terms
	head.readTerms(&t)
	a.storeTerms(&t)
	for _, l := range order.listLines(nil) {
		if l.Quantity == 0 { // removed by an edit
			continue
		}
		line := *l
		line.Former, line.Parts = nil, slices.Clone(line.Parts) // only late shipments need the former ones
		for i := range line.Parts {
			p := &line.Parts[i]
			p.Attempt, p.Decision = p.decidedBy(), 0
		}
		a.Lines = append(a.Lines, line)
	}
	if q.Explained {
		a.Decisions = o.renderDecisions(r, &order.head)
	}
	if a.Pickup != nil {
		order.describePickup(a.Pickup)
	}
	a.History, a.Parked, a.Imported = order.listHistory(), order.countParked(), order.head.extras().Imported
	return a, nil
}

func (o *Allocation) answerDecision(r operators.Reader, q *DecisionQuestion) (*DecisionState, error) {
	var found *Decision
	order, _ := o.readOrder(r)
	for _, d := range o.listDecisions(r, &order.head) {
		if q.ID == "" || d.ID == q.ID {
			found = d
		}
	}
	if found == nil {
		return nil, nil
	}
	return o.explainDecision(r, found, &order.head), nil
}

// Question asks for an order; the key is its number.
type Question struct {
	Explained bool `v:"explained" default:"true" doc:"with the decisions"`
}

// DecisionQuestion asks for a decision; the key is its order.
type DecisionQuestion struct {
	ID string `v:"id"` // decision id; empty: the latest kept one
}

// DecisionState answers a [DecisionQuestion].
type DecisionState struct {
	Order    string            `v:"order"`
	Decision DecisionRow       `v:"decision"`
	Lines    []LineExplanation `v:"lines"`
}
