package event

import "anabranch.dev/state"

// ActionPolicy defines next best actions, their triggers, and when and how often a customer may be contacted. See
// docs/reference/features/actions.md.
type ActionPolicy struct {
	Rules []ActionRule `v:"rules"` // up to 64 rules, each of which proposes one action
	// Up to 16 frequency caps on contacting a customer, across all channels, brands and store associates.
	Caps      []ContactCap `v:"caps"`
	QuietFrom string       `v:"quiet_from" privacy:"kept"` // when quiet hours begin, as HH:MM in the customer's time zone
	// When quiet hours end. Quiet hours are disabled if `quiet_from` and `quiet_until` are equal or empty.
	QuietUntil string `v:"quiet_until" privacy:"kept"`
	// The IANA or Windows time zone for customers whose time zone is unknown, and for report data without a location.
	// See docs/reference/features/reports.md#days.
	Timezone string `v:"timezone" privacy:"kept"`
	// How long a bought or offered product is not recommended again; 0 to 400 days. See
	// docs/reference/features/recommendations.md#cooldown.
	CoolDown state.Time    `v:"cool_down_us"`
	NewShare state.Decimal `v:"new_share"` // the share of offered items that the customer has neither bought nor looked at; 0 to 1
	Nothing  state.Decimal `v:"nothing"`   // the minimum priority that a marketing action needs to be offered; 0 to 1
	// Sets how customer value raises an action's priority. The priority is multiplied by 1 + value index / (value index
	// + `half_value`); above 0, up to 1,000,000.
	HalfValue state.Decimal `v:"half_value"`
	Delivery  state.Time    `v:"delivery_us"` // the delivery time that an offer promises for goods in stock; 0 to 400 days

	// If true, offers list open stores before nearer locations, and mark closed stores "(closed now)".
	OpenStoresFirst bool `v:"open_stores_first" since:"feature.DeliveryServices" rare:"true"`

	// Up to 8 control groups that are excluded from marketing; see docs/reference/features/hold-outs.md.
	HoldOuts []HoldOut `v:"hold_outs" since:"feature.HoldOuts" rare:"true"`

	// How often a random marketing action is offered instead of the best one. If omitted, the active version's setting
	// is kept. See docs/reference/features/actions.md#exploration.
	Exploration *Exploration `v:"exploration" since:"feature.ResponseModels" rare:"true"`
}

// Exploration makes some offers at random, so that every rule keeps learning who responds to it.
type Exploration struct {
	// The share of triggers whose action is drawn evenly from the allowed marketing candidates; 0 to 1.
	Share state.Decimal `v:"share"`
}

// ActionRule is one thing that may be done, and for whom.
type ActionRule struct {
	Rule   string `v:"rule" privacy:"kept"`   // the rule's name, 1 to 100 bytes, shown in decisions
	Action string `v:"action" privacy:"kept"` // your name for the action, such as `tell_guide`; 1 to 40 bytes
	// Unlike `service` actions, `marketing` actions require consent and are not offered while the customer has an open
	// service case.
	Purpose string `v:"purpose" privacy:"kept" rules:"words=action_purpose"`
	// From 1 to 16 event types that trigger the rule; see docs/reference/features/actions.md#triggers.
	On   []string `v:"on" privacy:"kept" rules:"words=trigger"`
	When string   `v:"when" privacy:"remark"` // a condition on `trigger` and `customer`; if empty, the rule always applies
	// The products whose stock the rule checks. `trigger`: the trigger's SKU. `exchange`: the trigger's SKU or else the
	// goods in the service contact's order, at open locations that accept returns. `interests`: the customer's
	// interests, and occasionally a new product. `new`: the best recommendation that is new to the customer. Empty: no
	// products.
	About string `v:"about" privacy:"kept" rules:"words=action_about"`
	// A condition that filters candidate products. Unlike `when`, it can read `item` and `stock`. If empty, every
	// product passes.
	Suits string `v:"suits" privacy:"remark"`
	// The recipient: a store associate (`guide`), a service `agent` or the `customer`.
	To string `v:"to" privacy:"kept" rules:"key,words=action_to"`
	// The deduplication scope. For example, `visit` offers the action once per visit.
	Once string `v:"once" privacy:"kept" rules:"words=action_once"`
	// The delay before the action may be repeated within its `once` scope, up to 31 days; 0 means no repetition.
	Again state.Time `v:"again_us"`
	Valid state.Time `v:"valid_us"` // an offer's lifetime from its trigger or delayed evaluation; above 0, up to 7 days
	// The initial probability that a customer accepts the offer, later learned from responses; 0 to 1.
	Propensity state.Decimal `v:"propensity"`
	Context    state.Decimal `v:"context"` // a priority factor: how relevant the action is to the situation; 0 to 1
	Lever      state.Decimal `v:"lever"`   // a priority factor: how strongly the action influences the customer; 0 to 1
	// Up to 5 response timeouts. After each, the next manager up is notified. Their sum must not exceed `valid_us`. Not
	// allowed with `to: customer`.
	Escalation []TimeOut `v:"escalation"`
	Say        string    `v:"say" privacy:"remark"` // the opening text of the offer's message; at most 200 bytes
	// Delays the rule's evaluation after its trigger, by up to 400 days; see
	// docs/reference/features/actions.md#deferred-rules.
	After state.Time `v:"after_us"`
	// If true, the rule is evaluated `after_us` before the purchase's warranty ends. Requires `after_us`; not allowed
	// with `restocked`.
	Warranty bool `v:"warranty"`
	// If true, the rule is evaluated when the trigger's SKU is back in stock. Requires `after_us` as the maximum wait.
	Restocked bool `v:"restocked"`
}

// Purposes of actions. Marketing needs consent, keeps to caps and waits until open
// cases are solved; service is what the customer has asked for.
const (
	PurposeMarketing = "marketing"
	PurposeService   = "service"
)

// What an action is about.
const (
	AboutTrigger   = "trigger"   // the SKU that the trigger names
	AboutInterests = "interests" // the customer's interests, now and then something new
	AboutExchange  = "exchange"  // the SKU that the trigger names, at places that are open and take returns
	AboutNew       = "new"       // the best recommendation that is new to the customer
)

// Who is asked to act.
const (
	ToGuide    = "guide"    // who serves the customer, else one of the location's
	ToAgent    = "agent"    // of the customer service
	ToCustomer = "customer" // over a medium that they allow
)

// Scopes within which an action alerts once.
const (
	OncePerVisit   = "visit"   // a stay at one place, and each kind of trigger in it
	OncePerItem    = "item"    // an SKU at one place
	OncePerCase    = "case"    // a service case
	OncePerOrder   = "order"   // an order
	OncePerTrigger = "trigger" // the outside event

	OncePerCustomer = "customer" // the person, whatever happens
)

// TimeOut is how long somebody may leave an alert without an answer.
type TimeOut struct {
	After state.Time `v:"after_us"` // the log time without a response before the offer escalates; 1 second to 7 days
}

// ContactCap limits how often a customer is contacted, over all channels, brands and guides. Days
// are their local calendar days: 1 is today, 7 the last seven.
type ContactCap struct {
	Cap     string   `v:"cap" privacy:"kept"`     // the cap's name, 1 to 100 bytes, shown in `action.suppressed`
	Actions []string `v:"actions" privacy:"kept"` // up to 64 actions that the cap applies to; if empty, all marketing actions
	Most    int64    `v:"most"`                   // the maximum contacts per customer within `days`; 0 to 100
	Days    int64    `v:"days"`                   // the cap's window in the customer's calendar days, from 1 (today) to 31
}
