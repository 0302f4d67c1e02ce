package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ChannelClasses are the five closed channel classes.
var ChannelClasses = []string{"own_store", "franchise_store", "own_online", "marketplace", "social"}

// Identifier is a typed identifier of a person. Outside Value is what was
// typed or scanned; from the source on it is a keyed pseudonym.
type Identifier struct {
	Type          string `v:"type" privacy:"kept" rules:"required"`
	Value         string `v:"value" privacy:"pseudonym"`
	Authenticated bool   `v:"authenticated"`
}

// Destination is where an order goes.
type Destination struct {
	Lat    state.Decimal `v:"lat"`                   // degrees north
	Lon    state.Decimal `v:"lon"`                   // degrees east
	Region string        `v:"region" privacy:"kept"` // delivery services and the conditions of allocation rules can test it
}

// Line is one line of an order, sale or return.
type Line struct {
	Line      int64         `v:"line" privacy:"shown" rules:"required"`              // its number, from 1, unique within the event
	SKU       string        `v:"sku" privacy:"shown" rules:"required,key"`           // the product
	Quantity  int64         `v:"quantity" privacy:"shown" rules:"required,quantity"` // above 0, except for goods that come back or are cancelled
	UnitPrice state.Decimal `v:"unit_price" privacy:"shown" rules:"unit_price"`      // 0 for free goods, and below 0 for a discount; see docs/reference/topics/sales.md#lines
	Decimals  int64         `v:"decimals" since:"feature.Decimals"`                  // as in the product: 0, or 3 for weighed goods, whose quantity is in thousandths
}

// OrderPlaced ("order.placed") asks for an allocation, or edits the order of its number.
type OrderPlaced struct {
	_ operators.Input `type:"order.placed"`

	Order        string       `v:"order" privacy:"shown" rules:"required,key"`         // the order's number
	Channel      string       `v:"channel" privacy:"shown" rules:"required,channel"`   // the sales channel
	Location     string       `v:"location" privacy:"shown" rules:"key"`               // where it was taken; the policy's owner rules look at that location's owner
	Staff        string       `v:"staff" privacy:"kept" rules:"key"`                   // who took it; decisions repeat it
	Currency     string       `v:"currency" privacy:"shown" rules:"required,currency"` // the currency of the lines' prices
	Customer     []Identifier `v:"customer"`                                           // the buyer
	PaymentToken string       `v:"payment_token" privacy:"pseudonym"`                  // stands for the means of payment
	Destination  *Destination `v:"destination"`                                        // without it, all distances count as 0
	PromisedBy   state.Time   `v:"promised_by"`                                        // a backorder does not wait for supply that arrives later. It also binds a delivery service and a pickup; see docs/reference/features/orders.md#promises
	Backorder    bool         `v:"backorder"`                                          // lines may wait for goods that have a date of arrival
	Lines        []Line       `v:"lines" rules:"required,priced,discounts"`            // the goods; see docs/reference/topics/sales.md#lines

	Pickup      *Pickup `v:"pickup" since:"feature.OrderOptions" rare:"true"`                                  // the customer collects the goods; see docs/reference/features/orders.md#pickup
	Service     string  `v:"service" privacy:"shown" rules:"key" since:"feature.OrderOptions" rare:"true"`     // the delivery service that the customer has chosen; default: the cheapest that keeps the promise
	Reservation string  `v:"reservation" privacy:"shown" rules:"key" since:"feature.OrderOptions" rare:"true"` // the reservation whose units it takes over; see docs/reference/features/orders.md#reservations
	Reopen      bool    `v:"reopen" since:"feature.OrderOptions" rare:"true"`                                  // true places a cancelled order again
	Edit        bool    `v:"edit" since:"feature.OrderOptions" rare:"true"`                                    // true says that it edits a known order, which any source may then do

	LocationGroup string `v:"location_group" privacy:"shown" rules:"key" since:"feature.LocationGroups" rare:"true"` // only the locations of this group may serve it
}

// OrderDecided ("order.told", order → buyer) reports an order's first decision. Time, Source and ID
// are those of its placement.
type OrderDecided struct {
	Order        string       `v:"order"`
	Time         state.Time   `v:"time"`
	Source       string       `v:"source"`
	ID           string       `v:"id"`
	Channel      string       `v:"channel"`
	Location     string       `v:"location"`
	Staff        string       `v:"staff"`
	Currency     string       `v:"currency"`
	Customer     []Identifier `v:"customer"`
	PaymentToken string       `v:"payment_token"`
	Destination  *Destination `v:"destination"`
	Lines        []Line       `v:"lines"` // allocated or backordered
	Failed       []Line       `v:"failed"`
	KeepsBuyer   bool         `v:"keeps_buyer" since:"feature.OrderKeepsBuyer"` // see [ActivityRecorded.KeptByOrder]; otherwise its case must
}

// BuyerRetention is how long an order's buyer is known: longer than shipping and a return take.
const BuyerRetention = 62 * state.Day

// BuyerForgotten ("buyer.forgotten", buyer → order) makes an order forget who placed it.
type BuyerForgotten struct {
	Erased bool `v:"erased"` // otherwise the identifier is excluded, or has too many orders for an erasure to reach
}

// Erases implements operators.Erasing.
func (e *BuyerForgotten) Erases(string) (name string, erases bool) { return "", e.Erased }

// OrderCancelled ("order.cancelled") cancels units that have not shipped.
type OrderCancelled struct {
	_ operators.Input `type:"order.cancelled"`

	Order    string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	Document string `v:"document" privacy:"shown" rules:"key"`       // the cancellation's own number, which tells it from an equal one
	Currency string `v:"currency" privacy:"shown" rules:"currency"`  // it has no effect: the order's currency counts
	Lines    []Line `v:"lines" rules:"discounts,refund"`             // default: all remaining units

	IfOpen bool `v:"if_open" since:"feature.TableChanges" rare:"true"` // true cancels whatever is still open, which may be nothing; see docs/reference/topics/sales.md#ordercancelled
}

// OrderShipped ("order.shipped") says that goods of an order have left.
type OrderShipped struct {
	_ operators.Input `type:"order.shipped"`

	Order    string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	Document string `v:"document" privacy:"shown" rules:"key"`       // the shipment's own number, which tells it from an equal one
	Location string `v:"location" privacy:"shown" rules:"key"`       // default: wherever the goods are reserved. If it is given, goods that are not reserved there are booked too
	Lines    []Line `v:"lines" rules:"discounts"`                    // default: everything that is reserved there, unless there are `substitutes`

	Pool        string       `v:"pool" privacy:"shown" rules:"key" since:"feature.ShipmentsAsSent" rare:"true"` // of goods that were not reserved there; default: the line's pool there, or the location's first
	Substitutes []Substitute `v:"substitutes" since:"feature.ShipmentsAsSent" rare:"true"`                      // products that were shipped instead of ordered ones

	Cumulative bool `v:"cumulative" since:"feature.TableChanges" rare:"true"` // true says that `lines` has all that has left so far; see docs/reference/topics/sales.md#ordershipped
}

// OrderRejected ("order.rejected") says that a location can't serve what was
// allocated to it.
type OrderRejected struct {
	_ operators.Input `type:"order.rejected"`

	Order    string `v:"order" privacy:"shown" rules:"required,key"`    // the order number
	Document string `v:"document" privacy:"shown" rules:"key"`          // the rejection's own number, which tells it from an equal one
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the location that can't serve the order
	Reason   string `v:"reason" privacy:"reason"`                       // a code, not free text. It decides whether the units are promised again; see docs/reference/topics/sales.md#orderrejected
	Lines    []Line `v:"lines" rules:"discounts"`                       // default: everything that is reserved there
}

// AllocationDecided reports one attempt to allocate units of an order. Its type is
// "allocation.failed" if nothing could be allocated or backordered, and otherwise "allocation.decided".
type AllocationDecided struct {
	Order     string        `v:"order"`      // the order number
	Attempt   int64         `v:"attempt"`    // the attempt's number, from 1
	Lines     []DecidedLine `v:"lines"`      // the lines that this attempt is about
	Origin    Origin        `v:"origin"`     // where the order was taken
	Cost      Cost          `v:"cost"`       // what it costs to serve the order this way
	Because   string        `v:"because"`    // a short explanation for people to read
	Candidate int64         `v:"candidates"` // how many plans were compared; a plan is one way to serve the order
	Policy    PolicyRef     `v:"policy"`     // the policy version that was used

	// How and when each location's goods reach the customer. Only for a pickup, or if delivery services apply; see
	// docs/reference/features/orders.md#promises.
	Deliveries []Delivery `v:"deliveries" since:"feature.DeliveryServices" rare:"true"`
	// True if the attempt is too large for one record, and the next record has further lines or deliveries.
	More bool `v:"more" since:"feature.LargeShipments" rare:"true"`
	// How many records of the attempt come before this one. Only the first has a cost.
	Page int64 `v:"page" since:"feature.LargeShipments" rare:"true"`
}

// DecidedLine is the outcome for one line. Quantities of parts sum to what is
// allocated.
type DecidedLine struct {
	Line     int64  `v:"line"`     // the line's number
	SKU      string `v:"sku"`      // the product
	Quantity int64  `v:"quantity"` // the units that were to be allocated
	Outcome  string `v:"outcome"`  // `backordered` if any of the units wait for supply. Otherwise `allocated` if some or all were reserved, and `failed` if none were
	Reason   string `v:"reason"`   // why not all units were allocated; see docs/reference/topics/allocations.md#reasons-for-unallocated-units
	Parts    []Part `v:"parts"`    // what is reserved where

	WithoutStock bool    `v:"without_stock" since:"feature.Bundles" rare:"true"` // true if the line needs no stock, and so has no parts
	Bundle       *Bundle `v:"bundle" since:"feature.Bundles" rare:"true"`        // the bundle that the line is a part of; see docs/reference/features/orders.md#bundles
}

// Outcomes of a line.
const (
	Allocated   = "allocated"
	Backordered = "backordered"
	Failed      = "failed"
)

// Part is a quantity from one place.
type Part struct {
	Location string `v:"location"` // the location
	Pool     string `v:"pool"`     // the pool
	Quantity int64  `v:"quantity"` // the units at this place
}

// Origin is where an order was taken.
type Origin struct {
	Channel  string `v:"channel"`  // the order's channel
	Location string `v:"location"` // the location that took the order
	Staff    string `v:"staff"`    // the employee who took it
}

// Cost is a plan's cost by term.
type Cost struct {
	Currency string        `v:"currency"` // the currency of the total and its terms
	Total    state.Decimal `v:"total"`    // the sum of the terms
	Terms    CostTerms     `v:"terms"`    // the cost by cause
}

// CostTerms are the terms of a plan's cost; markdown is subtracted.
type CostTerms struct {
	Shipping    state.Decimal `v:"shipping"`    // the cost of sending the parcels, including the price of the distance
	Handling    state.Decimal `v:"handling"`    // the cost of handling the goods
	Split       state.Decimal `v:"split"`       // the policy's price for each parcel after the first
	Capacity    state.Decimal `v:"capacity"`    // the policy's price for the capacity that the order uses
	Opportunity state.Decimal `v:"opportunity"` // the bid prices of the units, or 0 unless the policy uses them; see docs/reference/features/bid-prices.md
	Markdown    state.Decimal `v:"markdown"`    // always 0
	Acceptance  state.Decimal `v:"acceptance"`  // the expected cost of rejections by the chosen places
	Rules       state.Decimal `v:"rules"`       // what the policy's rules add
}

// PolicyRef names the version of a policy that shaped a decision.
type PolicyRef struct {
	Name    string `v:"name"`    // the policy's name
	Version int64  `v:"version"` // its version; 0 is the built-in default
}

// AllocationReleased ("allocation.released") releases all or part of what an earlier
// attempt reserved.
type AllocationReleased struct {
	Order   string         `v:"order"`   // the order number
	Attempt int64          `v:"attempt"` // the attempt that had reserved the units
	Reason  string         `v:"reason"`  // why the units are released; see docs/reference/topics/allocations.md#allocationreleased
	Lines   []ReleasedLine `v:"lines"`   // the lines that lose units
}

// ReleasedLine is what is released of one line.
type ReleasedLine struct {
	Line  int64  `v:"line"`  // the line's number
	SKU   string `v:"sku"`   // the product
	Parts []Part `v:"parts"` // what is released where
}

// ShadowCompared ("shadow.compared") reports what the shadow policy would have chosen for an
// order, from the same availability as the attempt's first choice.
type ShadowCompared struct {
	Name    string     `v:"name"` // of the policy
	Order   string     `v:"order"`
	Attempt int64      `v:"attempt"`
	Time    state.Time `v:"time"` // log time
	Version int64      `v:"version"`
	Shadow  int64      `v:"shadow"` // its version
	Same    bool       `v:"same"`
	Wanted  int64      `v:"wanted"` // units
	Chosen  Choice     `v:"chosen"` // what the policy in force chose
	Instead Choice     `v:"instead"`
}

// Choice is what a policy chose for an order.
type Choice struct {
	Filled int64         `v:"filled"` // units
	Cost   state.Decimal `v:"cost"`
	From   []string      `v:"from"`  // locations, the first eight
	Rules  []string      `v:"rules"` // that excluded stock or added cost, the first eight
}

// RequestMade ("request.made") says that a command came with an idempotency
// key. Key and Content are digests.
type RequestMade struct {
	Key       string `v:"key"`
	Content   string `v:"content"`   // of the command, pseudonyms for identifiers
	Withdrawn bool   `v:"withdrawn"` // the command had no effect: the key is free again
}

// Outcome is what became of the order: allocated as a whole, backordered in
// part, [Partial], or failed. An attempt of several records counts once, by its first.
func (e *AllocationDecided) Outcome() string {
	if e.Page > 0 {
		return ""
	}
	failed, backordered := 0, 0
	for i := range e.Lines {
		switch e.Lines[i].Outcome {
		case Failed:
			failed++
		case Backordered:
			backordered++
		}
	}
	switch {
	case failed == len(e.Lines):
		return Failed
	case failed > 0:
		return Partial
	case backordered > 0:
		return Backordered
	}
	return Allocated
}

// Outcomes of records beside those of a line.
const (
	Partial  = "partial"  // a decision with failed lines and others
	Oversold = "oversold" // a stock level with a promise that the stock can't keep
)
