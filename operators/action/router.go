package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// AlertRouter routes answers, which carry only a decision id, to the alert's customer. Its key
// is that id, under which every stage registers the alerts it emits. An answer that comes
// first waits for [EarlyAnswerKept] and is then dead-lettered.
type AlertRouter struct {
	Registered   operators.In[event.AlertRegistered]   `name:"alert.told" call:"registerAlert" shared:"true"`
	Acknowledged operators.In[event.AlertAcknowledged] `call:"routeAcknowledgement" topic:"interactions" key:"e.Alert"`
	Outcome      operators.In[event.AlertOutcome]      `call:"routeOutcome" topic:"interactions" key:"e.Alert"`
	Answered     operators.Out[event.AlertAnswered]    `name:"alert.answered"` // key customer
	Explain      operators.Query[AlertQuestion, Alert] `name:"stock" call:"queryStockAlert"`

	AnswerProposal operators.Out[event.ProposalAnswered] `name:"replenishment.answered" since:"feature.Worklists" shared:"true"` // key location

	Products  operators.Broadcast[event.Product]  `name:"products"`
	Locations operators.Broadcast[event.Location] `name:"locations"`

	owners      operators.Table[AlertOwner]          `name:"owners" lifetime:"AlertOwnerKept" opts:"main" erase:"remains"` // one row
	early       operators.Table[event.AlertAnswered] `name:"early" rows:"maxEarly" lifetime:"state.Day"`                   // answers that wait for the alert, by number
	expiryTimer operators.Timer                      `name:"nobody" call:"rejectEarlyAnswer"`                              // id: number
}

// AlertOwner is the customer of an alert, and the alert's first decision id.
type AlertOwner struct {
	Customer string `v:"customer"` // empty: it is about goods or identifiers
	First    string `v:"first"`

	// A stock alert has these instead.
	Stock     *event.StockAlert    `v:"stock" since:"feature.StockAlertLookup"`
	Sent      state.Time           `v:"sent" since:"feature.StockAlertLookup"`
	Answer    *event.AlertAnswered `v:"answer" since:"feature.StockAlertLookup"`
	Withdrawn bool                 `v:"withdrawn" since:"feature.StockAlertLookup"`

	Execution *event.ExecutionAlert `v:"execution" since:"feature.PlaceScores" rare:"true"` // in place of Stock

	WithdrawalReason string `v:"withdrawal_reason" since:"feature.ExitEvidence" rare:"true"` // of its last tags

	MasterData *event.MasterDataAlert `v:"master_data" since:"feature.SharedGTINs" rare:"true"` // in place of Stock
}

// hasAlert reports whether the alert itself is kept here, and not at a customer.
func (a *AlertOwner) hasAlert() bool {
	return a.Stock != nil || a.Execution != nil || a.MasterData != nil
}

const (
	// AlertOwnerKept is how long an alert can be answered; it equals [AlertsKept].
	AlertOwnerKept = 7 * state.Day
	// EarlyAnswerKept is how long an answer waits for its alert, which may be in another
	// group.
	EarlyAnswerKept = state.Hour
	// maxEarly is how many answers wait for an alert.
	//
	// Limit (customers): Acknowledgement and outcome events buffered per alert id while no alert with that id exists.
	// Beyond (refusal): The event is rejected with `alert_unknown`.
	maxEarly = 8
)

// Codes of answers that are refused.
const (
	// Dead letter: An acknowledgement or outcome references an unknown alert. Either the alert did not appear within an
	// hour, or 8 such events were already waiting for that alert.
	// Remedy: Fix the sender: `alert` must be the `id` of the record on `retail.alerts`.
	CodeAlertUnknown = "alert_unknown"
	// Dead letter: `outcome` is not `bought`, `declined`, `not_met` or `ignored`.
	// Remedy: Fix the sender.
	CodeOutcome = "alert_outcome_invalid"
)

// Outcomes of an alert.
const (
	OutcomeBought   = "bought"
	OutcomeDeclined = "declined"
	OutcomeNotMet   = "not_met" // the customer was not there
	OutcomeIgnored  = "ignored"
)

var outcomes = []string{OutcomeBought, OutcomeDeclined, OutcomeNotMet, OutcomeIgnored}

func (o *AlertRouter) registerAlert(c operators.Context, e *event.AlertRegistered) error {
	if e.Extended != nil || e.Withdrawn != nil {
		o.reviseStockAlert(c, e)
		return nil
	}
	owner := AlertOwner{Customer: e.Customer, First: e.First}
	if e.Stock != nil {
		owner = AlertOwner{Stock: fitStockAlert(c, e.Stock), Sent: c.LogTime()}
	} else if e.Execution != nil {
		owner = AlertOwner{Execution: e.Execution, Sent: c.LogTime()}
	} else if e.MasterData != nil {
		before, _ := o.owners.Get(c, "") // a renewal keeps the alert's time and answer
		owner = AlertOwner{MasterData: e.MasterData, Sent: cmp.Or(before.Sent, c.LogTime()), Answer: before.Answer}
	}
	o.owners.Set(c, "", owner)
	for n := range o.early.Count(c) {
		row := operators.RowNumber(uint64(n))
		a, _ := o.early.Get(c, row)
		o.forwardAnswer(c, &owner, a)
		o.early.Delete(c, row)
		o.expiryTimer.Clear(c, row)
	}
	return nil
}

func (o *AlertRouter) routeAcknowledgement(c operators.Context, e *event.AlertAcknowledged) error {
	return o.routeAnswer(c, event.AlertAnswered{Staff: e.Staff})
}

func (o *AlertRouter) routeOutcome(c operators.Context, e *event.AlertOutcome) error {
	if !slices.Contains(outcomes, e.Outcome) {
		return operators.Rejectf(CodeOutcome, "outcome %q is none of %v", e.Outcome, outcomes)
	}
	return o.routeAnswer(c, event.AlertAnswered{Staff: e.Staff, Outcome: e.Outcome})
}

func (o *AlertRouter) routeAnswer(c operators.Context, a event.AlertAnswered) error {
	if len(a.Staff) > event.MaxText {
		return operators.Rejectf(event.CodeName, "staff is %d bytes long, but the limit is %d; use a shorter id",
			len(a.Staff), event.MaxText)
	}
	if owner, known := o.owners.Get(c, ""); known {
		o.forwardAnswer(c, &owner, a)
		return nil
	}
	n := o.early.Count(c)
	if n >= maxEarly {
		return operators.Rejectf(CodeAlertUnknown,
			"no alert has this id, and %d responses are already waiting for the alert; check the id", n)
	}
	row := operators.RowNumber(uint64(n))
	o.early.Set(c, row, a)
	o.expiryTimer.Set(c, row, c.LogTime()+EarlyAnswerKept)
	return nil
}

// forwardAnswer sends an answer to the alert's customer, if it has one.
func (o *AlertRouter) forwardAnswer(c operators.Context, owner *AlertOwner, a event.AlertAnswered) {
	if owner.Customer == "" {
		o.answerStockAlert(c, a)
		return
	}
	a.Alert = owner.First
	o.Answered.Emit(c, owner.Customer, &a)
}

func (o *AlertRouter) rejectEarlyAnswer(c operators.Context, _ string) error {
	return operators.Rejectf(CodeAlertUnknown,
		"no alert has this id; set alert to the id of a record on the alerts topic")
}
