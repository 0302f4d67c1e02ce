package event

import (
	"anabranch.dev/internal/lib/feature"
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

	Complaint *Complaint // of a service contact: the goods that it is about
	Deferred  []string   // see [Reminder]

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
	if v.Level() >= feature.Exchanges {
		state.VisitOptional(v, "complaint", &e.Complaint)
	}
	if v.Level() >= feature.DeferredOffers {
		state.VisitStrings(v, "deferred", &e.Deferred)
	}
}

// Complaint is what a customer's history says about a service contact.
type Complaint struct {
	SKUs []string `v:"skus"` // the goods that it may be about, the likeliest first
	Size int64    `v:"size"` // 1 if they are too small, -1 if too large, or else 0
}

// Reminder is a rule that is evaluated some time after its trigger.
type Reminder struct {
	Rule    string     `v:"rule"`
	Trigger Fact       `v:"trigger"`
	Causes  []string   `v:"causes"`
	Due     state.Time `v:"due"`    // log time
	Awaits  string     `v:"awaits"` // SKU whose restocking fires it, until Due
	Owned   bool       `v:"owned"`  // dropped if the purchase is returned

	// Deferred lists the rules whose offers quiet hours have postponed. They compete again, and Rule is the first.
	Deferred []string `v:"deferred" since:"feature.DeferredOffers" rare:"true"`
}

// ActionOffered ("action.offered") proposes a next best action for a customer, to an employee or directly to the
// customer.
type ActionOffered struct {
	Customer string      `v:"customer"`    // the customer id
	Action   string      `v:"action"`      // the proposed action, such as `tell_guide`, `ship_or_hold` or `service_recovery`
	To       Addressee   `v:"to"`          // the recipient: an employee, or the customer
	Trigger  string      `v:"trigger"`     // the type of event that triggered the action
	Message  string      `v:"message"`     // `facts` as a human-readable sentence
	Facts    ActionFacts `v:"facts"`       // the customer and stock data at the time of the offer
	Score    ActionScore `v:"score"`       // how the action was ranked; see docs/reference/features/actions.md
	Rule     string      `v:"rule"`        // the rule that chose the action
	Policy   PolicyRef   `v:"policy"`      // the policy version that was used
	Valid    state.Time  `v:"valid_until"` // when the offer expires
	Causes   []string    `v:"causes"`      // the ids of up to 16 input events that led to the offer
	// How many times the offer has escalated for lack of a response, from 0. Each escalation is a new record.
	Level int64  `v:"level"`
	Alert string `v:"alert"` // in an escalation, the `id` of the offer's first record; otherwise empty

	// The probability with which this rule was chosen for the trigger; see docs/reference/features/actions.md#exploration.
	Probability state.Decimal `v:"probability" since:"feature.ResponseModels" rare:"true"`
	// The customer's own identifiers, if the offer is addressed to the customer; see
	// docs/reference/features/recipients.md.
	Recipients []Recipient `v:"recipients" since:"feature.Recipients" rare:"true"`
}

// Addressee is who should act: an employee, a role at a location, or the customer over a medium.
type Addressee struct {
	Role     string `v:"role"`     // the role of the employee who should act
	Location string `v:"location"` // the location of the employee who should act
	Staff    string `v:"staff"`    // the employee who should act
	Medium   string `v:"medium"`   // the contact medium, if the recipient is the customer
}

// ActionFacts are the facts that an action rests on, true when it was offered.
type ActionFacts struct {
	Viewed    []string   `v:"viewed"`     // up to 8 SKUs that the customer has viewed
	Tried     []string   `v:"tried"`      // up to 8 SKUs that the customer has tried on
	SKU       string     `v:"sku"`        // the product that the action is about
	StockHere int64      `v:"stock_here"` // the product's available units at the customer's location
	Nearest   *StockNear `v:"nearest"`    // the first entry of `elsewhere`, or null
	// Up to 8 stock pools at other locations where the product is available, nearest first. If the `actions` policy
	// sets `open_stores_first`, open stores come first.
	Elsewhere []StockNear  `v:"elsewhere"`
	Reason    string       `v:"reason"` // the trigger's reason
	Others    []ActionItem `v:"others"` // other products that can be offered
	Order     string       `v:"order"`  // the order that the trigger is about
	Case      string       `v:"case"`   // the service case that the trigger is about
	// The delivery and return terms if the customer orders now. Set only if the recipient is the customer and the
	// product is in stock.
	Promise *Promise `v:"promise"`

	// Set if `sku` is a style code. The stock figures are then totals of the style's variants; see
	// docs/reference/features/products.md#clicks-on-a-style.
	Style *StyleStock `v:"style" since:"feature.StyleInterest" rare:"true"`
}

// ActionItem is an SKU beside the one that an action is about.
type ActionItem struct {
	SKU       string     `v:"sku"`        // the product
	New       bool       `v:"new"`        // true if the customer has neither bought nor viewed the product
	StockHere int64      `v:"stock_here"` // the product's available units at the customer's location
	Nearest   *StockNear `v:"nearest"`    // the nearest stock at another location, chosen like `facts.nearest`

	// Set if `sku` is a style code, like `facts.style`.
	Style *StyleStock `v:"style" since:"feature.StyleInterest" rare:"true"`
}

// StockNear is a place that has an SKU.
type StockNear struct {
	Location string `v:"location"`   // the location
	Pool     string `v:"pool"`       // the stock pool
	ATP      int64  `v:"atp"`        // the units available to promise
	Metres   int64  `v:"distance_m"` // the distance in metres, or 0 if coordinates are missing
}

// Promise is what a customer can rely on if they order now.
type Promise struct {
	By           state.Time `v:"by"`            // when the goods would be delivered
	Returns      string     `v:"returns"`       // the first location in `elsewhere` that accepts returns, if any
	ReturnDays   int64      `v:"return_days"`   // the return period in days
	WarrantyDays int64      `v:"warranty_days"` // the warranty in days
}

// ActionScore ranks an action. Priority is the product of the other terms.
type ActionScore struct {
	Priority   state.Decimal `v:"priority"`   // `propensity` × `context` × `value` × `lever`
	Propensity state.Decimal `v:"propensity"` // the probability that the customer accepts the offer
	Context    state.Decimal `v:"context"`    // how relevant the action is to the current situation
	Value      state.Decimal `v:"value"`      // a factor from 1 to almost 2 that rises with customer value
	Lever      state.Decimal `v:"lever"`      // how strongly the action influences the customer's behaviour
}

// ActionSuppressed ("action.suppressed") reports that a rule matched, but its action was not allowed or not worth it.
type ActionSuppressed struct {
	Customer string `v:"customer"` // the customer id
	Action   string `v:"action"`   // the suppressed action
	Trigger  string `v:"trigger"`  // the type of event that triggered the action
	// Why the action was suppressed; see docs/reference/topics/alerts.md#actionsuppressed-actionwithdrawn.
	Reason string    `v:"reason"`
	Cap    string    `v:"cap"`    // for the reason `frequency_cap`, the cap that was reached
	Rule   string    `v:"rule"`   // the rule that matched
	Policy PolicyRef `v:"policy"` // the policy version that was used
	Causes []string  `v:"causes"` // the ids of up to 16 input events that led to the action

	// For the reason `held_out`, the customer's hold-out (control group).
	HoldOut string `v:"hold_out" since:"feature.HoldOuts" rare:"true"`
	// For the reason `quiet_hours`, when the rule will be evaluated again. Absent if the offer would have expired by then.
	DeferredUntil state.Time `v:"deferred_until" since:"feature.DeferredOffers" rare:"true"`
}

// ActionWithdrawn ("action.withdrawn") withdraws an offer that has had no response.
type ActionWithdrawn struct {
	Customer string `v:"customer"` // the customer id
	Action   string `v:"action"`   // the action that was offered
	Alert    string `v:"alert"`    // the `id` of the offer
	// Why the offer is withdrawn: the customer has `bought`, the service case is `resolved` or `reassigned` to another
	// agent, or the customer has withdrawn consent (`no_consent`, `opted_out`).
	Reason string   `v:"reason"`
	Causes []string `v:"causes"` // the ids of the input events that led to the withdrawal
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

	// Likewise. It is registered again, as it is by then, for as long as the fault exists.
	MasterData *MasterDataAlert `v:"master_data" since:"feature.SharedGTINs" rare:"true"`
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

	Lasting bool `v:"lasting" since:"feature.WelcomeOnce" rare:"true"` // it is of a rule with [OncePerCustomer]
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

	Bought state.Time `v:"bought" since:"feature.ResponseModels" rare:"true"` // the purchase's event time
	// IsRecalled is set for a purchase from before a merge. It ends only the offers that are older than the purchase.
	IsRecalled bool `v:"is_recalled" since:"feature.ResponseModels" rare:"true"`
}
