package event

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/state"
)

// ActionTriggered ("action.asked", home → action) reports a fact that may trigger an action.
type ActionTriggered struct {
	Trigger  Fact
	Causes   []string // ids of the events that led to it, at most 16
	Portrait CustomerProfile
	Rule     string   // set for a reminder: the only rule to evaluate
	Again    bool     // a retry: the trigger was counted already
	Via      []string // aliases that forwarded it

	// Ranker, if set, fills the portrait's Interests, Bought, Brands and Tastes on demand, since most
	// triggers never read them. The lists are stored, never the Ranker.
	Ranker Ranker
}

// Ranker fills in the ranked lists of a portrait, with the same result at any time and on any
// goroutine.
type Ranker interface {
	// Rank may keep memory in scratch for its next call, unless that is nil.
	Rank(p *CustomerProfile, scratch *any)
	// MostBytes is an upper bound of the lists' stored size.
	MostBytes() int
	// Pack returns bytes from which the same Ranker can be made, or "". They are fewer than MostBytes.
	Pack() string
}

// PurchaseWitness is a [Ranker] that can often tell of a recent purchase without ranking.
type PurchaseWitness interface {
	// HasBoughtSince is true only if Bought would begin with a purchase at or after t.
	HasBoughtSince(t state.Time) bool
}

// Complete implements operators.Lazy.
func (e *ActionTriggered) Complete() state.Visitable {
	e = new(*e)
	e.CompletePortrait(nil)
	return e
}

// CompletePortrait replaces the Ranker by its lists. Events are shared: call it on a copy.
func (e *ActionTriggered) CompletePortrait(scratch *any) {
	if e.Ranker != nil {
		e.Ranker.Rank(&e.Portrait, scratch)
		e.Ranker = nil
	}
}

// Visit lists the fields of e, with its portrait complete.
func (e *ActionTriggered) Visit(v state.Visitor) {
	if e.Ranker != nil {
		e = e.Complete().(*ActionTriggered)
	}
	state.VisitStruct(v, "trigger", &e.Trigger)
	state.VisitStrings(v, "causes", &e.Causes)
	state.VisitStruct(v, "portrait", &e.Portrait)
	v.String("rule", &e.Rule)
	v.Bool("again", &e.Again)
	state.VisitStrings(v, "via", &e.Via)
}

// Reminder is a rule that is evaluated some time after its trigger.
type Reminder struct {
	Rule    string     `v:"rule"`
	Trigger Fact       `v:"trigger"`
	Causes  []string   `v:"causes"`
	Due     state.Time `v:"due"`    // log time
	Awaits  string     `v:"awaits"` // SKU whose restocking fires it, until Due
	Owned   bool       `v:"owned"`  // dropped if the purchase is returned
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
	Level    int64       `v:"level"` // escalations so far
	Alert    string      `v:"alert"` // of an escalation: the first alert's decision id
}

// Addressee is who should act: an employee, a role at a location, or the customer over a medium.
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
	New       bool       `v:"new"` // neither bought nor viewed by the customer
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

// Promise is what a customer can rely on if they order now.
type Promise struct {
	By           state.Time `v:"by"`      // delivery time
	Returns      string     `v:"returns"` // the nearest place that takes them back
	ReturnDays   int64      `v:"return_days"`
	WarrantyDays int64      `v:"warranty_days"`
}

// ActionScore ranks an action. Priority is the product of the other terms.
type ActionScore struct {
	Priority   state.Decimal `v:"priority"`
	Propensity state.Decimal `v:"propensity"`
	Context    state.Decimal `v:"context"`
	Value      state.Decimal `v:"value"`
	Lever      state.Decimal `v:"lever"`
}

// ActionSuppressed ("action.suppressed") reports an action that applied but was not allowed.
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

// AlertRegistered ("alert.told", sender → alert) registers an alert's owner, since responses carry only
// its decision id.
type AlertRegistered struct {
	Alert    string `v:"alert"`
	Customer string `v:"customer"` // empty: it is about goods or identifiers
	First    string `v:"first"`    // the alert that it escalates, or itself

	Stock     *StockAlert   `v:"stock" since:"feature.StockAlertLookup"`    // of a stock alert: what it says
	Extended  *AlertRevised `v:"extended" since:"feature.StockAlertLookup"` // or how it has changed
	Withdrawn *AlertRevised `v:"withdrawn" since:"feature.StockAlertLookup"`

	Execution *ExecutionAlert `v:"execution" since:"feature.PlaceScores" rare:"true"` // in place of Stock
}

// RegisterStockAlert returns the registration of a stock alert that has been sent, as a level has it.
func RegisterStockAlert(level uint8, id string, a *StockAlert) *AlertRegistered {
	if level < feature.StockAlertLookup {
		a = nil
	}
	return &AlertRegistered{Alert: id, First: id, Stock: a}
}

// AlertAnswered ("alert.answered", alert → customer) says that somebody has taken
// care of an alert, or what came of it.
type AlertAnswered struct {
	Alert   string `v:"alert"` // the first alert of its escalation
	Staff   string `v:"staff"`
	Outcome string `v:"outcome"` // of [AlertOutcome]; empty: acknowledged
}

// ActionLearned ("action.learned", customer → propensity) reports whether a customer accepted an
// action.
type ActionLearned struct {
	Action  string `v:"action"`
	Segment string `v:"segment"`
	Taken   bool   `v:"taken"`
}

// Propensity is the broadcast, decayed count of how often a segment accepts an action.
type Propensity struct {
	Action  string        `v:"action"`
	Segment string        `v:"segment"`
	For     state.Decimal `v:"for"`
	Against state.Decimal `v:"against"`
}

// Outcome is the reason for the suppression.
func (e *ActionSuppressed) Outcome() string { return e.Reason }

// Triggers are the kinds of facts that may trigger an action, sorted. Browsing triggers nothing
// until the session ends.
var Triggers = []string{
	"cart.added", "cart.removed", "checkout.started", "code.scanned", "consent.changed", "coupon.claimed", "coupon.redeemed",
	"customer.value", FactDistrictEntered, FactDistrictLeft, "feedback.given", "identity.linked", "order.cancelled", FactOrderFailed,
	"order.placed", "order.shipped", "product.favourited", "product.reviewed", "product.shared", "product.unfavourited",
	"return.received", "sale.completed", "service.contacted", "service.resolved", FactSessionEnded, "social.followed",
	"social.posted", "social.shared", "staff.assisted", "stock.asked", FactTraitsChanged, FactTriedOn, FactVisitEnded, FactVisitStarted,
}

// CustomerSucceeded ("customer.succeeded", home → stages keyed by customer id) reports a merge or
// split to both ids. The higher version wins; a split applies to Former only.
type CustomerSucceeded struct {
	Customer string `v:"customer"` // the survivor
	Former   string `v:"former"`   // an alias from now on
	Split    bool   `v:"split"`    // instead: Former is no alias any more, but another person
	Version  int64  `v:"version"`
}

// ContactsRequested ("contacts.asked", customer → customer) requests an alias's contact history, so
// that merged customers share their caps.
type ContactsRequested struct {
	Customer string `v:"customer"` // who asks
	Version  int64  `v:"version"`  // of the [CustomerSucceeded] that caused the request
}

// ContactsTransferred ("contacts.handed", customer → customer) answers [ContactsRequested], in parts.
type ContactsTransferred struct {
	Customer string         `v:"customer"` // who was approached
	Version  int64          `v:"version"`  // of the question
	Last     bool           `v:"last"`     // nothing follows
	Contacts []Contact      `v:"contacts"`
	Causes   []AlertedCause `v:"causes"`
	Awaited  []Awaited      `v:"awaited"` // aliases whose contacts the sender still awaits
	// Reminders are the pending ones.
	Reminders []Reminder `v:"reminders"`
	Zone      string     `v:"zone"` // last known time zone
	// Idle: the alias has no offer left to withdraw. Active: it has one again. Both may come
	// unrequested.
	Idle   bool `v:"idle" since:"feature.IdleAliases"`
	Active bool `v:"active" since:"feature.IdleAliases"`

	Offered []OfferedItem `v:"offered" since:"feature.Recommendations" rare:"true"`
}

// Contact is one time that a customer was approached.
type Contact struct {
	Alert     string     `v:"alert"` // decision id
	Action    string     `v:"action"`
	Marketing bool       `v:"marketing"`
	Time      state.Time `v:"time"` // log time
}

// AlertedCause is a cause that has led to an alert.
type AlertedCause struct {
	Cause string     `v:"cause"`
	Time  state.Time `v:"time"` // log time
}

// Awaited is somebody whose contacts are on their way.
type Awaited struct {
	Customer string `v:"customer"`
	Version  int64  `v:"version"`
}

// OffersEnded ("offers.ended", customer → alias) withdraws outdated offers made under the alias.
type OffersEnded struct {
	Reason   string    `v:"reason"`   // bought, resolved, no_consent
	SKUs     []string  `v:"skus"`     // bought
	Case     string    `v:"case"`     // that is resolved
	Consents []Consent `v:"consents"` // all consents, if they changed
	Causes   []string  `v:"causes"`
	Names    []string  `v:"names"` // aliases that forwarded it
}
