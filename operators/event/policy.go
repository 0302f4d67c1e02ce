package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// PolicyPublished ("policy.published") proposes a new version of a policy. The
// policy stage checks it, numbers it and broadcasts it.
type PolicyPublished struct {
	_ operators.Input `type:"policy.published"`

	Name       string            `v:"name" privacy:"kept" rules:"required"` // `allocation`, `identity`, `value`, `actions`, `stock`, `credit`, `service`, `coupons`, `scores`, `traits`, `segments`, `reports` or `worklists`
	Author     string            `v:"author" privacy:"remark"`              // free text for the history, at most 1,000 bytes
	Comment    string            `v:"comment" privacy:"remark"`             // free text for the history, at most 1,000 bytes
	Allocation *AllocationPolicy `v:"allocation"`                           // required for the policy of that name
	Shadow     bool              `v:"shadow"`                               // it decides nothing, and is only compared with the policy in force; see docs/guides/policies.md#shadow
	Value      *ValuePolicy      `v:"value"`                                // required for the policy of that name; see docs/reference/features/customer-value.md
	Actions    *ActionPolicy     `v:"actions"`                              // required for the policy of that name; see docs/reference/features/actions.md
	Identity   *IdentityPolicy   `v:"identity"`                             // required for the policy of that name; see docs/reference/features/identity.md
	Stock      *StockPolicy      `v:"stock" since:"feature.StockPolicy"`    // required for the policy of that name, in which a field that is left out has its default; see docs/reference/features/stock-policy.md

	Credit  *CreditPolicy  `v:"credit" since:"feature.Credits" rare:"true"`         // as `stock`, for the policy of that name
	Service *ServicePolicy `v:"service" since:"feature.ServiceRouting" rare:"true"` // as `stock`, for the policy of that name
	Coupons *CouponsPolicy `v:"coupons" since:"feature.Coupons" rare:"true"`        // as `stock`, for the policy of that name
	Scores  *ScoresPolicy  `v:"scores" since:"feature.PlaceScores" rare:"true"`     // as `stock`, for the policy of that name
	Traits  *TraitsPolicy  `v:"traits" since:"feature.Traits" rare:"true"`          // as `stock`, for the policy of that name

	Segments *SegmentsPolicy `v:"segments" since:"feature.Segments" rare:"true"`  // as `stock`, for the policy of that name; see docs/reference/features/segments.md
	Reports  *ReportsPolicy  `v:"reports" since:"feature.Statistics" rare:"true"` // required for the policy of that name; see docs/reference/features/reports.md#count-sales

	Worklists *WorklistsPolicy `v:"worklists" since:"feature.Worklists" rare:"true"` // as `stock`, for the policy of that name; see docs/reference/features/worklists.md#worklists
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
}

// AllocationPolicy shapes allocation decisions. Costs are in millionths of the
// order's currency.
type AllocationPolicy struct {
	ShippingPerParcel state.Decimal    `v:"shipping_per_parcel"`                     // 0 to 1,000,000, in the order's currency; added to the location's own cost
	ShippingPerKM     state.Decimal    `v:"shipping_per_km"`                         // 0 to 1,000,000, per parcel and great-circle kilometre
	SplitPerParcel    state.Decimal    `v:"split_per_parcel"`                        // 0 to 1,000,000, for each parcel beyond the first
	HandlingPerUnit   state.Decimal    `v:"handling_per_unit"`                       // 0 to 500; added to the location's own cost
	CapacityPrice     state.Decimal    `v:"capacity_price"`                          // 0 to 1,000,000, per parcel at a full location, falling to 0 at an empty one
	SafetyStock       int64            `v:"safety_stock"`                            // 0 to 1,000,000, for products that name none
	ReturnDays        int64            `v:"return_days"`                             // 0 to 400, for products that name none
	OrderTimeout      state.Time       `v:"order_timeout_us"`                        // 1 ms to 1 h of log time, after which a decision is forced
	ReservationTTL    state.Time       `v:"reservation_ttl_us"`                      // 1 min to 365 days; what is not shipped by then is released
	ReturnsTo         string           `v:"returns_to" privacy:"kept"`               // `on_hand` or `inspection`
	PartialOrders     bool             `v:"partial_orders"`                          // if false, an order is filled whole or fails
	ConfidenceFloor   state.Decimal    `v:"confidence_floor"`                        // 0 to 1; nothing is promised from places whose confidence is below it
	Pools             []PoolRule       `v:"pools"`                                   // rules that close a pool to some channels
	Franchises        []OwnerRule      `v:"franchises"`                              // rules that close an owner's stock to some channels
	ConfidenceWeight  state.Decimal    `v:"confidence_weight"`                       // 0 to 1; reduces what a place can promise by the fraction weight × (1 − confidence), rounded up
	RejectionCost     state.Decimal    `v:"rejection_cost"`                          // 0 to 1,000,000, per parcel, multiplied by how far the place's acceptance is below 0.95; 5 in the default policy
	AcceptanceFloor   state.Decimal    `v:"acceptance_floor"`                        // 0 to 1; places whose acceptance is below it are not chosen
	DepletionAlerts   string           `v:"depletion_alerts" privacy:"kept"`         // which places raise `out_of_stock` without a `stock.asked`: `online` (the default), `all` or `none`
	Rules             []AllocationRule `v:"rules"`                                   // at most 32
	OnlineDemand      bool             `v:"online_demand" since:"feature.Proposals"` // counts online orders for the assortment of the store nearest to their destination; see docs/reference/features/proposals.md#catchments

	Currency          string     `v:"currency" privacy:"shown" rules:"currency" since:"feature.HomeCurrency"` // the home currency, in which all costs are; default: whichever currency the order has
	LocalDays         bool       `v:"local_days" since:"feature.HomeCurrency"`                                // a location's days are those of its `timezone`, not of UTC: for its `daily_capacity`, and for its counts of orders and visits
	Readdress         bool       `v:"readdress" since:"feature.OrderChanges"`                                 // an edit with a new destination is decided again, as far as nothing is picked
	PickupPreparation state.Time `v:"pickup_preparation_us" since:"feature.Pickups"`                          // 0 to 12 h: how long an open store takes to get an order ready for pickup
	PickupWindow      state.Time `v:"pickup_window_us" since:"feature.Pickups"`                               // up to 365 days: how long a ready order waits to be collected; 0 means 7 days

	BidPrices *BidPricePolicy `v:"bid_prices" since:"feature.BidPrices" rare:"true"` // adds the opportunity cost of scarce units; see docs/reference/features/bid-prices.md
}

// AllocationRule forbids a place to an order, or makes a parcel from it more expensive,
// where its condition holds.
type AllocationRule struct {
	Rule   string        `v:"rule" privacy:"kept"`   // its name, which decisions cite
	When   string        `v:"when" privacy:"remark"` // a condition over order, line and place; see docs/reference/features/order-sourcing.md#conditions
	Effect string        `v:"effect" privacy:"kept"` // `forbid` or `cost`
	Cost   state.Decimal `v:"cost"`                  // per parcel, above 0 and up to 1,000,000; only with the effect `cost`
}

// Effects of an allocation rule.
const (
	EffectForbid = "forbid"
	EffectCost   = "cost"
)

// PoolRule forbids orders of some channel classes to draw on a pool.
type PoolRule struct {
	Rule     string   `v:"rule" privacy:"kept"` // its name of 1 to 100 bytes, which decisions cite
	Pool     string   `v:"pool" privacy:"kept" rules:"key"`
	Channels []string `v:"channels" privacy:"kept" rules:"channel"` // the channels that may not draw on the pool
}

// OwnerRule forbids orders taken elsewhere to draw on an owner's stock.
type OwnerRule struct {
	Rule     string   `v:"rule" privacy:"kept"` // its name, which decisions cite
	Owner    string   `v:"owner" privacy:"kept"`
	Channels []string `v:"channels" privacy:"kept" rules:"channel"` // the channels that may not draw on the owner's stock; default: all orders but those taken at the owner's own locations
}

// ValuePolicy says what customers are worth and how they are treated. Money is in
// millionths of Currency or, without one, of whichever currency a purchase is in.
type ValuePolicy struct {
	ChannelDays    int64             `v:"channel_days"`    // how long a channel class counts after its last use
	ChannelFactors []ChannelFactor   `v:"channel_factors"` // increasing, with diminishing steps
	HalfLifeDays   int64             `v:"half_life_days"`  // of the value of an engagement
	Worth          EngagementWorth   `v:"worth"`
	StageDays      StageDays         `v:"stage_days"`
	TrendDays      int64             `v:"trend_days"` // that are compared with as many before them
	Tiers          []ValueTier       `v:"tiers"`      // the lowest first
	TierSlack      state.Decimal     `v:"tier_slack"` // share of its index that a tier may fall short of before it is lost
	Strategies     []Strategy        `v:"strategies"` // the first that fits counts
	Purchases      PurchaseModel     `v:"purchases"`
	Spend          SpendModel        `v:"spend"`
	Prices         []CategoryPricing `v:"prices"`

	Currency string `v:"currency" privacy:"shown" rules:"currency" since:"feature.HomeCurrency" rare:"true"` // the home currency, to which purchases are converted and in which this policy's amounts are; see docs/reference/features/customer-value.md#home-currency
}

// ChannelFactor multiplies the value of customers who use this many channel classes.
type ChannelFactor struct {
	Channels int64         `v:"channels"`
	Factor   state.Decimal `v:"factor"`
}

// EngagementWorth is the value of each kind of engagement, before decay.
type EngagementWorth struct {
	Seen        state.Decimal `v:"seen"`   // was shown or searched for something
	Looked      state.Decimal `v:"looked"` // a click, a view, a scan, a talk with a guide
	Wanted      state.Decimal `v:"wanted"` // a favourite, a cart, a coupon, a question for stock
	Visited     state.Decimal `v:"visited"`
	Tried       state.Decimal `v:"tried"`
	Recommended state.Decimal `v:"recommended"`    // a review, a share
	Bought      state.Decimal `v:"bought"`         // per day with a purchase
	Spent       state.Decimal `v:"share_of_spent"` // share of the amount paid
}

// StageDays is how long evidence for a stage counts.
type StageDays struct {
	Aware      int64 `v:"aware"`
	Interested int64 `v:"interested"`
	Purchased  int64 `v:"purchased"`
	Loyal      int64 `v:"loyal"`
}

// ValueTier is what customers get whose index is high enough.
type ValueTier struct {
	Tier         string        `v:"tier" privacy:"kept"`
	From         state.Decimal `v:"from"` // the lowest index; 0 for the lowest tier
	Entitlements []string      `v:"entitlements" privacy:"kept"`
}

// Strategy is how customers are treated. An empty list fits all.
type Strategy struct {
	Strategy string   `v:"strategy" privacy:"kept"`
	Tiers    []string `v:"tiers" privacy:"kept"`
	Stages   []string `v:"stages" privacy:"kept"`
	Trends   []string `v:"trends" privacy:"kept"`
}

// PurchaseModel predicts how often a customer buys, after Fader, Hardie and Lee,
// "Counting Your Customers the Easy Way" (2005). Time is in weeks. It is fitted to
// past purchases.
type PurchaseModel struct {
	R        state.Decimal  `v:"r"`
	Alpha    state.Decimal  `v:"alpha"`
	A        state.Decimal  `v:"a"`
	B        state.Decimal  `v:"b"`
	Horizon  int64          `v:"horizon_weeks"` // of the forecast
	Expected []ExpectedDays `v:"expected"`      // by days of purchase after the first one
}

// ExpectedDays is the expected number of future purchase days of an active customer with Repeated
// repeat purchase days.
type ExpectedDays struct {
	Repeated int64           `v:"repeated"`
	Since    []ExpectedSince `v:"since"` // by weeks since the first one
}

// ExpectedSince is the expected number of future purchase days, Weeks after the first purchase.
type ExpectedSince struct {
	Weeks int64         `v:"weeks"`
	Days  state.Decimal `v:"days"`
}

// SpendModel predicts what a customer spends on a day of purchase, after Fader and
// Hardie, "The Gamma-Gamma Model of Monetary Value" (2013).
type SpendModel struct {
	P     state.Decimal `v:"p"`
	Q     state.Decimal `v:"q"`
	Gamma state.Decimal `v:"gamma"`
}

// CategoryPricing holds the lower bounds of a category's price quintiles.
type CategoryPricing struct {
	Category string        `v:"category" privacy:"kept"`
	Second   state.Decimal `v:"second"`
	Third    state.Decimal `v:"third"`
	Fourth   state.Decimal `v:"fourth"`
	Fifth    state.Decimal `v:"fifth"`
}

// ActionPolicy shapes what is done for customers: which actions there are, what
// calls for them, and how often and when a customer may be approached.
type ActionPolicy struct {
	Rules      []ActionRule  `v:"rules"`
	Caps       []ContactCap  `v:"caps"`
	QuietFrom  string        `v:"quiet_from" privacy:"kept"`  // start of quiet hours in the customer's zone, as "21:00"
	QuietUntil string        `v:"quiet_until" privacy:"kept"` // their end; equal to the start: none
	Timezone   string        `v:"timezone" privacy:"kept"`    // for customers without a known zone
	CoolDown   state.Time    `v:"cool_down_us"`               // what was bought or offered is not recommended within it; 0: nothing rests
	NewShare   state.Decimal `v:"new_share"`                  // of items offered: neither bought nor looked at before, 0 to 1
	Nothing    state.Decimal `v:"nothing"`                    // priority of doing nothing
	HalfValue  state.Decimal `v:"half_value"`                 // value index of a customer who counts one and a half times
	Delivery   state.Time    `v:"delivery_us"`                // delivery time of goods in stock

	OpenStoresFirst bool `v:"open_stores_first" since:"feature.DeliveryServices" rare:"true"` // offers name stores that are open before nearer places
}

// ActionRule is one thing that may be done, and for whom.
type ActionRule struct {
	Rule       string        `v:"rule" privacy:"kept"`           // cited by its decisions
	Action     string        `v:"action" privacy:"kept"`         // tell_guide, ship_or_hold …
	Purpose    string        `v:"purpose" privacy:"kept"`        // marketing or service
	On         []string      `v:"on" privacy:"kept"`             // kinds of facts that trigger it
	When       string        `v:"when" privacy:"remark"`         // a condition over trigger and customer; empty: always
	About      string        `v:"about" privacy:"kept"`          // whose stock is looked up: "", trigger, interests, exchange or new
	Suits      string        `v:"suits" privacy:"remark"`        // a condition over item and stock too; empty: always
	To         string        `v:"to" privacy:"kept" rules:"key"` // guide, agent or customer
	Once       string        `v:"once" privacy:"kept"`           // scope of one alert: visit, item, case, order or trigger
	Again      state.Time    `v:"again_us"`                      // until the scope may alert again
	Valid      state.Time    `v:"valid_us"`                      // counted from the trigger
	Propensity state.Decimal `v:"propensity"`                    // before anything is learned, between 0 and 1
	Context    state.Decimal `v:"context"`                       // how well it fits the moment, 0 to 1
	Lever      state.Decimal `v:"lever"`                         // how much it changes behaviour, 0 to 1
	Escalation []TimeOut     `v:"escalation"`                    // the next superior is told after each of them
	Say        string        `v:"say" privacy:"remark"`          // how the message begins
	After      state.Time    `v:"after_us"`                      // delay before it is evaluated
	Warranty   bool          `v:"warranty"`                      // After counts back from the end of the purchase's warranty
	Restocked  bool          `v:"restocked"`                     // evaluated when the trigger's SKU is restocked, within After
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
)

// TimeOut is how long somebody may leave an alert without an answer.
type TimeOut struct {
	After state.Time `v:"after_us"` // log time
}

// ContactCap limits how often a customer is contacted, over all channels, brands and guides. Days
// are their local calendar days: 1 is today, 7 the last seven.
type ContactCap struct {
	Cap     string   `v:"cap" privacy:"kept"`     // cited by its suppressions
	Actions []string `v:"actions" privacy:"kept"` // that are counted and stopped; empty: all of marketing
	Most    int64    `v:"most"`
	Days    int64    `v:"days"` // at most 31
}
