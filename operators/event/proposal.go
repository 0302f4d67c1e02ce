package event

import (
	"strconv"

	"anabranch.dev/state"
)

// Kinds of stock alerts that a review raises.
const (
	AlertReplenish     = "replenish"      // runs short, and no other place can spare enough
	AlertSlowSeller    = "slow_seller"    // has stock that hardly sells
	AlertPriceDiverges = "price_diverges" // channels ask different prices
)

// Outlook compares stock and its pace of sales with the time left.
type Outlook struct {
	Free      int64         `v:"free"`       // the units that can be promised
	InTransit int64         `v:"in_transit"` // the inbound units in transit
	PerDay    state.Decimal `v:"per_day"`    // the units expected to sell per day
	RunsOut   state.Time    `v:"runs_out"`   // the forecast stockout time, or null if the product does not sell
	Until     state.Time    `v:"until"`      // the forecast horizon: the end of the campaign, or else of the supplier's lead time
	Campaign  string        `v:"campaign"`   // the campaign that is running, if any
	AtRisk    int64         `v:"at_risk"`    // the forecast shortage at `until`, in units
	Surplus   int64         `v:"surplus"`    // the forecast units left at `until`

	// The units that suppliers are due to deliver to this stock pool in time. The other forecast fields exclude these
	// units; see docs/reference/features/proposals.md#sales-rate-and-refills.
	OnOrder int64 `v:"on_order" since:"feature.SupplierOrders" rare:"true"`

	// The strength of the evidence: `low`, `medium` or `high`; see
	// docs/reference/features/proposals.md#evidence-and-confidence.
	Confidence string `v:"confidence" since:"feature.DemandPosterior" rare:"true"`
	// How many orders and sales `per_day` is based on.
	Demands int64 `v:"demands" since:"feature.DemandPosterior" rare:"true"`

	// The SKU's trend factor, included in `per_day`: 1.2 means 20 % more. Omitted if no trend applies; see
	// docs/reference/features/proposals.md#the-trend.
	Trend state.Decimal `v:"trend" since:"feature.ShopTrend" rare:"true"`
	// The trend factor across all SKUs, towards which `trend` is smoothed.
	ShopTrend state.Decimal `v:"shop_trend" since:"feature.ShopTrend" rare:"true"`
}

// TransferSuggested ("transfer.suggested") proposes a stock transfer to a location that is running short.
type TransferSuggested struct {
	SKU      string  `v:"sku"`      // the product
	Location string  `v:"location"` // the sending location
	Pool     string  `v:"pool"`     // the sending pool
	To       string  `v:"to"`       // the receiving location
	ToPool   string  `v:"to_pool"`  // the receiving pool
	Quantity int64   `v:"quantity"` // the units to send
	Outlook  Outlook `v:"outlook"`  // the forecast for the receiving stock pool
	Donor    Outlook `v:"donor"`    // the forecast for the sending stock pool
}

// PriceSuggested ("price.suggested") proposes to raise or lower an SKU's price.
type PriceSuggested struct {
	SKU     string `v:"sku"`     // the product
	Kind    string `v:"kind"`    // the direction of the price change: `up` or `down`
	Channel string `v:"channel"` // the channel that charges `price`; empty if `price` is not channel-specific
	// The current price: the lowest channel price for `up`, the highest for `down`. Without channel prices, it is the
	// product's price, or else 0.
	Price     state.Decimal `v:"price"`
	Suggested state.Decimal `v:"suggested"` // the new price
	Currency  string        `v:"currency"`  // the currency of `price` and `suggested`
	Outlook   Outlook       `v:"outlook"`   // the combined forecast for all locations, or for a campaign's locations
}

// AssortmentSuggested ("assortment.suggested") proposes a change to a store's assortment. Demand figures cover the
// store's catchment over 28 days.
type AssortmentSuggested struct {
	Kind     string `v:"kind"`     // `add` the product to the store's range, `deepen` its stock there, or `remove` it
	Location string `v:"location"` // the store
	SKU      string `v:"sku"`      // the product
	Query    string `v:"query"`    // instead of an SKU, the text of searches that found nothing
	Here     int64  `v:"here"`     // the store's available and in-transit units
	// The demand from online orders near the store; see docs/reference/features/proposals.md#catchments.
	Online   int64 `v:"online"`
	Asked    int64 `v:"asked"`    // the demand from unmet stock enquiries
	Searched int64 `v:"searched"` // the demand from searches without results
	Expected int64 `v:"expected"` // the sum of `online`, `asked` and `searched`

	// The strength of the evidence: `low`, `medium` or `high`; see
	// docs/reference/features/proposals.md#evidence-and-confidence.
	Confidence string `v:"confidence" since:"feature.DemandPosterior" rare:"true"`
}

// Kinds of price and assortment suggestions.
const (
	PriceUp          = "up"
	PriceDown        = "down"
	AssortmentAdd    = "add"
	AssortmentDeepen = "deepen"
	AssortmentRemove = "remove"
)

// ChannelPrice is a price in force.
type ChannelPrice struct {
	Channel  string        `v:"channel"`  // the sales channel
	Price    state.Decimal `v:"price"`    // the channel's price
	Currency string        `v:"currency"` // the price's currency
}

// ReviewRequested ("review.requested", key SKU) brings an SKU's next review forward.
type ReviewRequested struct {
	Urgent bool `v:"urgent"` // even within the shortest pause
}

// PositionsRequested ("positions.requested", review → SKU) asks for the stock at all places.
type PositionsRequested struct {
	SKU string `v:"sku"`

	InSteps bool   `v:"in_steps" since:"feature.PlaceSearch" rare:"true"` // the review follows [PositionsReported.Next]
	From    string `v:"from" since:"feature.PlaceSearch" rare:"true"`     // the Next of the step before
}

// PositionsReported ("positions.reported", SKU → review) answers [PositionsRequested].
type PositionsReported struct {
	Fault  string          `v:"fault"` // code if the question could not be processed
	Places []StockPosition `v:"places"`

	Ordered []Inbound `v:"ordered" since:"feature.SupplierOrders" rare:"true"` // what suppliers have yet to deliver

	From string `v:"from" since:"feature.PlaceSearch" rare:"true"` // as in the question
	Next string `v:"next" since:"feature.PlaceSearch" rare:"true"` // where the next step begins, if the places are too many for one
}

// StockPosition is the stock at one place. Supplied and Sold are meters: only their changes have a meaning.
type StockPosition struct {
	Location  string `v:"location"`
	Pool      string `v:"pool"`
	Free      int64  `v:"free"`
	InTransit int64  `v:"in_transit"`
	Supplied  int64  `v:"supplied"` // net of all but sales and returns, with what is in transit
	Sold      int64  `v:"sold"`     // or reserved, less returns

	Demands int64 `v:"demands" since:"feature.DemandPosterior" rare:"true"` // a meter of the separate orders and sales in Sold
}

// DemandObserved ("demand.observed", key [DemandObserved.Origin]) is demand that a store might have
// met. It names no person.
type DemandObserved struct {
	Location string        `v:"location"`
	Lat      state.Decimal `v:"lat"` // without a location
	Lon      state.Decimal `v:"lon"`
	Query    string        `v:"query"` // of an empty search that names no SKU
	Items    []ItemDemand  `v:"items"`
}

// ItemDemand is demand for one SKU.
type ItemDemand struct {
	SKU      string `v:"sku"`
	Online   int64  `v:"online"`
	Asked    int64  `v:"asked"`    // negative if an enquiry counts elsewhere after all
	Searched int64  `v:"searched"` // searches, not units
}

// Origin is the key of where the demand arose.
func (e *DemandObserved) Origin() string {
	if e.Location != "" {
		return "location/" + e.Location
	}
	return "point/" + strconv.FormatInt(int64(e.Lat), 10) + "/" + strconv.FormatInt(int64(e.Lon), 10)
}
