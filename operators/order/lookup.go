package order

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// reader answers the lookups that need only an order's rows.
type reader struct {
	tables      orderrow.Tables
	parking     *intake.Parking
	decisionLog *decisionLog
	inspector   deadline.Inspector
	deadlines   deadline.Planner // to be copied, since a planner remembers

	shipmentList *shipmentList
	returnList   *returnList

	Policies operators.Broadcast[event.Policy]
}

// readOrder returns the rows of a query's order, which are empty unless it is known.
func (o *reader) readOrder(r operators.Reader) (_ *orderrow.Rows, known bool) {
	rows := new(orderrow.Rows)
	rows.Bind(new(orderrow.Head), o.tables)
	return rows, rows.Load(nil, r, 0)
}

func (o *reader) listDeadlines(r operators.Reader) []orderrow.Deadline {
	rows, _ := o.readOrder(r)
	return o.planDeadlines(r, rows)
}

func (o *reader) planDeadlines(r operators.Reader, rows *orderrow.Rows) []orderrow.Deadline {
	planner := o.deadlines
	planner.Policy, planner.Allocation = policy.Deadlines(r, o.Policies), policy.Allocation(r, o.Policies).Allocation
	planner.UseLevel(operators.LevelOf(r))
	return planner.ListDeadlines(r, rows)
}

func (o *reader) answerOrder(r operators.Reader, q *Question) (*orderrow.State, error) {
	order, known := o.readOrder(r)
	if !known {
		return nil, nil
	}
	head := order.Head
	a := &orderrow.State{Order: r.Key(), State: head.Phase, Attempt: head.Attempt, Round: head.Round, Placed: head.Placed, Reserved: head.Reserved}
	var t terms.Terms
	head.ReadTerms(&t)
	a.StoreTerms(&t)
	for _, l := range order.ListLines(nil) {
		if l.Quantity == 0 { // removed by an edit
			continue
		}
		line := *l
		line.Former, line.Parts = nil, slices.Clone(line.Parts) // only late shipments need the former ones
		line.Shares = nil
		for i := range line.Parts {
			p := &line.Parts[i]
			p.Attempt, p.Decision = p.DecidedBy(), 0
			p.Since, p.Planned, p.Service = 0, 0, "" // the deadlines show what follows from them
		}
		a.Lines = append(a.Lines, line)
	}
	if q.Explained {
		a.Decisions = o.decisionLog.renderDecisions(r, order.Head)
	}
	if a.Pickup != nil {
		describePickup(order, a.Pickup)
	}
	a.History, a.Parked, a.Imported = order.ListHistory(), o.parking.CountParked(r), order.Head.ReadExtras().Imported
	a.Deadlines = o.planDeadlines(r, order)
	// The stored hold outlasts the order's last open unit, so that reopening it or voiding a shipment resumes no work.
	if slices.ContainsFunc(a.Lines, func(l orderrow.Line) bool { return l.IsOpen() }) {
		a.Hold = head.ReadExtras().Hold
	}
	if operators.LevelOf(r) >= feature.Parcels {
		a.Shipments, a.Returns = o.shipmentList.listShipments(r, order), o.returnList.listReturns(r)
	}
	a.Risks = o.inspector.FindRisks(r, head, order.CopyLines()).Risks
	return a, nil
}

// answerLines gives only the lines, and includes their former places.
func (o *reader) answerLines(r operators.Reader, _ *operators.NoQuestion) (*orderrow.State, error) {
	order, _ := o.readOrder(r)
	return &orderrow.State{Lines: order.CopyLines()}, nil
}

func (o *Allocation) answerDecision(r operators.Reader, q *DecisionQuestion) (*DecisionState, error) {
	var found *explanation.Decision
	order, _ := o.reader.readOrder(r)
	id := q.ID
	if further := o.furtherIDs.Stored(r, id); further != nil {
		id = further.First
	}
	for _, d := range o.decisionLog.listDecisions(r, order.Head) {
		if id == "" || d.ID == id {
			found = d
		}
	}
	if found == nil {
		return nil, nil
	}
	a := o.decisionLog.explainDecision(r, found, order.Head)
	if q.WhyNot != "" {
		a.WhyNot = explainLoss(o, r, a, q.WhyNot)
	}
	return a, nil
}

// Question asks for an order; the key is its number.
type Question struct {
	Explained bool `v:"explained" default:"true" doc:"include the sourcing decisions"`
}

// DecisionQuestion asks for a decision; the key is its order.
type DecisionQuestion struct {
	ID string `v:"id"` // decision id; empty: the latest kept one

	WhyNot string `v:"why_not" since:"feature.PlaceSearch" rare:"true"` // a location
}

// DecisionState answers a [DecisionQuestion].
type DecisionState struct {
	Order    string                        `v:"order"`
	Decision explanation.DecisionRow       `v:"decision"` // the decision
	Lines    []explanation.LineExplanation `v:"lines"`    // the explanation of each line

	WhyNot *explanation.WhyNot `v:"why_not" since:"feature.PlaceSearch" rare:"true"` // if the question names a location
}

// describePickup adds where the order's pickup stands.
func describePickup(w *orderrow.Rows, s *orderrow.PickupState) {
	s.Location, s.State = w.Head.ReadExtras().Store, describeFate(w, event.ChangeCollected)
	if w.HasPicked() {
		s.State = event.ChangePicking
		if w.ReadProgress(s.Location).Ready && !w.HasLeg(orderrow.ToBeSent) {
			s.State, s.CollectBy = event.ChangeReady, w.Head.Expiry
		}
	}
	if w.HasLeg(orderrow.OnItsWay) {
		s.State = event.ChangeSentToStore
	}
}

// Deciding is the state of a pickup or reservation while an attempt runs.
const Deciding = "deciding"

// describeFate sums up the order's goods in a word. gone is that for units that have left.
func describeFate(w *orderrow.Rows, gone string) string {
	var all orderrow.Line
	for _, l := range w.ListLines(nil) {
		if !l.WithoutStock {
			all.Backordered, all.Expired, all.Shipped, all.Cancelled = all.Backordered+l.Backordered, all.Expired+l.Expired, all.Shipped+l.Shipped, all.Cancelled+l.Cancelled
		}
	}
	switch {
	case !w.Head.IsDecided():
		return Deciding
	case w.Head.Reserved > 0:
		return "reserved"
	case all.Backordered > 0:
		return event.Backordered
	case all.Shipped > 0:
		return gone
	case all.Expired > 0:
		return reasonExpired
	case all.Cancelled > 0:
		return reasonCancelled
	}
	return event.Failed
}

// ReservationQuestion asks for a reservation; the key is [ReservationPrefix] and its number.
type ReservationQuestion struct {
	Explained bool `v:"explained" doc:"include the sourcing decisions"`
}

// ReservationState answers a [ReservationQuestion].
type ReservationState struct {
	Reservation string                    `v:"reservation"`
	Owner       string                    `v:"owner"`     // who made the reservation
	State       string                    `v:"state"`     // deciding, reserved, taken_over, expired, cancelled or failed
	Expires     state.Time                `v:"expires"`   // when the reservation expires
	Complete    bool                      `v:"complete"`  // every unit is reserved or taken over
	Lines       []ReservedLine            `v:"lines"`     // the reservation's lines
	Decisions   []explanation.DecisionRow `v:"decisions"` // the sourcing decisions; empty unless `explained` is set
}

// ReservedLine is one line of a reservation.
type ReservedLine struct {
	Line      int64        `v:"line"`
	SKU       string       `v:"sku"`
	Quantity  int64        `v:"quantity"`
	Reserved  int64        `v:"reserved"`   // the units that are still reserved
	TakenOver int64        `v:"taken_over"` // the units that orders have taken over
	Failed    int64        `v:"failed"`     // the units that could not be reserved
	Parts     []event.Part `v:"parts"`      // the reserved units, by location
}

func (o *reader) answerReservation(r operators.Reader, q *ReservationQuestion) (*ReservationState, error) {
	order, known := o.readOrder(r)
	if !known || !order.Head.IsReservation() {
		return nil, nil
	}
	a := &ReservationState{Reservation: strings.TrimPrefix(r.Key(), ReservationPrefix), Owner: order.Head.ReadExtras().Owner,
		State: describeFate(order, reasonTakenOver), Expires: order.Head.PromisedBy, Complete: true}
	if o.parking.CountParked(r) > 0 {
		a.State = Deciding
	}
	for _, l := range slices.DeleteFunc(order.ListLines(nil), func(l *orderrow.Line) bool { return l.Quantity == 0 }) {
		line := ReservedLine{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity, Reserved: l.Reserved() + l.Unshipped, TakenOver: l.Shipped, Failed: l.Failed}
		for _, p := range l.Parts {
			line.Parts = append(line.Parts, p.Place())
		}
		a.Lines, a.Complete = append(a.Lines, line), a.Complete && line.Reserved+line.TakenOver == l.Quantity
	}
	if q.Explained {
		a.Decisions = o.decisionLog.renderDecisions(r, order.Head)
	}
	return a, nil
}
