package event

import "anabranch.dev/state"

// Fact is one thing that is known of a person: what he did, what happened to his
// goods, what was done for him. Kind is the type of the event from outside that
// says so, or one of the derived kinds below. Fields are set as far as they have a
// meaning for the kind.
type Fact struct {
	Kind     string        `v:"kind"`
	Time     state.Time    `v:"time"`  // event time
	Until    state.Time    `v:"until"` // of what lasted: when it ended
	Source   string        `v:"source"`
	ID       string        `v:"id"` // of the outside event, unique in Source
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
	Medium   string        `v:"medium"`
	Query    string        `v:"query"`
	Reason   string        `v:"reason"`
	Score    int64         `v:"score"`
	// Destination is where the goods of an order go.
	Destination *Destination `v:"destination"`
	// Items are the goods of an order or a sale. Quantity and Amount are those of all.
	Items []FactItem `v:"items"`
	// Ordered is when that was ordered which is cancelled or returned.
	Ordered state.Time `v:"ordered"`
}

// FactItem is a line of an order or a sale.
type FactItem struct {
	SKU      string        `v:"sku"`
	Brand    string        `v:"brand"`
	Category string        `v:"category"`
	Quantity int64         `v:"quantity"`
	Amount   state.Decimal `v:"amount"`
}

// Goods yields the items of a fact or, if it has none, the one that it names itself.
func (f *Fact) Goods(yield func(FactItem) bool) {
	for i := range max(1, len(f.Items)) {
		if !yield(f.item(i)) {
			return
		}
	}
}

func (f *Fact) item(i int) FactItem {
	if len(f.Items) == 0 {
		return FactItem{SKU: f.SKU, Brand: f.Brand, Category: f.Category, Quantity: f.Quantity, Amount: f.Amount}
	}
	return f.Items[i]
}

// NarrowTo makes the fact one about a single item.
func (f *Fact) NarrowTo(x FactItem) {
	f.SKU, f.Brand, f.Category, f.Quantity, f.Amount, f.Items = x.SKU, x.Brand, x.Category, x.Quantity, x.Amount, nil
}

// Kinds of facts that are derived, not told.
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
	FactOrderFailed     = "order.failed"      // Order, Items that he has ordered and does not get

	// Since Time he was said to be there, and he only passed by.
	FactVisitWithdrawn    = "visit.withdrawn"    // Location
	FactDistrictWithdrawn = "district.withdrawn" // District
)

// Reasons of a "customer.value" fact, if his tier is another one than before.
const (
	ReasonTierGained = "tier_gained"
	ReasonTierLost   = "tier_lost"
)

// FactDescribed is that somebody has said what a person is called, or where he lives.
const FactDescribed = "identity.described"

// PersonTold ("person.told") says a fact of whom identifiers stand for. It is
// addressed to the first of them.
type PersonTold struct {
	Identifiers []Identifier `v:"identifiers"` // the strongest first; several link each other
	Fact        Fact         `v:"fact"`
}

// OrderKey is the key of an order where it is known whose it is.
func OrderKey(order string) string { return "order/" + order }

// IdentifierKey is the key of an identifier: its type, a colon, its pseudonym.
func IdentifierKey(i Identifier) string { return i.Type + ":" + i.Value }

// CustomerMerged ("customer.merged") says that two customers are one.
type CustomerMerged struct {
	Customer string        `v:"customer"` // who remains
	Loser    string        `v:"loser"`    // an alias from now on
	Link     *LinkEvidence `v:"link"`     // what joined them; none: an earlier event was found, and he has its id now
}

// CustomerSplit ("customer.split") says that what was taken for one customer is
// two.
type CustomerSplit struct {
	Customer string        `v:"customer"`
	Other    string        `v:"other"` // who has left
	Link     *LinkEvidence `v:"link"`  // what was withdrawn
}

// LinkEvidence is why two identifiers are taken for one person's, without naming
// them.
type LinkEvidence struct {
	Source        string     `v:"source"`
	ID            string     `v:"id"` // of the outside event
	Rule          string     `v:"rule"`
	Time          state.Time `v:"time"`
	Authenticated bool       `v:"authenticated"`
}

// CustomerValue ("customer.value") says what a customer is worth and how he is to
// be treated. It is told when tier, stage or strategy change, also because he does nothing,
// and when he was merged or split.
type CustomerValue struct {
	Customer     string        `v:"customer"`
	Index        state.Decimal `v:"index"`
	Terms        ValueTerms    `v:"terms"`
	Tier         string        `v:"tier"`
	Stage        string        `v:"stage"` // aware, interested, purchased, loyal: the highest over all brands
	Strategy     string        `v:"strategy"`
	Entitlements []string      `v:"entitlements"`
	Policy       PolicyRef     `v:"policy"`
	Trend        string        `v:"trend"` // new, growing, steady, fading, silent
}

// ValueTerms are what a value is made of: index = channel_factor × (behaviour +
// expected).
type ValueTerms struct {
	Channels      []string      `v:"channels"` // classes used in the window
	ChannelFactor state.Decimal `v:"channel_factor"`
	Behaviour     state.Decimal `v:"behaviour"` // decayed
	Expected      state.Decimal `v:"expected"`  // purchases × spend
	Purchases     state.Decimal `v:"expected_purchases"`
	Spend         state.Decimal `v:"expected_spend"`
	Alive         state.Decimal `v:"alive"` // probability, 0 to 1
}

// MaxInterests is how many SKUs a portrait names that he is interested in, and that he has bought.
const MaxInterests = 64

// Portrait is what is known of a customer when something is to be decided for him.
type Portrait struct {
	Customer  string        `v:"customer"`
	Value     CustomerValue `v:"value"`
	Presence  *Presence     `v:"presence"`  // where he is now, as far as known
	Interests []Interest    `v:"interests"` // strongest first, at most MaxInterests
	Bought    []Interest    `v:"bought"`    // newest first, at most MaxInterests
	Brands    []string      `v:"brands"`    // he likes most, at most 8
	Cases     []string      `v:"cases"`     // open ones
	Consents  []Consent     `v:"consents"`
	Media     []string      `v:"media"` // by which he can be reached: push, email, phone …
	Timezone  string        `v:"timezone"`
	Visits    int64         `v:"visits"`
	Purchases int64         `v:"purchases"`
	Last      state.Time    `v:"last"` // event time of the newest fact

	Stages     []BrandStage `v:"stages"`      // of the brands he likes most, at most 32
	Tastes     []Taste      `v:"tastes"`      // of the categories he likes most, at most 8
	FirstTouch *Touch       `v:"first_touch"` // what he did first, of all that is known
	LastTouch  *Touch       `v:"last_touch"`

	// Destination is where his newest order goes, if he has one.
	Destination *Destination `v:"destination"`
}

// Presence is where a customer is.
type Presence struct {
	Location string     `v:"location"`
	Zone     string     `v:"zone"`
	District string     `v:"district"`
	Since    state.Time `v:"since"`
	Staff    string     `v:"staff"` // who serves him
}

// Interest is what a customer did about one SKU.
type Interest struct {
	SKU        string     `v:"sku"`
	Brand      string     `v:"brand"`
	Category   string     `v:"category"`
	Viewed     int64      `v:"viewed"`
	Tried      int64      `v:"tried"`
	Favourite  bool       `v:"favourite"`
	InCart     int64      `v:"in_cart"` // units
	Bought     int64      `v:"bought"`  // units, less those returned
	Last       state.Time `v:"last"`
	LastBought state.Time `v:"last_bought"`
}

// Consent is what a person has last said of one purpose, medium and brand.
type Consent struct {
	Purpose string     `v:"purpose"`
	Medium  string     `v:"medium"`
	Brand   string     `v:"brand"`
	Granted bool       `v:"granted"`
	Time    state.Time `v:"time"`
}

// BrandStage is how far a customer has come with a brand; the one without a name is
// the shop itself.
type BrandStage struct {
	Brand string `v:"brand"`
	Stage string `v:"stage"`
}

// Stages, the lowest first.
const (
	StageAware      = "aware"
	StageInterested = "interested"
	StagePurchased  = "purchased"
	StageLoyal      = "loyal"
)

// Stages are all there are, the lowest first.
var Stages = []string{StageAware, StageInterested, StagePurchased, StageLoyal}

// Trends: what a customer does over all channels, against what he did before.
const (
	TrendNew     = "new" // nothing to compare with
	TrendGrowing = "growing"
	TrendSteady  = "steady"
	TrendFading  = "fading"
	TrendSilent  = "silent" // nothing in any channel
)

// Trends are all there are.
var Trends = []string{TrendNew, TrendGrowing, TrendSteady, TrendFading, TrendSilent}

// Taste is how much a customer buys in a category, and how dear.
type Taste struct {
	Category  string        `v:"category"`
	PriceTier state.Decimal `v:"price_tier"` // 1 to 5: the mean fifth of the prices he pays there; 0: not known
	// Attributes are what most of the goods have in common that he deals with there. They
	// are found when somebody asks for the customer.
	Attributes []Attribute `v:"attributes"`
}

// Touch is one of the moments at which a customer and the shop met.
type Touch struct {
	Time     state.Time `v:"time"`
	Kind     string     `v:"kind"` // of the fact
	Channel  string     `v:"channel"`
	Location string     `v:"location"`
	Campaign string     `v:"campaign"`
}

// FactUnnamed is a derived fact: an order or sale at Location, in Channel, that named
// nobody. It is told once for the whole document, with what came of it: a payment token.
const FactUnnamed = "order.unnamed"

// StageMoved ("stage.moved", whoever knows the customer → the brand) says that a
// customer's stage with a brand is another one; "" is that of who has none.
type StageMoved struct {
	Brand string `v:"brand"`
	From  string `v:"from"`
	To    string `v:"to"`
}

// OrdersCounted ("orders.counted", → the location) adds to how many orders of a day and
// channel there were, how many of them named nobody, and of how many of these it was
// found out later whose they are. A link that is withdrawn takes away again. Visits are
// those of whose device was heard, whether he bought or not.
type OrdersCounted struct {
	Location string     `v:"location"`
	Channel  string     `v:"channel"`
	Time     state.Time `v:"time"` // of the orders
	Orders   int64      `v:"orders"`
	Unnamed  int64      `v:"unnamed"`
	Found    int64      `v:"found"`
	Visits   int64      `v:"visits"`
}

// CountOrder counts an order or a sale, and whether it names anybody.
func CountOrder(location, channel string, t state.Time, customer []Identifier) *OrdersCounted {
	n := &OrdersCounted{Location: location, Channel: channel, Time: t, Orders: 1}
	if len(customer) == 0 {
		n.Unnamed = 1
	}
	return n
}
