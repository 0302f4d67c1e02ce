package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// PolicyPublished ("policy.published") submits a new policy version. The cluster validates the version, numbers it and
// distributes it.
type PolicyPublished struct {
	_ operators.Input `type:"policy.published"`

	// The policy's name, such as `allocation`. The document must contain only that policy's section.
	Name       string            `v:"name" privacy:"kept" rules:"required,lower"`
	Author     string            `v:"author" privacy:"remark"`  // the author shown in the version history, at most 1,000 bytes
	Comment    string            `v:"comment" privacy:"remark"` // a comment for the version history, at most 1,000 bytes
	Allocation *AllocationPolicy `v:"allocation"`               // see docs/reference/policies.md#allocation
	// True publishes an `allocation` policy only for comparison with the active policy; see
	// docs/guides/policies.md#shadow.
	Shadow   bool            `v:"shadow"`
	Value    *ValuePolicy    `v:"value"`                             // see docs/reference/policies.md#value
	Actions  *ActionPolicy   `v:"actions"`                           // see docs/reference/policies.md#actions
	Identity *IdentityPolicy `v:"identity"`                          // see docs/reference/policies.md#identity
	Stock    *StockPolicy    `v:"stock" since:"feature.StockPolicy"` // see docs/reference/policies.md#stock

	Credit  *CreditPolicy  `v:"credit" since:"feature.Credits" rare:"true"`         // see docs/reference/policies.md#credit
	Service *ServicePolicy `v:"service" since:"feature.ServiceRouting" rare:"true"` // see docs/reference/policies.md#service
	Coupons *CouponsPolicy `v:"coupons" since:"feature.Coupons" rare:"true"`        // see docs/reference/policies.md#coupons
	Scores  *ScoresPolicy  `v:"scores" since:"feature.PlaceScores" rare:"true"`     // see docs/reference/policies.md#scores
	Traits  *TraitsPolicy  `v:"traits" since:"feature.Traits" rare:"true"`          // see docs/reference/policies.md#traits

	Segments *SegmentsPolicy `v:"segments" since:"feature.Segments" rare:"true"`  // see docs/reference/policies.md#segments
	Reports  *ReportsPolicy  `v:"reports" since:"feature.Statistics" rare:"true"` // see docs/reference/policies.md#reports

	Worklists *WorklistsPolicy `v:"worklists" since:"feature.Worklists" rare:"true"` // see docs/reference/policies.md#worklists

	Deadlines *DeadlinesPolicy `v:"deadlines" since:"feature.Deadlines" rare:"true"` // see docs/reference/policies.md#deadlines

	// Optimistic locking: the latest version that you have read, plus 1. If the new version would get another number,
	// it is rejected with `policy_changed`.
	ExpectedVersion int64 `v:"expected_version" since:"feature.ExpectedVersions" rare:"true"`

	Outputs *OutputsPolicy `v:"outputs" since:"feature.StateTopics" rare:"true"` // see docs/reference/policies.md#outputs

	// Set by Anabranch, which ignores a value that you send: the identity that the HTTP API authenticated.
	VerifiedAuthor *VerifiedAuthor `v:"verified_author" since:"feature.VerifiedAuthors" rare:"true"`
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
	if has("outputs") {
		e.Outputs = DefaultOutputsPolicy()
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
	case e.Outputs != nil:
		return e.Outputs.listNeededTopics()
	case e.Coupons != nil && e.Coupons.Enabled, e.Scores != nil && e.Scores.Enabled:
		return []string{"alerts"}
	}
	return nil
}

// Policy is one numbered version, as broadcast and as kept in the history.
type Policy struct {
	Name       string            `v:"name"`                              // the policy's name
	Version    int64             `v:"version"`                           // from 1; 0 is the built-in default
	Published  state.Time        `v:"published"`                         // when this version was published
	Author     string            `v:"author"`                            // who published this version
	Comment    string            `v:"comment"`                           // the author's comment
	Allocation *AllocationPolicy `v:"allocation"`                        // the settings of the policy `allocation`
	Shadow     bool              `v:"shadow"`                            // has decided nothing
	Value      *ValuePolicy      `v:"value"`                             // the settings of the policy `value`
	Actions    *ActionPolicy     `v:"actions"`                           // the settings of the policy `actions`
	Identity   *IdentityPolicy   `v:"identity"`                          // the settings of the policy `identity`
	Stock      *StockPolicy      `v:"stock" since:"feature.StockPolicy"` // the settings of the policy `stock`

	Credit *CreditPolicy `v:"credit" since:"feature.Credits" rare:"true"` // the settings of the policy `credit`
	// The settings of the policy `service`.
	Service *ServicePolicy `v:"service" since:"feature.ServiceRouting" rare:"true"`
	Coupons *CouponsPolicy `v:"coupons" since:"feature.Coupons" rare:"true"`    // the settings of the policy `coupons`
	Scores  *ScoresPolicy  `v:"scores" since:"feature.PlaceScores" rare:"true"` // the settings of the policy `scores`
	Traits  *TraitsPolicy  `v:"traits" since:"feature.Traits" rare:"true"`      // the settings of the policy `traits`

	// The settings of the policy `segments`.
	Segments *SegmentsPolicy `v:"segments" since:"feature.Segments" rare:"true"`
	// The settings of the policy `reports`.
	Reports *ReportsPolicy `v:"reports" since:"feature.Statistics" rare:"true"`

	// The settings of the policy `worklists`.
	Worklists *WorklistsPolicy `v:"worklists" since:"feature.Worklists" rare:"true"`

	// The settings of the policy `deadlines`.
	Deadlines *DeadlinesPolicy `v:"deadlines" since:"feature.Deadlines" rare:"true"`

	HoldOutPeriods []HoldOutPeriod `v:"hold_out_periods" since:"feature.HoldOuts" rare:"true"` // of the actions policy; the cluster keeps them from version to version

	// The settings of the policy `outputs`.
	Outputs *OutputsPolicy `v:"outputs" since:"feature.StateTopics" rare:"true"`

	// The authenticated identity that published this version, whatever `author` says; absent if none was verified.
	VerifiedAuthor *VerifiedAuthor `v:"verified_author" since:"feature.VerifiedAuthors" rare:"true"`
}

// AllocationPolicy sets the costs of fulfilling an order from a location, and which stock an order may not use. See
// docs/reference/features/order-sourcing.md.
type AllocationPolicy struct {
	// The cost per parcel, added to the location's `shipping_cost`; 0 to 1,000,000.
	ShippingPerParcel state.Decimal `v:"shipping_per_parcel"`
	ShippingPerKM     state.Decimal `v:"shipping_per_km"`  // the cost per parcel and great-circle kilometre; 0 to 1,000,000
	SplitPerParcel    state.Decimal `v:"split_per_parcel"` // the cost of each parcel beyond the first; 0 to 1,000,000
	// The cost per unit, added to the location's `handling_cost`; 0 to 1,000,000.
	HandlingPerUnit state.Decimal `v:"handling_per_unit"`
	// The extra cost per parcel at full daily capacity, falling to 0 at an idle location; 0 to 1,000,000.
	CapacityPrice state.Decimal `v:"capacity_price"`
	// The safety stock per stock pool, for products without their own `safety_stock`; 0 to 1,000,000.
	SafetyStock int64 `v:"safety_stock"`
	// The return period in days, for products without their own `return_days`; 0 to 400.
	ReturnDays int64 `v:"return_days"`
	// How long sourcing may take, in log time (the cluster's clock). The order is then decided with the units reserved
	// so far; 1 ms to 1 hour.
	OrderTimeout state.Time `v:"order_timeout_us"`
	// How long unshipped goods stay reserved; 1 minute to 365 days.
	ReservationTTL state.Time `v:"reservation_ttl_us"`
	// Whether returned goods go on hand immediately or wait for inspection.
	ReturnsTo     string `v:"returns_to" privacy:"kept" rules:"words=returns_to"`
	PartialOrders bool   `v:"partial_orders"` // if false, an order is filled completely or fails
	// Stock whose `confidence` is below this threshold is not promised; 0 to 1.
	ConfidenceFloor state.Decimal `v:"confidence_floor"`
	// Rules that exclude channels from a stock pool; at most 200 together with `franchises`.
	Pools []PoolRule `v:"pools"`
	// Rules that exclude channels from an owner's stock; at most 200 together with `pools`.
	Franchises []OwnerRule `v:"franchises"`
	// Promises fewer units where the stock figure is uncertain; 0 to 1. The share weight × (1 − confidence) is not
	// promised, rounded up. With weight 1 and confidence 0.75, that is 3 of 10 units.
	ConfidenceWeight state.Decimal `v:"confidence_weight"`
	// Penalises locations whose order acceptance rate is below 0.95: each parcel costs this amount × (0.95 − rate)
	// extra; 0 to 1,000,000.
	RejectionCost state.Decimal `v:"rejection_cost"`
	// Locations whose order acceptance rate is below this threshold are not chosen; 0 to 1.
	AcceptanceFloor state.Decimal `v:"acceptance_floor"`
	// Which locations raise an `out_of_stock` alert as soon as an SKU sells out, instead of only after a stock enquiry
	// (`stock.asked`). Empty means `online`.
	DepletionAlerts string           `v:"depletion_alerts" privacy:"kept" rules:"words=depletion_alerts"`
	Rules           []AllocationRule `v:"rules"` // up to 32 conditional rules that exclude a location or add to its cost
	// If true, an online order counts as demand in assortment proposals for the store nearest its destination; see
	// docs/reference/features/proposals.md#catchments.
	OnlineDemand bool `v:"online_demand" since:"feature.Proposals"`

	// The home currency of all costs. If empty, costs are in each order's currency.
	Currency string `v:"currency" privacy:"shown" rules:"currency" since:"feature.HomeCurrency"`
	// If true, a location's `daily_capacity` and its daily order and visit counts use its `timezone` instead of UTC.
	LocalDays bool `v:"local_days" since:"feature.HomeCurrency"`
	// If true, changing an order's destination re-sources its units, except where picking has started.
	Readdress         bool       `v:"readdress" since:"feature.OrderChanges"`
	PickupPreparation state.Time `v:"pickup_preparation_us" since:"feature.Pickups"` // how long an open store takes to get an order ready for pickup; 0 to 12 hours
	PickupWindow      state.Time `v:"pickup_window_us" since:"feature.Pickups"`      // how long a ready order waits to be collected, up to 365 days; 0 means 7 days

	// Adds the opportunity cost of scarce units to the sourcing cost; see docs/reference/features/bid-prices.md.
	BidPrices *BidPricePolicy `v:"bid_prices" since:"feature.BidPrices" rare:"true"`
	// How many offers (one SKU at one location) the search for the cheapest split may examine; up to 5,000,000. 0 means
	// 500,000, which takes about 2 ms. See docs/reference/features/order-sourcing.md#splits.
	SplitSearchBudget int64 `v:"split_search_budget" since:"feature.OptimalSplits" rare:"true"`
}

// AllocationRule forbids a place to an order, or makes a parcel from it more expensive,
// where its condition holds.
type AllocationRule struct {
	// The rule's name, shown in decisions; 1 to 100 bytes, unique within the policy.
	Rule string `v:"rule" privacy:"kept"`
	// A condition on `order`, `line` and `place`; see docs/reference/features/order-sourcing.md#conditions.
	When string `v:"when" privacy:"remark"`
	// `forbid` excludes matching stock, and `cost` adds a cost.
	Effect string        `v:"effect" privacy:"kept" rules:"words=rule_effect"`
	Cost   state.Decimal `v:"cost"` // for the effect `cost` only, the extra cost per parcel; above 0, up to 1,000,000
}

// Effects of an allocation rule.
const (
	EffectForbid = "forbid"
	EffectCost   = "cost"
)

// PoolRule forbids orders of some channel classes to draw on a pool.
type PoolRule struct {
	// The rule's name, shown in decisions; 1 to 100 bytes, unique within the policy.
	Rule string `v:"rule" privacy:"kept"`
	Pool string `v:"pool" privacy:"kept" rules:"key"` // the restricted stock pool
	// The channels whose orders may not use the pool; at least one.
	Channels []string `v:"channels" privacy:"kept" rules:"channel"`
}

// OwnerRule forbids orders taken elsewhere to draw on an owner's stock.
type OwnerRule struct {
	// The rule's name, shown in decisions; 1 to 100 bytes, unique within the policy.
	Rule  string `v:"rule" privacy:"kept"`
	Owner string `v:"owner" privacy:"kept"` // the `owner` of the locations whose stock is restricted
	// The channels whose orders may not use the owner's stock. If empty, only orders taken at the owner's locations may
	// use it.
	Channels []string `v:"channels" privacy:"kept" rules:"channel"`
}

// ValuePolicy defines customer value, tiers and marketing strategies. See docs/reference/features/customer-value.md.
type ValuePolicy struct {
	// A channel counts towards `channel_factors` for this many days after the customer last used it; 1 to 730.
	ChannelDays int64 `v:"channel_days"`
	// From 1 to 5 multipliers of the value index, for customers who use one channel, two channels and so on. The
	// factors must increase, and no increase may exceed the previous increase: 1, 1.3, 1.5 is valid, but 1, 1.2, 1.5 is
	// not.
	ChannelFactors []ChannelFactor `v:"channel_factors"`
	HalfLifeDays   int64           `v:"half_life_days"` // the half-life of an engagement's value, in days; 1 to 730
	// The value that each kind of engagement adds to a customer's index, before decay; 0 to 90,000,000 unless stated
	// otherwise.
	Worth     EngagementWorth `v:"worth"`
	StageDays StageDays       `v:"stage_days"` // for how many days an engagement keeps a customer in a lifecycle phase; each 1 to 3,650
	// A customer's trend compares the activity in this many days with the preceding period of equal length; 7 to 365.
	TrendDays int64       `v:"trend_days"`
	Tiers     []ValueTier `v:"tiers"` // from 1 to 16 tiers, the lowest first
	// A margin that stops customers from switching back and forth between tiers, from 0 to below 1. With 0.1, a
	// customer loses a tier only when their value index is 10 % below the tier's threshold.
	TierSlack state.Decimal `v:"tier_slack"`
	// Up to 64 marketing strategies. The first entry that matches a customer applies. A customer must match each of the
	// entry's non-empty lists.
	Strategies []Strategy    `v:"strategies"`
	Purchases  PurchaseModel `v:"purchases"` // the model of expected purchases (BG/NBD, with time in weeks), which `anabranch fit value` writes
	Spend      SpendModel    `v:"spend"`     // the model of expected spend (Gamma-Gamma), which `anabranch fit value` writes
	// The price quintiles of up to 400 categories, which determine a customer's price range.
	Prices []CategoryPricing `v:"prices"`

	// The home currency of the value index and of this policy's amounts; see
	// docs/reference/features/customer-value.md#home-currency.
	Currency string `v:"currency" privacy:"shown" rules:"currency" since:"feature.HomeCurrency" rare:"true"`
}

// ChannelFactor multiplies the value of customers who use this many channel classes.
type ChannelFactor struct {
	Channels int64         `v:"channels"` // the number of channels: 1 in the first entry, 2 in the second, and so on
	Factor   state.Decimal `v:"factor"`   // the multiplier of the value index; above 0, up to 100
}

// EngagementWorth is the value of each kind of engagement, before decay.
type EngagementWorth struct {
	Seen        state.Decimal `v:"seen"`           // the value of an impression or search
	Looked      state.Decimal `v:"looked"`         // the value of a click, view, scan or conversation with a store associate
	Wanted      state.Decimal `v:"wanted"`         // the value of a favourite, cart addition, coupon or stock enquiry
	Visited     state.Decimal `v:"visited"`        // the value of a store visit
	Tried       state.Decimal `v:"tried"`          // the value of a try-on
	Recommended state.Decimal `v:"recommended"`    // the value of a review or share
	Bought      state.Decimal `v:"bought"`         // the value of a day with a purchase; 0 to 1,000,000,000
	Spent       state.Decimal `v:"share_of_spent"` // the share of a purchase's amount that is added to customer value; 0 to 1
}

// StageDays is how long evidence for a lifecycle phase counts.
type StageDays struct {
	Aware      int64 `v:"aware"`      // the days until the phase `aware` expires
	Interested int64 `v:"interested"` // the days until the phase `interested` expires
	Purchased  int64 `v:"purchased"`  // the days until the phase `purchased` expires
	Loyal      int64 `v:"loyal"`      // the days until the phase `loyal` expires
}

// ValueTier is what customers get whose index is high enough.
type ValueTier struct {
	Tier         string        `v:"tier" privacy:"kept"`         // the tier's name, 1 to 100 bytes
	From         state.Decimal `v:"from"`                        // the tier's minimum value index: 0 for the first tier, then increasing
	Entitlements []string      `v:"entitlements" privacy:"kept"` // up to 32 benefits, such as `free_shipping`
}

// Strategy is how customers are treated. An empty list fits all.
type Strategy struct {
	Strategy string   `v:"strategy" privacy:"kept"`                   // the strategy's name, 1 to 100 bytes
	Tiers    []string `v:"tiers" privacy:"kept"`                      // the tiers that the strategy matches
	Stages   []string `v:"stages" privacy:"kept" rules:"words=stage"` // the lifecycle phases that the strategy matches
	Trends   []string `v:"trends" privacy:"kept" rules:"words=trend"` // the activity trends that the strategy matches
}

// PurchaseModel predicts how often a customer buys, after Fader, Hardie and Lee,
// "Counting Your Customers the Easy Way" (2005). Time is in weeks. It is fitted to
// past purchases.
type PurchaseModel struct {
	// The shape of the purchase rate distribution. `r`, `alpha`, `a` and `b` are above 0, up to 10,000.
	R       state.Decimal `v:"r"`
	Alpha   state.Decimal `v:"alpha"`         // the scale of the purchase rate distribution
	A       state.Decimal `v:"a"`             // the first parameter of the churn probability distribution
	B       state.Decimal `v:"b"`             // the second parameter of the churn probability distribution
	Horizon int64         `v:"horizon_weeks"` // the forecast horizon of `expected`, in weeks; 1 to 520
	// A lookup table of an active customer's forecast purchase days. Values between its 1 to 32 rows are interpolated.
	Expected []ExpectedDays `v:"expected"`
}

// ExpectedDays is the expected number of future purchase days of an active customer with Repeated
// repeat purchase days.
type ExpectedDays struct {
	// The number of days with a purchase, not counting the customer's first: 0 in the first row, then increasing.
	Repeated int64           `v:"repeated"`
	Since    []ExpectedSince `v:"since"` // the forecasts by time since the first purchase, in 1 to 64 columns
}

// ExpectedSince is the expected number of future purchase days, Weeks after the first purchase.
type ExpectedSince struct {
	Weeks int64         `v:"weeks"` // the weeks since the first purchase: 0 in the first column, and then rising
	Days  state.Decimal `v:"days"`  // the forecast number of days with a purchase; at most the horizon's length
}

// SpendModel predicts what a customer spends on a day of purchase, after Fader and
// Hardie, "The Gamma-Gamma Model of Monetary Value" (2013).
type SpendModel struct {
	P     state.Decimal `v:"p"`     // the shape of the distribution of one customer's spend; above 0 and up to 10,000
	Q     state.Decimal `v:"q"`     // the shape of the spend distribution across customers; above 1, up to 10,000
	Gamma state.Decimal `v:"gamma"` // the scale of the spend distribution across customers; 0 to 1,000,000,000
}

// CategoryPricing holds the lower bounds of a category's price quintiles.
type CategoryPricing struct {
	Category string        `v:"category" privacy:"kept"` // the products' `category`
	Second   state.Decimal `v:"second"`                  // the lowest price of the second quintile
	Third    state.Decimal `v:"third"`                   // the lowest price of the third quintile; at least `second`
	Fourth   state.Decimal `v:"fourth"`                  // the lowest price of the fourth quintile
	Fifth    state.Decimal `v:"fifth"`                   // the lowest price of the fifth quintile
}
