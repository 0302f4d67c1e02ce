package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// PolicyPublished ("policy.published") proposes a new version of a policy. The
// policy stage checks it, numbers it and broadcasts it.
type PolicyPublished struct {
	_ operators.Input `type:"policy.published"`

	Name       string            `v:"name" privacy:"kept" rules:"required,lower"` // the policy's name, such as `allocation`; the document must have the section of that name, and no other
	Author     string            `v:"author" privacy:"remark"`                    // free text for the history, at most 1,000 bytes
	Comment    string            `v:"comment" privacy:"remark"`                   // free text for the history, at most 1,000 bytes
	Allocation *AllocationPolicy `v:"allocation"`                                 // see docs/reference/policies.md#allocation
	Shadow     bool              `v:"shadow"`                                     // true only compares an `allocation` policy with the one in force; see docs/guides/policies.md#shadow
	Value      *ValuePolicy      `v:"value"`                                      // see docs/reference/policies.md#value
	Actions    *ActionPolicy     `v:"actions"`                                    // see docs/reference/policies.md#actions
	Identity   *IdentityPolicy   `v:"identity"`                                   // see docs/reference/policies.md#identity
	Stock      *StockPolicy      `v:"stock" since:"feature.StockPolicy"`          // see docs/reference/policies.md#stock

	Credit  *CreditPolicy  `v:"credit" since:"feature.Credits" rare:"true"`         // see docs/reference/policies.md#credit
	Service *ServicePolicy `v:"service" since:"feature.ServiceRouting" rare:"true"` // see docs/reference/policies.md#service
	Coupons *CouponsPolicy `v:"coupons" since:"feature.Coupons" rare:"true"`        // see docs/reference/policies.md#coupons
	Scores  *ScoresPolicy  `v:"scores" since:"feature.PlaceScores" rare:"true"`     // see docs/reference/policies.md#scores
	Traits  *TraitsPolicy  `v:"traits" since:"feature.Traits" rare:"true"`          // see docs/reference/policies.md#traits

	Segments *SegmentsPolicy `v:"segments" since:"feature.Segments" rare:"true"`  // see docs/reference/policies.md#segments
	Reports  *ReportsPolicy  `v:"reports" since:"feature.Statistics" rare:"true"` // see docs/reference/policies.md#reports

	Worklists *WorklistsPolicy `v:"worklists" since:"feature.Worklists" rare:"true"` // see docs/reference/policies.md#worklists

	Deadlines *DeadlinesPolicy `v:"deadlines" since:"feature.Deadlines" rare:"true"` // see docs/reference/policies.md#deadlines

	ExpectedVersion int64 `v:"expected_version" since:"feature.ExpectedVersions" rare:"true"` // one more than the newest version that its author has seen; if the policy would get another number, it is refused with `policy_changed`
}

// PresetSections gives its defaults to each section that a document has and that names only what it changes.
func (e *PolicyPublished) PresetSections(has func(section string) bool) {
	if has("stock") {
		e.Stock = DefaultStockPolicy()
	}
	if has("credit") {
		e.Credit = DefaultCreditPolicy()
	}
	if has("service") {
		e.Service = DefaultServicePolicy()
	}
	if has("coupons") {
		e.Coupons = DefaultCouponsPolicy()
	}
	if has("scores") {
		e.Scores = DefaultScoresPolicy()
	}
	if has("traits") {
		e.Traits = DefaultTraitsPolicy()
	}
	if has("worklists") {
		e.Worklists = DefaultWorklistsPolicy()
	}
	if has("deadlines") {
		e.Deadlines = DefaultDeadlinesPolicy()
	}
	if has("segments") {
		e.Segments = DefaultSegmentsPolicy()
	}
}

// NeededTopics implements [operators.TopicUser].
func (e *PolicyPublished) NeededTopics() []string {
	switch {
	case e.Credit != nil && e.Credit.Enabled:
		return []string{"credits"}
	case e.Service != nil && e.Service.Enabled:
		return []string{"service"}
	case e.Segments != nil && e.Segments.HasLive():
		return []string{"segments"}
	case e.Stock != nil:
		return e.Stock.listNeededTopics()
	case e.Coupons != nil && e.Coupons.Enabled, e.Scores != nil && e.Scores.Enabled:
		return []string{"alerts"}
	}
	return nil
}

// Policy is one numbered version, as broadcast and as kept in the history.
type Policy struct {
	Name       string            `v:"name"`
	Version    int64             `v:"version"` // from 1; 0 is the built-in default
	Published  state.Time        `v:"published"`
	Author     string            `v:"author"`
	Comment    string            `v:"comment"`
	Allocation *AllocationPolicy `v:"allocation"`
	Shadow     bool              `v:"shadow"` // has decided nothing
	Value      *ValuePolicy      `v:"value"`
	Actions    *ActionPolicy     `v:"actions"`
	Identity   *IdentityPolicy   `v:"identity"`
	Stock      *StockPolicy      `v:"stock" since:"feature.StockPolicy"`

	Credit  *CreditPolicy  `v:"credit" since:"feature.Credits" rare:"true"`
	Service *ServicePolicy `v:"service" since:"feature.ServiceRouting" rare:"true"`
	Coupons *CouponsPolicy `v:"coupons" since:"feature.Coupons" rare:"true"`
	Scores  *ScoresPolicy  `v:"scores" since:"feature.PlaceScores" rare:"true"`
	Traits  *TraitsPolicy  `v:"traits" since:"feature.Traits" rare:"true"`

	Segments *SegmentsPolicy `v:"segments" since:"feature.Segments" rare:"true"`
	Reports  *ReportsPolicy  `v:"reports" since:"feature.Statistics" rare:"true"`

	Worklists *WorklistsPolicy `v:"worklists" since:"feature.Worklists" rare:"true"`

	Deadlines *DeadlinesPolicy `v:"deadlines" since:"feature.Deadlines" rare:"true"`

	HoldOutPeriods []HoldOutPeriod `v:"hold_out_periods" since:"feature.HoldOuts" rare:"true"` // of the actions policy; the cluster keeps them from version to version
}

// AllocationPolicy says what it costs to serve an order from a place, and which places an order may not use. See
// docs/reference/features/order-sourcing.md.
type AllocationPolicy struct {
	ShippingPerParcel state.Decimal    `v:"shipping_per_parcel"`                                            // the cost of a parcel, added to the location's own; 0 to 1,000,000
	ShippingPerKM     state.Decimal    `v:"shipping_per_km"`                                                // the cost per parcel and great-circle kilometre; 0 to 1,000,000
	SplitPerParcel    state.Decimal    `v:"split_per_parcel"`                                               // the cost of each parcel beyond the first; 0 to 1,000,000
	HandlingPerUnit   state.Decimal    `v:"handling_per_unit"`                                              // the cost of a unit, added to the location's own; 0 to 1,000,000
	CapacityPrice     state.Decimal    `v:"capacity_price"`                                                 // the cost of a parcel at a full location, falling to 0 at an idle one; 0 to 1,000,000
	SafetyStock       int64            `v:"safety_stock"`                                                   // the units that a place does not promise, for products that name none; 0 to 1,000,000
	ReturnDays        int64            `v:"return_days"`                                                    // for how many days goods may be returned, for products that name none; 0 to 400
	OrderTimeout      state.Time       `v:"order_timeout_us"`                                               // after how much log time a decision is forced; 1 ms to 1 hour
	ReservationTTL    state.Time       `v:"reservation_ttl_us"`                                             // after how long goods that have not shipped are released; 1 minute to 365 days
	ReturnsTo         string           `v:"returns_to" privacy:"kept" rules:"words=returns_to"`             // where returned goods go: `on_hand` or `inspection`
	PartialOrders     bool             `v:"partial_orders"`                                                 // if false, an order is filled whole or fails
	ConfidenceFloor   state.Decimal    `v:"confidence_floor"`                                               // nothing is promised from places whose confidence is below it; 0 to 1
	Pools             []PoolRule       `v:"pools"`                                                          // rules that close a pool to some channels; at most 200 together with `franchises`
	Franchises        []OwnerRule      `v:"franchises"`                                                     // rules that close an owner's stock to some channels; at most 200 together with `pools`
	ConfidenceWeight  state.Decimal    `v:"confidence_weight"`                                              // reduces what a place can promise by the fraction weight × (1 − confidence), rounded up; 0 to 1
	RejectionCost     state.Decimal    `v:"rejection_cost"`                                                 // the cost of a parcel, multiplied by how far the location's acceptance is below 0.95; 0 to 1,000,000
	AcceptanceFloor   state.Decimal    `v:"acceptance_floor"`                                               // locations whose acceptance is below it are not chosen; 0 to 1
	DepletionAlerts   string           `v:"depletion_alerts" privacy:"kept" rules:"words=depletion_alerts"` // which places raise `out_of_stock` without a `stock.asked`: `online` (also if empty), `all` or `none`
	Rules             []AllocationRule `v:"rules"`                                                          // up to 32 rules that forbid a place, or make it more expensive, where a condition holds
	OnlineDemand      bool             `v:"online_demand" since:"feature.Proposals"`                        // counts online orders for the assortment of the store nearest to their destination; see docs/reference/features/proposals.md#catchments

	Currency          string     `v:"currency" privacy:"shown" rules:"currency" since:"feature.HomeCurrency"` // the home currency, in which all costs are; if empty, they are in whichever currency the order has
	LocalDays         bool       `v:"local_days" since:"feature.HomeCurrency"`                                // a location's days are those of its `timezone`, not of UTC: for its `daily_capacity`, and for its counts of orders and visits
	Readdress         bool       `v:"readdress" since:"feature.OrderChanges"`                                 // an edit with a new destination is decided again, as far as nothing is picked
	PickupPreparation state.Time `v:"pickup_preparation_us" since:"feature.Pickups"`                          // how long an open store takes to get an order ready for pickup; 0 to 12 hours
	PickupWindow      state.Time `v:"pickup_window_us" since:"feature.Pickups"`                               // how long a ready order waits to be collected, up to 365 days; 0 means 7 days

	BidPrices *BidPricePolicy `v:"bid_prices" since:"feature.BidPrices" rare:"true"` // adds the opportunity cost of scarce units; see docs/reference/features/bid-prices.md
}

// AllocationRule forbids a place to an order, or makes a parcel from it more expensive,
// where its condition holds.
type AllocationRule struct {
	Rule   string        `v:"rule" privacy:"kept"`                             // its name of 1 to 100 bytes, which decisions cite; no other rule of the policy may have it
	When   string        `v:"when" privacy:"remark"`                           // a condition over order, line and place; see docs/reference/features/order-sourcing.md#conditions
	Effect string        `v:"effect" privacy:"kept" rules:"words=rule_effect"` // `forbid` or `cost`
	Cost   state.Decimal `v:"cost"`                                            // per parcel, above 0 and up to 1,000,000; only with the effect `cost`
}

// Effects of an allocation rule.
const (
	EffectForbid = "forbid"
	EffectCost   = "cost"
)

// PoolRule forbids orders of some channel classes to draw on a pool.
type PoolRule struct {
	Rule     string   `v:"rule" privacy:"kept"`                     // its name of 1 to 100 bytes, which decisions cite; no other rule of the policy may have it
	Pool     string   `v:"pool" privacy:"kept" rules:"key"`         // the pool that is closed
	Channels []string `v:"channels" privacy:"kept" rules:"channel"` // the channels that may not draw on the pool; at least one
}

// OwnerRule forbids orders taken elsewhere to draw on an owner's stock.
type OwnerRule struct {
	Rule     string   `v:"rule" privacy:"kept"`                     // its name of 1 to 100 bytes, which decisions cite; no other rule of the policy may have it
	Owner    string   `v:"owner" privacy:"kept"`                    // the `owner` of the locations whose stock is closed
	Channels []string `v:"channels" privacy:"kept" rules:"channel"` // the channels that may not draw on the owner's stock; if empty, all orders but those taken at the owner's own locations
}

// ValuePolicy says what customers are worth and how they are treated. See
// docs/reference/features/customer-value.md.
type ValuePolicy struct {
	ChannelDays    int64           `v:"channel_days"`    // for how many days after its last use a channel counts; 1 to 730
	ChannelFactors []ChannelFactor `v:"channel_factors"` // from 1 to 5 factors, for one channel, two channels and so on; they must rise, and no step may be larger than the one before
	HalfLifeDays   int64           `v:"half_life_days"`  // after how many days an engagement is worth half; 1 to 730
	Worth          EngagementWorth `v:"worth"`           // what each kind of engagement is worth before it decays; 0 to 90,000,000 unless its row says otherwise
	StageDays      StageDays       `v:"stage_days"`      // for how many days an engagement keeps a customer in a lifecycle phase; each 1 to 3,650
	TrendDays      int64           `v:"trend_days"`      // the activity in this many days is compared with as many days before, which gives the trend; 7 to 365
	Tiers          []ValueTier     `v:"tiers"`           // from 1 to 16 tiers, the lowest first
	// A margin that keeps customers from going back and forth between tiers, from 0 to below 1. With 0.1, a customer
	// loses a tier only when their index is 10 % below its threshold.
	TierSlack state.Decimal `v:"tier_slack"`
	// Up to 64 ways to treat customers. The first entry that matches a customer applies, and an empty list in an entry
	// matches all.
	Strategies []Strategy        `v:"strategies"`
	Purchases  PurchaseModel     `v:"purchases"` // the model of expected purchases (BG/NBD, with time in weeks), which `anabranch fit value` writes
	Spend      SpendModel        `v:"spend"`     // the model of expected spend (Gamma-Gamma), which `anabranch fit value` writes
	Prices     []CategoryPricing `v:"prices"`    // the price quintiles of up to 400 categories, which tell in which price range a customer buys

	Currency string `v:"currency" privacy:"shown" rules:"currency" since:"feature.HomeCurrency" rare:"true"` // the home currency, in which the index and this policy's amounts are; see docs/reference/features/customer-value.md#home-currency
}

// ChannelFactor multiplies the value of customers who use this many channel classes.
type ChannelFactor struct {
	Channels int64         `v:"channels"` // the number of channels: 1 in the first entry, 2 in the second, and so on
	Factor   state.Decimal `v:"factor"`   // multiplies the index; above 0 and up to 100
}

// EngagementWorth is the value of each kind of engagement, before decay.
type EngagementWorth struct {
	Seen        state.Decimal `v:"seen"`           // an impression or a search
	Looked      state.Decimal `v:"looked"`         // a click, a view, a scan, or a talk with a store associate
	Wanted      state.Decimal `v:"wanted"`         // a favourite, a cart, a coupon, or a question for stock
	Visited     state.Decimal `v:"visited"`        // a visit to a store
	Tried       state.Decimal `v:"tried"`          // trying something on
	Recommended state.Decimal `v:"recommended"`    // a review or a share
	Bought      state.Decimal `v:"bought"`         // a day with a purchase; 0 to 1,000,000,000
	Spent       state.Decimal `v:"share_of_spent"` // the share of the amount paid that a purchase adds; 0 to 1
}

// StageDays is how long evidence for a lifecycle phase counts.
type StageDays struct {
	Aware      int64 `v:"aware"`      // the days in the phase `aware`
	Interested int64 `v:"interested"` // the days in the phase `interested`
	Purchased  int64 `v:"purchased"`  // the days in the phase `purchased`
	Loyal      int64 `v:"loyal"`      // the days in the phase `loyal`
}

// ValueTier is what customers get whose index is high enough.
type ValueTier struct {
	Tier         string        `v:"tier" privacy:"kept"`         // its name of 1 to 100 bytes
	From         state.Decimal `v:"from"`                        // its lowest index: 0 for the first tier, and then rising
	Entitlements []string      `v:"entitlements" privacy:"kept"` // up to 32 names of what its customers are entitled to
}

// Strategy is how customers are treated. An empty list fits all.
type Strategy struct {
	Strategy string   `v:"strategy" privacy:"kept"`                   // its name of 1 to 100 bytes
	Tiers    []string `v:"tiers" privacy:"kept"`                      // the tiers that it is for
	Stages   []string `v:"stages" privacy:"kept" rules:"words=stage"` // the lifecycle phases that it is for
	Trends   []string `v:"trends" privacy:"kept" rules:"words=trend"` // the trends that it is for: `new`, `growing`, `steady`, `fading` or `silent`
}

// PurchaseModel predicts how often a customer buys, after Fader, Hardie and Lee,
// "Counting Your Customers the Easy Way" (2005). Time is in weeks. It is fitted to
// past purchases.
type PurchaseModel struct {
	R        state.Decimal  `v:"r"`             // the shape of the distribution of purchase rates; above 0 and up to 10,000, like the next three
	Alpha    state.Decimal  `v:"alpha"`         // the scale of that distribution
	A        state.Decimal  `v:"a"`             // the first parameter of the distribution of the chance to stop buying
	B        state.Decimal  `v:"b"`             // its second parameter
	Horizon  int64          `v:"horizon_weeks"` // how many weeks `expected` forecasts; 1 to 520
	Expected []ExpectedDays `v:"expected"`      // the forecast for a customer who is still active, in 1 to 32 rows between which it is interpolated
}

// ExpectedDays is the expected number of future purchase days of an active customer with Repeated
// repeat purchase days.
type ExpectedDays struct {
	Repeated int64           `v:"repeated"` // the days with a purchase after the first one: 0 in the first row, and then rising
	Since    []ExpectedSince `v:"since"`    // the row's 1 to 64 columns
}

// ExpectedSince is the expected number of future purchase days, Weeks after the first purchase.
type ExpectedSince struct {
	Weeks int64         `v:"weeks"` // the weeks since the first purchase: 0 in the first column, and then rising
	Days  state.Decimal `v:"days"`  // the expected days with a purchase; at most the days of the horizon
}

// SpendModel predicts what a customer spends on a day of purchase, after Fader and
// Hardie, "The Gamma-Gamma Model of Monetary Value" (2013).
type SpendModel struct {
	P     state.Decimal `v:"p"`     // the shape of the distribution of one customer's spend; above 0 and up to 10,000
	Q     state.Decimal `v:"q"`     // the shape of the distribution among customers; above 1 and up to 10,000
	Gamma state.Decimal `v:"gamma"` // the scale of that distribution; 0 to 1,000,000,000
}

// CategoryPricing holds the lower bounds of a category's price quintiles.
type CategoryPricing struct {
	Category string        `v:"category" privacy:"kept"` // the products' `category`
	Second   state.Decimal `v:"second"`                  // the lowest price of the second quintile
	Third    state.Decimal `v:"third"`                   // that of the third, which is at least as high
	Fourth   state.Decimal `v:"fourth"`                  // that of the fourth
	Fifth    state.Decimal `v:"fifth"`                   // that of the fifth
}

// ActionPolicy says which actions there are for customers, what calls for them, and how often and when a customer
// may be approached. See docs/reference/features/actions.md.
type ActionPolicy struct {
	Rules      []ActionRule  `v:"rules"`                      // up to 64 rules, each with one thing that may be done
	Caps       []ContactCap  `v:"caps"`                       // up to 16 limits on how often a customer is contacted, over all channels, brands and store associates
	QuietFrom  string        `v:"quiet_from" privacy:"kept"`  // when quiet hours begin, as HH:MM in the customer's time zone
	QuietUntil string        `v:"quiet_until" privacy:"kept"` // when they end; there are none if both times are equal or empty
	Timezone   string        `v:"timezone" privacy:"kept"`    // the time zone of customers whose own is unknown, and of figures without a place, as an IANA or Windows name. See docs/reference/features/reports.md#days
	CoolDown   state.Time    `v:"cool_down_us"`               // for how long what was bought or offered is not recommended; 0 to 400 days. See docs/reference/features/recommendations.md#resting
	NewShare   state.Decimal `v:"new_share"`                  // the share of offered items that the customer has neither bought nor looked at; 0 to 1
	Nothing    state.Decimal `v:"nothing"`                    // the priority of doing nothing, below which no marketing is offered; 0 to 1
	HalfValue  state.Decimal `v:"half_value"`                 // the value index at which the term `value` of a priority is 1.5; above 0 and up to 1,000,000
	Delivery   state.Time    `v:"delivery_us"`                // the delivery time that an offer promises for goods in stock; 0 to 400 days

	OpenStoresFirst bool `v:"open_stores_first" since:"feature.DeliveryServices" rare:"true"` // offers name open stores before nearer places, and say "(closed now)" of a closed one

	HoldOuts []HoldOut `v:"hold_outs" since:"feature.HoldOuts" rare:"true"` // up to 8 control groups, from whom marketing is held back; see docs/reference/features/hold-outs.md
}

// ActionRule is one thing that may be done, and for whom.
type ActionRule struct {
	Rule    string   `v:"rule" privacy:"kept"`                                 // its name of 1 to 100 bytes, which its decisions cite
	Action  string   `v:"action" privacy:"kept"`                               // what is to be done, such as `tell_guide`: a name of your choice, of 1 to 40 bytes
	Purpose string   `v:"purpose" privacy:"kept" rules:"words=action_purpose"` // `service`, or `marketing`, which needs consent and waits until open cases are solved
	On      []string `v:"on" privacy:"kept" rules:"words=trigger"`             // from 1 to 16 kinds of triggers; see docs/reference/features/actions.md#triggers
	When    string   `v:"when" privacy:"remark"`                               // a condition over trigger and customer; if empty, the rule always applies
	// The items whose stock is looked up. `trigger`: the trigger's SKU. `exchange`: that SKU or else the goods of a contact's order, at locations that are
	// open and take returns. `interests`: the customer's interests, and now and then something new. `new`: the best
	// recommendation that is new to the customer. If empty, none.
	About      string        `v:"about" privacy:"kept" rules:"words=action_about"`
	Suits      string        `v:"suits" privacy:"remark"`                        // a condition that may also read item and stock; if empty, every item suits
	To         string        `v:"to" privacy:"kept" rules:"key,words=action_to"` // who is told: `guide` (a store associate), `agent` (of the customer service) or `customer`
	Once       string        `v:"once" privacy:"kept" rules:"words=action_once"` // the occasion for which the action is offered once: `visit`, `item`, `case`, `order`, `trigger` or `customer`
	Again      state.Time    `v:"again_us"`                                      // after how long it may be offered again for the same occasion, up to 31 days; with 0 it is not repeated
	Valid      state.Time    `v:"valid_us"`                                      // for how long after its trigger an offer is valid; above 0 and up to 7 days
	Propensity state.Decimal `v:"propensity"`                                    // how likely a customer is to take it up, until outcomes are known; 0 to 1
	Context    state.Decimal `v:"context"`                                       // how well it fits the moment; 0 to 1
	Lever      state.Decimal `v:"lever"`                                         // how much it changes what the customer does; 0 to 1
	Escalation []TimeOut     `v:"escalation"`                                    // up to 5 waits, after each of which the next superior is told; together at most `valid_us`, and not with `to: customer`
	Say        string        `v:"say" privacy:"remark"`                          // how the message begins; at most 200 bytes
	After      state.Time    `v:"after_us"`                                      // defers the rule by up to 400 days; see docs/reference/features/actions.md#deferred-rules
	Warranty   bool          `v:"warranty"`                                      // `after_us` counts back from the end of the purchase's warranty, and must be set; not with `restocked`
	Restocked  bool          `v:"restocked"`                                     // the rule is evaluated when the trigger's SKU is back in stock, within `after_us`, which must be set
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
	After state.Time `v:"after_us"` // how much log time may pass without an answer; 1 second to 7 days
}

// ContactCap limits how often a customer is contacted, over all channels, brands and guides. Days
// are their local calendar days: 1 is today, 7 the last seven.
type ContactCap struct {
	Cap     string   `v:"cap" privacy:"kept"`     // its name of 1 to 100 bytes, which its suppressions cite
	Actions []string `v:"actions" privacy:"kept"` // up to 64 actions of the rules, which it counts and stops; if empty, all of marketing
	Most    int64    `v:"most"`                   // how many contacts it allows; 0 to 100
	Days    int64    `v:"days"`                   // in how many of the customer's calendar days, from 1 (today) to 31
}
