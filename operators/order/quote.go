package order

import (
	"errors"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A quote places the order in a dry run, so that it can't differ from the decision that the same order would get.
// A query reads only one key. The answer therefore lists what the order would have asked SKUs and capacities, and
// the asker comes back with their answers, until nothing is missing. Each turn places the order again, unless it has a [orderrow.QuoteState].

// MaxQuoteLines bounds a quote's lines, the parts of bundles included. Each may cost a query.
//
// Limit (orders): Lines per quote, including bundle components.
// Beyond (refusal): The quote is rejected with `too_many_lines`.
const MaxQuoteLines = 256

// QuoteQuestion asks what an order would get. It may be asked of any key.
type QuoteQuestion struct {
	Order      event.OrderPlaced            `v:"order"`
	Now        state.Time                   `v:"now"`      // see [operators.NewDryRun]
	Reserved   []ReservedLine               `v:"reserved"` // of the reservation that the order names
	Stock      []event.AvailabilityAnswered `v:"stock"`
	Capacities []event.AvailabilityAnswered `v:"capacities"`

	State *orderrow.QuoteState `v:"state" since:"feature.PlaceSearch" rare:"true"` // of the last answer. The lists then answer only its questions
}

// QuoteAnswer has a quote, a refusal, or the questions that must be answered first.
type QuoteAnswer struct {
	Quote      *Quote                        `v:"quote"`
	Code       string                        `v:"code"`
	Detail     string                        `v:"detail"`
	Stock      []event.AvailabilityRequested `v:"stock"`
	Capacities []event.AvailabilityRequested `v:"capacities"`

	State *orderrow.QuoteState `v:"state" since:"feature.PlaceSearch" rare:"true"`
}

// Quote is the decision that an order would get.
type Quote struct {
	Outcome    string              `v:"outcome"`    // allocated, backordered, partial or failed
	At         state.Time          `v:"at"`         // when the quote was made
	Lines      []event.DecidedLine `v:"lines"`      // how each line would be allocated
	Deliveries []event.Delivery    `v:"deliveries"` // the deliveries that would be planned
	Cost       event.Cost          `v:"cost"`       // the cost of the plan
	Because    string              `v:"because"`
	Policy     event.PolicyRef     `v:"policy"`
}

func (o *Allocation) answerQuote(r operators.Reader, q *QuoteQuestion) (*QuoteAnswer, error) {
	run := quoter{operators.NewEmptyOverlay(r, q.Now), o}
	a := new(QuoteAnswer)
	var err error
	if q.State == nil {
		err = run.beginQuote(q.Order)
	} else {
		run.resumeQuote(q)
		q = &QuoteQuestion{} // its answers are used up
	}
	for i := 0; err == nil && i < len(run.Emitted); i++ {
		run.replyInQuote(run.Emitted[i], q, a)
	}
	if refusal, refused := errors.AsType[*operators.Rejection](err); refused {
		return &QuoteAnswer{Code: refusal.Code, Detail: refusal.DetailAt(operators.LevelOf(r))}, nil
	}
	if a.Quote == nil {
		a.State = run.openQuote().rows.SuspendQuote()
	}
	return a, err
}

// quoter places an order that sees only the rows which it writes itself.
type quoter struct {
	*operators.Overlay
	orders *Allocation
}

// openQuote is [Allocation.openOrder] for a quote. A quote is not counted in reports, has no search for the shadow
// policy, never pauses, and gets its whole decision in one record.
func (run quoter) openQuote() *Order {
	order, _ := run.orders.openOrder(run.Overlay)
	order.isQuote = true
	return order
}

func (run quoter) beginQuote(placed event.OrderPlaced) error {
	order := run.openQuote()
	resolved, err := order.placer.checkOrder(new(terms.Of(&placed)))
	if lines := max(len(placed.Lines), len(resolved)); lines > MaxQuoteLines { // before the run, which holds up its group
		return operators.Rejectf(event.CodeLines, "%d lines, at most %d in a quote", lines, MaxQuoteLines)
	}
	if err != nil {
		return err
	}
	return order.placeFirst(&placed)
}

func (run quoter) resumeQuote(q *QuoteQuestion) {
	run.openQuote().rows.ResumeQuote(q.State)
	for _, reply := range q.Stock {
		run.openQuote().takeAnswer(answer{orderrow.KindStock + reply.Resource, withoutUndecided(reply)})
	}
	for _, reply := range q.Capacities {
		run.openQuote().takeAnswer(answer{orderrow.KindCapacity + reply.Resource, withoutUndecided(reply)})
	}
}

// replyInQuote answers what the order has sent, as its receiver would. Every claim is granted.
func (run quoter) replyInQuote(sent operators.Emitted, q *QuoteQuestion, a *QuoteAnswer) {
	kind, known, missing := orderrow.KindStock, q.Stock, &a.Stock
	if sent.Port == run.orders.AskCapacity.OutPort || sent.Port == run.orders.HoldCapacity.OutPort {
		kind, known, missing = orderrow.KindCapacity, q.Capacities, &a.Capacities
	}
	switch e := sent.Event.(type) {
	case *event.AvailabilityRequested:
		reply := ReplyOrAsk(e, run.Now, known, missing)
		if reply != nil {
			run.openQuote().takeAnswer(answer{kind + e.Resource, reply})
		}
	case *event.HoldRequested:
		run.openQuote().takeAnswer(answer{kind + e.Resource, &event.HoldAnswered{Attempt: e.Attempt, Round: e.Round, Granted: true}})
	case *event.HandoverRequested:
		reply, wanted := &event.HandedOver{Reservation: sent.Key}, trade.SumBySKU(e.Lines)
		for _, l := range q.Reserved {
			for _, p := range l.Parts {
				part := event.HoldPart{Location: p.Location, Pool: p.Pool, Quantity: min(p.Quantity, wanted[l.SKU])}
				wanted[l.SKU] -= part.Quantity
				reply.Parts = append(reply.Parts, event.HandedPart{SKU: l.SKU, Part: part})
			}
		}
		run.openQuote().takeHandover(reply)
	case *event.AllocationDecided:
		a.Quote = &Quote{Outcome: e.Outcome(), At: run.Now, Lines: e.Lines, Deliveries: e.Deliveries, Cost: e.Cost, Because: e.Because, Policy: e.Policy}
	}
}

// ReplyOrAsk returns the known answer to a question that an order has sent in a dry run. If there is none, it adds the
// question to the missing ones and returns nil.
func ReplyOrAsk(e *event.AvailabilityRequested, now state.Time, known []event.AvailabilityAnswered,
	missing *[]event.AvailabilityRequested) *event.AvailabilityAnswered {
	for _, a := range known {
		if a.Resource == e.Resource && a.Attempt == e.Attempt && a.Round == e.Round {
			return withoutUndecided(a)
		}
	}
	e.Now = now
	*missing = append(*missing, *e)
	return nil
}

// withoutUndecided copies an answer for a dry run, which can't wait for what other orders will release.
func withoutUndecided(reply event.AvailabilityAnswered) *event.AvailabilityAnswered {
	reply.Places = slices.Clone(reply.Places)
	for i := range reply.Places {
		reply.Places[i].Undecided = 0
	}
	return &reply
}
