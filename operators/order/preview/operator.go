package preview

import (
	"errors"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// Query is the name under which the stage of orders answers a [Question].
const Query = "preview"

// Question asks what an intervention would do. The key is the order's number.
type Question struct {
	Intervention event.OrderIntervened        `v:"intervention"`
	Now          state.Time                   `v:"now"`   // see [operators.NewDryRun]
	Stock        []event.AvailabilityAnswered `v:"stock"` // the answers to the questions of all earlier turns
	Capacities   []event.AvailabilityAnswered `v:"capacities"`
}

// Answer has the order as it would be, a refusal, or the questions that must be answered first. It is empty while
// the order is busy with another event.
type Answer struct {
	Order      *orderrow.State               `v:"order"`
	Code       string                        `v:"code"`
	Detail     string                        `v:"detail"`
	Stock      []event.AvailabilityRequested `v:"stock"`
	Capacities []event.AvailabilityRequested `v:"capacities"`
}

// Operator is the operator of orders with two more queries. It uses only that operator's ports.
type Operator struct {
	*order.Allocation
	orderQuery *operators.QueryPort
}

// Extend adds previews to an operator that has not been attached yet.
func Extend(orders *order.Allocation) *Operator { return &Operator{Allocation: orders} }

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	o.Allocation.Declare(d)
	o.orderQuery = d.Queries[slices.IndexFunc(d.Queries, func(q *operators.QueryPort) bool { return q.Name == "order" })]
	operators.Answers(d, Query, o.answerPreview)
	operators.Answers(d, ReturnQuery, o.answerReturn)
}

func (o *Operator) answerPreview(r operators.Reader, q *Question) (*Answer, error) {
	before, err := o.readOrder(r, &order.Question{})
	switch {
	case before == nil || err != nil:
		return nil, err
	case before.State != orderrow.Decided || before.Parked > 0:
		return new(Answer), nil
	}
	t := &turn{orders: o.Allocation, run: &run{Overlay: operators.NewOverlay(r, q.Now)}, question: q}
	err = t.applyIntervention(len(before.Lines))
	if refusal, isRefused := errors.AsType[*operators.Rejection](err); isRefused {
		return &Answer{Code: refusal.Code, Detail: refusal.DetailAt(operators.LevelOf(r))}, nil
	}
	if err != nil || len(t.answer.Stock)+len(t.answer.Capacities) > 0 {
		return &t.answer, err
	}
	after, err := o.readOrder(t.run, &order.Question{Explained: true})
	if err != nil || after.State != orderrow.Decided {
		return new(Answer), err
	}
	return &Answer{Order: after}, nil
}

// readOrder returns nil for an order that is not known.
func (o *Operator) readOrder(r operators.Reader, q *order.Question) (*orderrow.State, error) {
	answer, err := o.orderQuery.Ask(r, q)
	s, _ := answer.(*orderrow.State)
	return s, err
}

// turn takes an order as far as the answers of one [Question] allow.
type turn struct {
	orders   *order.Allocation
	run      *run
	question *Question
	answer   Answer
}

func (t *turn) applyIntervention(lines int) error {
	if lines > order.MaxQuoteLines { // the run holds up its group
		return operators.Rejectf(event.CodeLines, "%d lines, at most %d in a preview", lines, order.MaxQuoteLines)
	}
	err := t.orders.Intervened.Handle(t.run, &t.question.Intervention)
	for next := 0; err == nil; {
		switch {
		case next < len(t.run.Emitted):
			err = t.reply(t.run.Emitted[next])
			next++
		case t.run.nextStep != nil:
			err = t.run.takeStep()
		default:
			return nil
		}
	}
	return err
}

// reply answers what the order has sent, as its receiver would.
func (t *turn) reply(sent operators.Emitted) error {
	o := t.orders
	switch e := sent.Event.(type) {
	case *event.AvailabilityRequested:
		to, known, missing := o.StockAnswered, t.question.Stock, &t.answer.Stock
		if sent.Port == o.AskCapacity.OutPort {
			to, known, missing = o.CapacityAnswered, t.question.Capacities, &t.answer.Capacities
		}
		reply := order.ReplyOrAsk(e, t.run.Now, known, missing)
		if reply != nil {
			return to.Handle(t.run, reply)
		}
	case *event.HoldRequested:
		grant := &event.HoldAnswered{Order: e.Order, Attempt: e.Attempt, Round: e.Round, Resource: e.Resource, Granted: true}
		if sent.Port == o.HoldCapacity.OutPort {
			return o.CapacityHeld.Handle(t.run, grant)
		}
		return o.StockHeld.Handle(t.run, grant)
	case *event.OrderChanged:
		if e.Change == event.ChangeNotMoved {
			return &operators.Rejection{Code: order.CodeInterventionRefused, Detail: "the order would stay as it is: " + e.Because}
		}
	}
	return nil
}
