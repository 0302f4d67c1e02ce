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
	Free      int64         `v:"free"` // available to promise
	InTransit int64         `v:"in_transit"`
	PerDay    state.Decimal `v:"per_day"`  // units sold or reserved
	RunsOut   state.Time    `v:"runs_out"` // not set if nothing sells
	Until     state.Time    `v:"until"`    // the end of the campaign or lead time
	Campaign  string        `v:"campaign"`
	AtRisk    int64         `v:"at_risk"` // units that will be missing by then
	Surplus   int64         `v:"surplus"` // units that will be left

	OnOrder int64 `v:"on_order" since:"feature.SupplierOrders" rare:"true"` // of one place: units that suppliers will deliver in time

	Confidence string `v:"confidence" since:"feature.DemandPosterior" rare:"true"` // low, medium or high
	Demands    int64  `v:"demands" since:"feature.DemandPosterior" rare:"true"`    // the separate orders and sales that the pace rests on
}

// TransferSuggested ("transfer.suggested") proposes to move goods to a place that runs short.
type TransferSuggested struct {
	SKU      string  `v:"sku"`
	Location string  `v:"location"` // from
	Pool     string  `v:"pool"`
	To       string  `v:"to"`
	ToPool   string  `v:"to_pool"`
	Quantity int64   `v:"quantity"`
	Outlook  Outlook `v:"outlook"` // of the destination
	Donor    Outlook `v:"donor"`
}

// PriceSuggested ("price.suggested") proposes to raise or lower an SKU's price.
type PriceSuggested struct {
	SKU       string        `v:"sku"`
	Kind      string        `v:"kind"`    // up, down
	Channel   string        `v:"channel"` // whose price is named; empty: the general one
	Price     state.Decimal `v:"price"`   // 0: none is known
	Suggested state.Decimal `v:"suggested"`
	Currency  string        `v:"currency"`
	Outlook   Outlook       `v:"outlook"` // of all places together
}

// AssortmentSuggested ("assortment.suggested") proposes a change to what a store carries. Demand is
// that of its catchment in 28 days.
type AssortmentSuggested struct {
	Kind     string `v:"kind"` // add, deepen, remove
	Location string `v:"location"`
	SKU      string `v:"sku"`
	Query    string `v:"query"` // in place of an SKU: what was searched for in vain
	Here     int64  `v:"here"`  // free and in transit
	Online   int64  `v:"online"`
	Asked    int64  `v:"asked"`
	Searched int64  `v:"searched"`
	Expected int64  `v:"expected"` // the sum of these three

	Confidence string `v:"confidence" since:"feature.DemandPosterior" rare:"true"` // low, medium or high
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
	Channel  string        `v:"channel"`
	Price    state.Decimal `v:"price"`
	Currency string        `v:"currency"`
}

// ReviewRequested ("review.requested", key SKU) brings an SKU's next review forward.
type ReviewRequested struct {
	Urgent bool `v:"urgent"` // even within the shortest pause
}

// PositionsRequested ("positions.requested", review → SKU) asks for the stock at all places.
type PositionsRequested struct {
	SKU string `v:"sku"`
}

// PositionsReported ("positions.reported", SKU → review) answers [PositionsRequested].
type PositionsReported struct {
	Fault  string          `v:"fault"` // code if the question could not be processed
	Places []StockPosition `v:"places"`

	Ordered []Inbound `v:"ordered" since:"feature.SupplierOrders" rare:"true"` // what suppliers have yet to deliver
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
