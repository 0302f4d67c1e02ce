package event

import "anabranch.dev/state"

// ActionAsked ("action.asked", whoever knows the customer → his actions) says
// that something happened that may call for an action.
type ActionAsked struct {
	Trigger  Fact
	Causes   []string // ids of the events that led to it, at most 16
	Portrait Portrait
	Rule     string   // it is a reminder, and only this rule is asked
	Again    bool     // it has waited, and what it counts for is counted
	Via      []string // names that have passed it on

	// Ranker stands for the portrait's Interests, Bought, Brands and Tastes if it is set: most
	// triggers are done with before anybody reads them. It is never stored; they are.
	Ranker Ranker
}

// Ranker fills in the ranked lists of a portrait, the same whenever and on whichever goroutine.
type Ranker interface{ Rank(p *Portrait) }

// CompletePortrait replaces the Ranker by its lists. Events are shared: call it on a copy.
func (e *ActionAsked) CompletePortrait() {
	if e.Ranker != nil {
		e.Ranker.Rank(&e.Portrait)
		e.Ranker = nil
	}
}

// Visit lists the fields of e, with its portrait complete.
func (e *ActionAsked) Visit(v state.Visitor) {
	if e.Ranker != nil {
		e = new(*e)
		e.CompletePortrait()
	}
	state.VisitStruct(v, "trigger", &e.Trigger)
	state.VisitStrings(v, "causes", &e.Causes)
	state.VisitStruct(v, "portrait", &e.Portrait)
	v.String("rule", &e.Rule)
	v.Bool("again", &e.Again)
	state.VisitStrings(v, "via", &e.Via)
}

// Reminder is a rule that is asked some time after what called for it.
type Reminder struct {
	Rule    string     `v:"rule"`
	Trigger Fact       `v:"trigger"`
	Causes  []string   `v:"causes"`
	Due     state.Time `v:"due"`    // log time
	Awaits  string     `v:"awaits"` // it is asked when this SKU is in stock again, and no more from Due on
	Owned   bool       `v:"owned"`  // it is dropped when what he bought comes back
}

// ActionOffered ("action.offered") asks somebody to do something for a customer.
type ActionOffered struct {
	Customer string      `v:"customer"`
	Action   string      `v:"action"` // tell_guide, ship_or_hold, welcome …
	To       Addressee   `v:"to"`
	Trigger  string      `v:"trigger"` // kind of fact
	Message  string      `v:"message"`
	Facts    ActionFacts `v:"facts"`
	Score    ActionScore `v:"score"`
	Rule     string      `v:"rule"`
	Policy   PolicyRef   `v:"policy"`
	Valid    state.Time  `v:"valid_until"`
	Causes   []string    `v:"causes"`
	Level    int64       `v:"level"` // how many were told before and did not react
	Alert    string      `v:"alert"` // decision id of the first telling, where this is another
}

// Addressee is who is asked: an employee, a role at a place, or the customer
// himself by a medium.
type Addressee struct {
	Role     string `v:"role"`
	Location string `v:"location"`
	Staff    string `v:"staff"`
	Medium   string `v:"medium"`
}

// ActionFacts are the facts that an action rests on, true when it was offered.
type ActionFacts struct {
	Viewed    []string     `v:"viewed"` // SKUs
	Tried     []string     `v:"tried"`
	SKU       string       `v:"sku"` // that it is about
	StockHere int64        `v:"stock_here"`
	Nearest   *StockNear   `v:"nearest"`
	Elsewhere []StockNear  `v:"elsewhere"` // nearest first, the first of them included
	Reason    string       `v:"reason"`
	Others    []ActionItem `v:"others"` // what else can be offered
	Order     string       `v:"order"`
	Case      string       `v:"case"`
	Promise   *Promise     `v:"promise"`
}

// ActionItem is an SKU beside the one that an action is about.
type ActionItem struct {
	SKU       string     `v:"sku"`
	New       bool       `v:"new"` // he has neither bought nor seen it
	StockHere int64      `v:"stock_here"`
	Nearest   *StockNear `v:"nearest"`
}

// StockNear is a place that has an SKU.
type StockNear struct {
	Location string `v:"location"`
	Pool     string `v:"pool"`
	ATP      int64  `v:"atp"`
	Metres   int64  `v:"distance_m"` // 0 where a position is not known
}

// Promise is what a customer can rely on when he orders now.
type Promise struct {
	By           state.Time `v:"by"`          // when he has the goods
	Returns      string     `v:"returns"`     // the nearest place that takes them back
	ReturnDays   int64      `v:"return_days"` // in which he may give them back
	WarrantyDays int64      `v:"warranty_days"`
}

// ActionScore is why this action came before others: priority is the product.
type ActionScore struct {
	Priority   state.Decimal `v:"priority"`
	Propensity state.Decimal `v:"propensity"`
	Context    state.Decimal `v:"context"`
	Value      state.Decimal `v:"value"`
	Lever      state.Decimal `v:"lever"`
}

// ActionSuppressed ("action.suppressed") is an action that was right and not
// allowed.
type ActionSuppressed struct {
	Customer string    `v:"customer"`
	Action   string    `v:"action"`
	Trigger  string    `v:"trigger"`
	Reason   string    `v:"reason"` // no_consent, opted_out, quiet_hours, frequency_cap, open_case, cool_down
	Cap      string    `v:"cap"`    // which one, where it is a frequency cap
	Rule     string    `v:"rule"`
	Policy   PolicyRef `v:"policy"`
	Causes   []string  `v:"causes"`
}

// ActionWithdrawn ("action.withdrawn") takes an offer back that has not been
// answered.
type ActionWithdrawn struct {
	Customer string   `v:"customer"`
	Action   string   `v:"action"`
	Alert    string   `v:"alert"`  // its decision id
	Reason   string   `v:"reason"` // bought, resolved, no_consent, opted_out
	Causes   []string `v:"causes"`
}

// AlertTold ("alert.told", whoever told it → alert) says whose an alert is: those
// who answer it know its decision id only.
type AlertTold struct {
	Alert    string `v:"alert"`
	Customer string `v:"customer"` // empty: it is about goods or identifiers
	First    string `v:"first"`    // the alert that it tells again; itself if none
}

// AlertAnswered ("alert.answered", alert → customer) says that somebody has taken
// care of an alert, or what came of it.
type AlertAnswered struct {
	Alert   string `v:"alert"` // the first telling
	Staff   string `v:"staff"`
	Outcome string `v:"outcome"` // of [AlertOutcome]; empty: acknowledged
}

// ActionLearned ("action.learned", customer → propensity) is how somebody has
// taken an action.
type ActionLearned struct {
	Action  string `v:"action"`
	Segment string `v:"segment"`
	Taken   bool   `v:"taken"`
}

// Propensity is how often customers of a segment take an action, as broadcast:
// what was counted, faded.
type Propensity struct {
	Action  string        `v:"action"`
	Segment string        `v:"segment"`
	For     state.Decimal `v:"for"`
	Against state.Decimal `v:"against"`
}

// Outcomes of records beside those of a line.
const (
	Partial  = "partial"  // a decision with failed lines and others
	Oversold = "oversold" // a stock level with a promise that the stock can't keep
)

// Outcome is what became of the order: allocated as a whole, backordered in
// part, [Partial], or failed.
func (e *AllocationDecided) Outcome() string {
	failed, backordered := 0, 0
	for i := range e.Lines {
		switch e.Lines[i].Outcome {
		case Failed:
			failed++
		case Backordered:
			backordered++
		}
	}
	switch {
	case failed == len(e.Lines):
		return Failed
	case failed > 0:
		return Partial
	case backordered > 0:
		return Backordered
	}
	return Allocated
}

// Outcome is [Oversold] if more is reserved than there is. Goods that are gone
// by a physical event are taken from orders in the same entry, so that a level
// shows it only for as long as their groups need to answer.
func (e *StockLevel) Outcome() string {
	if e.Reserved > e.OnHand {
		return Oversold
	}
	return ""
}

// Outcome is what has stopped the action.
func (e *ActionSuppressed) Outcome() string { return e.Reason }

// Triggers are the kinds of facts that may call for an action, in alphabetical order.
// Whoever looks around calls for nothing until he stops.
var Triggers = []string{
	"cart.added", "cart.removed", "checkout.started", "code.scanned", "consent.changed", "coupon.claimed", "coupon.redeemed",
	"customer.value", FactDistrictEntered, FactDistrictLeft, "feedback.given", "identity.linked", "order.cancelled", FactOrderFailed,
	"order.placed", "order.shipped", "product.favourited", "product.reviewed", "product.shared", "product.unfavourited",
	"return.received", "sale.completed", "service.contacted", "service.resolved", FactSessionEnded, "social.followed",
	"social.posted", "social.shared", "staff.assisted", "stock.asked", FactTriedOn, FactVisitEnded, FactVisitStarted,
}

// CustomerSucceeded ("customer.succeeded", whoever knows who is who → what is
// kept by customer id) says whose past counts for whom. It is addressed to both.
// Of two that say who a customer is the one with the higher version holds; a split says
// so of Former alone.
type CustomerSucceeded struct {
	Customer string `v:"customer"` // who goes on
	Former   string `v:"former"`   // an alias of his from now on
	Split    bool   `v:"split"`    // instead: Former is no alias any more, but another person
	Version  int64  `v:"version"`
}

// ContactsAsked ("contacts.asked", customer → customer) asks when somebody was
// approached, so that two who are one are not approached as two.
type ContactsAsked struct {
	Customer string `v:"customer"` // who asks
	Version  int64  `v:"version"`  // of the [CustomerSucceeded] that made him ask
}

// ContactsHanded ("contacts.handed", customer → customer) answers it, in parts.
type ContactsHanded struct {
	Customer string      `v:"customer"` // who was approached
	Version  int64       `v:"version"`  // of the question
	Last     bool        `v:"last"`     // nothing follows
	Contacts []Contact   `v:"contacts"`
	Causes   []ToldCause `v:"causes"`
	Awaited  []Awaited   `v:"awaited"` // whose contacts he has not got yet himself
	// Reminders are what is still to be asked about him.
	Reminders []Reminder `v:"reminders"`
	Zone      string     `v:"zone"` // time zone in which he was last, as far as known
	// Idle: he is an alias under which nothing can be taken back. Active: that is so no more.
	// Both may come unasked.
	Idle   bool `v:"idle" since:"2"`
	Active bool `v:"active" since:"2"`
}

// Contact is one time that a customer was approached.
type Contact struct {
	Alert     string     `v:"alert"` // decision id
	Action    string     `v:"action"`
	Marketing bool       `v:"marketing"`
	Time      state.Time `v:"time"` // log time
}

// ToldCause is a cause that somebody has been told of.
type ToldCause struct {
	Cause string     `v:"cause"`
	Time  state.Time `v:"time"` // log time
}

// Awaited is somebody whose contacts are on their way.
type Awaited struct {
	Customer string `v:"customer"`
	Version  int64  `v:"version"`
}

// OffersEnded ("offers.ended", customer → who is an alias of his) takes back what was
// offered under the other name and is out of date.
type OffersEnded struct {
	Reason   string    `v:"reason"`   // bought, resolved, no_consent
	SKUs     []string  `v:"skus"`     // that he has bought
	Case     string    `v:"case"`     // that is resolved
	Consents []Consent `v:"consents"` // all that he has said, if that is new
	Causes   []string  `v:"causes"`
	Names    []string  `v:"names"` // that have heard of it on the way here
}
