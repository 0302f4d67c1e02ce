package event

import (
	"strings"

	"anabranch.dev/state"
)

// Fact is one item of a person's history. Kind is the type of the input event or a derived kind
// below; only the fields that apply to it are set. Quantities are [WholeUnits].
type Fact struct {
	Kind     string        `v:"kind"`   // what the customer did
	Time     state.Time    `v:"time"`   // event time
	Until    state.Time    `v:"until"`  // end of an interval
	Source   string        `v:"source"` // where the event came from
	ID       string        `v:"id"`     // of the outside event, unique in Source
	Channel  string        `v:"channel"`
	Location string        `v:"location"`
	Zone     string        `v:"zone"`
	District string        `v:"district"`
	SKU      string        `v:"sku"`
	Brand    string        `v:"brand"`
	Category string        `v:"category"`
	Quantity int64         `v:"quantity"`
	Amount   state.Decimal `v:"amount"` // of all of Quantity
	Currency string        `v:"currency"`
	Staff    string        `v:"staff"`
	Order    string        `v:"order"`
	Receipt  string        `v:"receipt"`
	Case     string        `v:"case"`
	Campaign string        `v:"campaign"`
	Medium   string        `v:"medium"` // the contact medium, or the medium of an ad or campaign link
	Query    string        `v:"query"`  // the search text
	Reason   string        `v:"reason"` // detail that depends on the event type, such as the kind of a service request or feedback, or a consent's purpose
	Score    int64         `v:"score"`  // the score that the customer gave
	// Destination is where the goods of an order go.
	Destination *Destination `v:"destination"`
	// Items are the goods of an order or a sale. Quantity and Amount are those of all.
	Items []FactItem `v:"items"`
	// Ordered is the time of the order or sale that a cancellation or return refers to. For the kind `order.unnamed`,
	// it is the day on which the order is counted.
	Ordered state.Time `v:"ordered"`

	// Timezone is the IANA time zone of a click or a link. The profile keeps the newest one. The timeline omits it.
	Timezone string `v:"timezone" since:"feature.CustomerZones" rare:"true"`
	// True if the fact is about one line of an order or a sale, whose product is a non-stock product.
	WithoutStock bool `v:"without_stock" since:"feature.EarnedValue" rare:"true"`
}

// FactItem is a line of an order or a sale.
type FactItem struct {
	SKU      string        `v:"sku"`
	Brand    string        `v:"brand"`
	Category string        `v:"category"`
	Quantity int64         `v:"quantity"`
	Amount   state.Decimal `v:"amount"` // the value of the units

	// True for a non-stock product, such as a fee, service or bag.
	WithoutStock bool `v:"without_stock" since:"feature.EarnedValue" rare:"true"`
}

// Goods yields the items of a fact or, if it has none, the one that it names itself.
func (f *Fact) Goods(yield func(FactItem) bool) {
	for i := range max(1, len(f.Items)) {
		if !yield(f.itemAt(i)) {
			return
		}
	}
}

func (f *Fact) itemAt(i int) FactItem {
	if len(f.Items) == 0 {
		return FactItem{SKU: f.SKU, Brand: f.Brand, Category: f.Category, Quantity: f.Quantity, Amount: f.Amount,
			WithoutStock: f.WithoutStock}
	}
	return f.Items[i]
}

// MayBeInStore reports whether the fact has a location, and a channel that can be a physical store.
func (f *Fact) MayBeInStore() bool {
	return f.Location != "" && (f.Channel == "" || f.Channel == "own_store" || f.Channel == "franchise_store")
}

// NarrowTo makes the fact one about a single item.
func (f *Fact) NarrowTo(x FactItem) {
	f.SKU, f.Brand, f.Category, f.Quantity, f.Amount, f.Items = x.SKU, x.Brand, x.Category, x.Quantity, x.Amount, nil
	f.WithoutStock = x.WithoutStock
}

// Kinds of derived facts, with the fields that they set.
const (
	FactVisitStarted    = "visit.started"     // Location
	FactVisitEnded      = "visit.ended"       // Location, Time to Until
	FactZoneEntered     = "zone.entered"      // Location, Zone
	FactZoneLeft        = "zone.left"         // Location, Zone, Time to Until
	FactDistrictEntered = "district.entered"  // District
	FactDistrictLeft    = "district.left"     // District, Time to Until
	FactTriedOn         = "tried_on"          // Location, Zone, SKU
	FactSessionEnded    = "session.ended"     // Channel, Time to Until, Quantity of clicks
	FactUnfollowed      = "social.unfollowed" // Brand
	FactOrderFailed     = "order.failed"      // Order, Items that could not be allocated

	// The presence reported since Time was only a passer-by's.
	FactVisitWithdrawn    = "visit.withdrawn"    // Location
	FactDistrictWithdrawn = "district.withdrawn" // District
)

// Reasons of a "customer.value" fact when the tier changed.
const (
	ReasonTierGained = "tier_gained"
	ReasonTierLost   = "tier_lost"
)

// FactDescribed records that a person's name or address was supplied.
const FactDescribed = "identity.described"

// FactTimezoneReported carries the Timezone of an identity link. It is no activity of the person.
const FactTimezoneReported = "timezone.reported"

// ActivityRecorded ("person.told") carries a fact about a person. It is addressed to the first
// identifier.
type ActivityRecorded struct {
	Identifiers []Identifier `v:"identifiers"` // the strongest first; several link each other
	Fact        Fact         `v:"fact"`
	// KeptByOrder says that the fact's order keeps the first identifier, until it gets [BuyerForgotten].
	KeptByOrder bool `v:"kept_by_order" since:"feature.OrderKeepsBuyer"`
	// IsVisitEvidence marks the copy of a recorded activity that looks for the visitor.
	IsVisitEvidence bool `v:"visit_evidence" since:"feature.Subjects" rare:"true"`
}

// OrderKey is the key of the case that holds an order's buyer.
func OrderKey(order string) string { return "order/" + order }

// IdentifierKey is the key of an identifier: its type, a colon, its pseudonym.
func IdentifierKey(i Identifier) string {
	return string(append(append(append(make([]byte, 0, 64), i.Type...), ':'), i.Value...)) // two thirds of the work of +
}

// IdentifierOf undoes [IdentifierKey].
func IdentifierOf(key string) Identifier {
	typ, value, _ := strings.Cut(key, ":")
	return Identifier{Type: typ, Value: value}
}

// CustomerMerged ("customer.merged") reports that two customer ids were merged into one customer.
type CustomerMerged struct {
	Customer string `v:"customer"` // the surviving customer id
	Loser    string `v:"loser"`    // the id that becomes an alias of `customer`
	// The identifier link that caused the merge; null if the id changed because an event with an earlier `time`
	// arrived.
	Link *LinkEvidence `v:"link"`
}

// CustomerSplit ("customer.split") reports that one customer was split into two.
type CustomerSplit struct {
	Customer string        `v:"customer"` // the customer id
	Other    string        `v:"other"`    // the id of the separate customer that some of the identifiers now form
	Link     *LinkEvidence `v:"link"`     // the link between identifiers whose withdrawal caused the split; it may be null
}

// LinkEvidence is why two identifiers are taken for one person's, without naming
// them.
type LinkEvidence struct {
	Source        string     `v:"source"`        // the source of the event that made the link
	ID            string     `v:"id"`            // the id of the event that made the link
	Rule          string     `v:"rule"`          // the kind of evidence
	Time          state.Time `v:"time"`          // the link's event time
	Authenticated bool       `v:"authenticated"` // true if the person proved the link, for example by logging in

	Brand string `v:"brand" since:"feature.Subjects" rare:"true"` // the brand that made the link, if any
	// True if the link joins two pseudonyms of one identifier.
	IsAlias bool `v:"alias" since:"feature.Subjects" rare:"true"`
}

// CustomerValue ("customer.value") reports a customer's value and marketing strategy. It is published after a merge or
// split, and when `tier`, `stage` or `strategy` changes, including through inactivity.
type CustomerValue struct {
	Customer string        `v:"customer"` // the customer id
	Index    state.Decimal `v:"index"`    // the value index, a measure of customer lifetime value; see docs/reference/features/customer-value.md
	Terms    ValueTerms    `v:"terms"`    // the components of `index`, which is `channel_factor` × (`behaviour` + `expected`)
	Tier     string        `v:"tier"`     // the customer's tier, such as `silver`
	// The customer's highest lifecycle phase with any brand: `aware`, `interested`, `purchased` or `loyal`. Empty if
	// all phases have expired through inactivity.
	Stage        string    `v:"stage"`
	Strategy     string    `v:"strategy"`     // how to treat the customer, such as `welcome`
	Entitlements []string  `v:"entitlements"` // the tier's benefits
	Policy       PolicyRef `v:"policy"`       // the policy version that was used
	Trend        string    `v:"trend"`        // the activity trend: `new`, `growing`, `steady`, `fading` or `silent`

	// The currency of `index` and `terms`, if the `value` policy sets a currency; see
	// docs/reference/features/customer-value.md#home-currency.
	Currency string `v:"currency" since:"feature.HomeCurrency" rare:"true"`
}

// ValueTerms are what a value is made of: index = channel_factor × (behaviour +
// expected).
type ValueTerms struct {
	Channels      []string      `v:"channels"`       // the channels that the customer has used recently
	ChannelFactor state.Decimal `v:"channel_factor"` // a multiplier that rises with the number of channels used
	// The time-decayed value of the customer's engagements, such as views and visits.
	Behaviour state.Decimal `v:"behaviour"`
	Expected  state.Decimal `v:"expected"`           // `expected_purchases` × `expected_spend`
	Purchases state.Decimal `v:"expected_purchases"` // the forecast number of days with a purchase
	Spend     state.Decimal `v:"expected_spend"`     // the forecast spend per day with a purchase
	Alive     state.Decimal `v:"alive"`              // the probability that the customer is still active, from 0 to 1
}

// MaxInterests bounds a portrait's Bought. Its Interests can have so many SKUs that were bought, as many that
// were chosen, and as many that were only looked at.
const MaxInterests = 64

// CustomerProfile is the customer profile that actions are decided from.
type CustomerProfile struct {
	Customer  string        `v:"customer"`
	Value     CustomerValue `v:"value"`
	Presence  *Presence     `v:"presence"`  // current whereabouts, if known
	Interests []Interest    `v:"interests"` // strongest first; see MaxInterests
	Bought    []Interest    `v:"bought"`    // newest first, at most MaxInterests
	Brands    []string      `v:"brands"`    // favourites, at most 8
	Cases     []string      `v:"cases"`     // open ones
	Consents  []Consent     `v:"consents"`
	Media     []string      `v:"media"` // reachable by: push, email, phone …
	Timezone  string        `v:"timezone"`
	Visits    int64         `v:"visits"`
	Purchases int64         `v:"purchases"`
	Last      state.Time    `v:"last"` // event time of the newest fact

	Stages     []BrandStage `v:"stages"` // of the favourite brands, at most 48
	Tastes     []Taste      `v:"tastes"` // of the favourite categories, at most 8
	FirstTouch *Touch       `v:"first_touch"`
	LastTouch  *Touch       `v:"last_touch"`

	// Destination is that of the newest order, if any.
	Destination *Destination `v:"destination"`

	// No field of a profile can be rare, because a stored profile has more fields after these.
	Traits []Trait `v:"traits" since:"feature.Traits"`

	// Earlier has the purchases for which Bought has no room; see [FindEarlierPurchase].
	Earlier []byte `v:"earlier" since:"feature.KeptInterests"`

	CaseContacted state.Time `v:"case_contacted" since:"feature.CaseLapse"` // the newest contact of any of Cases

	// UnsettledCart has the changes, oldest first, that may have taken units out of the cart under another code of the
	// same style. It is usually empty. Interests do not reflect it until reference.Catalogue.SettleCart has cleared it.
	UnsettledCart []CartChange `v:"unsettled_cart" since:"feature.StyleInterest"`

	Recipients []Recipient `v:"recipients" since:"feature.Recipients" until:"documentLevel"` // only for the action stage
}

// CartChange is an addition that is still in its code's cart line, or a removal that its code's line could not cover.
type CartChange struct {
	SKU       string     `v:"sku"`
	Brand     string     `v:"brand"`
	Time      state.Time `v:"time"`
	IsRemoval bool       `v:"is_removal"`
	Units     int64      `v:"units"` // 0: the removal of a whole line
}

// Presence is where a customer is.
type Presence struct {
	Location string     `v:"location"`
	Zone     string     `v:"zone"`
	District string     `v:"district"`
	Since    state.Time `v:"since"` // when the customer arrived
	Staff    string     `v:"staff"` // who serves them
}

// Interest is what a customer did about one SKU.
type Interest struct {
	SKU        string     `v:"sku"`
	Brand      string     `v:"brand"`
	Category   string     `v:"category"`
	Viewed     int64      `v:"viewed"`      // how often the customer has viewed the product or scanned its code
	Tried      int64      `v:"tried"`       // how often the customer has tried the product
	Favourite  bool       `v:"favourite"`   // whether the product is a favourite
	InCart     int64      `v:"in_cart"`     // units
	Bought     int64      `v:"bought"`      // units, less those returned
	Last       state.Time `v:"last"`        // the time of the customer's latest event about the product, including a purchase or return
	LastBought state.Time `v:"last_bought"` // when the customer last bought the product

	Regular bool `v:"regular" since:"feature.RepeatGoods" rare:"true"` // the customer buys it again and again

	// When units were last added to the cart. Set only while `in_cart` is above 0.
	LastAdded state.Time `v:"last_added" since:"feature.StyleInterest" rare:"true"`
}

// Consent is a person's latest choice for one purpose, medium and brand.
type Consent struct {
	Purpose string     `v:"purpose"` // what the consent is for
	Medium  string     `v:"medium"`
	Brand   string     `v:"brand"`
	Granted bool       `v:"granted"` // whether the consent is granted
	Time    state.Time `v:"time"`    // when the consent was given or withdrawn

	// The time of the withdrawal that a stored grant, or an ambiguous withdrawal, replaced. Profiles omit it.
	Withdrawn state.Time `v:"withdrawn" since:"feature.Subjects" rare:"true"`
	// True if a stored withdrawal named no closer identifier, so any user of this one may have sent it. Profiles omit it.
	IsAmbiguous bool `v:"ambiguous" since:"feature.Subjects" rare:"true"`
}

// BrandStage is a customer's stage with a brand. The empty brand is the shop itself.
type BrandStage struct {
	Brand string `v:"brand"`
	Stage string `v:"stage"` // the customer's lifecycle phase with the brand
}

// Stages, the lowest first.
const (
	StageAware      = "aware"
	StageInterested = "interested"
	StagePurchased  = "purchased"
	StageLoyal      = "loyal"
)

// Stages lists the stages, lowest first.
var Stages = []string{StageAware, StageInterested, StagePurchased, StageLoyal}

// Trends compare a customer's recent activity over all channels with the period before.
const (
	TrendNew     = "new" // nothing to compare with
	TrendGrowing = "growing"
	TrendSteady  = "steady"
	TrendFading  = "fading"
	TrendSilent  = "silent" // nothing in any channel
)

// Trends lists the trends.
var Trends = []string{TrendNew, TrendGrowing, TrendSteady, TrendFading, TrendSilent}

// Taste is a customer's preference within a category.
type Taste struct {
	Category  string        `v:"category"`
	PriceTier state.Decimal `v:"price_tier"` // mean price quintile, 1 to 5; 0: unknown
	// Attributes are those that most of the customer's products share. They are computed on query.
	Attributes []Attribute `v:"attributes"`
}

// Touch is a touchpoint between a customer and the shop.
type Touch struct {
	Time     state.Time `v:"time"` // when the touch happened
	Kind     string     `v:"kind"` // of the fact
	Channel  string     `v:"channel"`
	Location string     `v:"location"`
	Campaign string     `v:"campaign"`
}

// FactUnnamed is a derived fact: an order or sale that named nobody. It is recorded once per
// document, under its payment token.
const FactUnnamed = "order.unnamed"

// StageMoved ("stage.moved", home → brand) reports a change of a customer's stage; "" is no stage.
type StageMoved struct {
	Brand string `v:"brand"`
	From  string `v:"from"`
	To    string `v:"to"`
}

// OrdersCounted ("orders.counted", → the location) adds to the counts of a day and channel:
// orders, anonymous ones, and those identified later. A withdrawn link subtracts. Visits count
// detected devices, with or without a purchase.
type OrdersCounted struct {
	Location string     `v:"location"`
	Channel  string     `v:"channel"`
	Time     state.Time `v:"time"` // of the orders; of a correction, 00:00 UTC on the date that they were counted under
	Orders   int64      `v:"orders"`
	Unnamed  int64      `v:"unnamed"`
	Found    int64      `v:"found"`
	Visits   int64      `v:"visits"`
}

// IsCorrection reports whether n is only about orders that were counted before.
func (n *OrdersCounted) IsCorrection() bool { return n.Orders == 0 && n.Visits == 0 }

// AddsUpWith implements operators.Summable. In every time zone, days begin on a quarter of an hour.
func (n *OrdersCounted) AddsUpWith(other state.Visitable) bool {
	const quarter = 15 * state.Minute
	o := other.(*OrdersCounted)
	return n.Channel == o.Channel && min(n.Time, o.Time) >= 0 && n.Time/quarter == o.Time/quarter && n.IsCorrection() == o.IsCorrection()
}

// Add implements operators.Summable.
func (n *OrdersCounted) Add(other state.Visitable) {
	o := other.(*OrdersCounted)
	*n = OrdersCounted{o.Location, o.Channel, o.Time, n.Orders + o.Orders, n.Unnamed + o.Unnamed, n.Found + o.Found, n.Visits + o.Visits}
}

// CountOrder counts an order or a sale, and whether it names anybody.
func CountOrder(location, channel string, t state.Time, customer []Identifier) *OrdersCounted {
	n := &OrdersCounted{Location: location, Channel: channel, Time: t, Orders: 1}
	if len(customer) == 0 {
		n.Unnamed = 1
	}
	return n
}
