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
	Type string `v:"type" privacy:"kept" rules:"required"` // the identifier type, such as `email`
	// The identifier. Responses and records have only its pseudonym, unless its type is one of `privacy.recipient_types`.
	Value         string `v:"value" privacy:"pseudonym"`
	Authenticated bool   `v:"authenticated"` // whether the sender has verified that the identifier is the person's own

	// Sealed is the encrypted value, if the type is one of `privacy.recipient_types`. It precedes Brand, because a
	// document would otherwise show an empty brand with it.
	Sealed string `v:"sealed" privacy:"dropped" since:"feature.Recipients" until:"documentLevel" rare:"true"`
	// The brand that supplied the identifier. Anabranch sets it for a brand token.
	Brand string `v:"brand" privacy:"kept" since:"feature.Subjects" rare:"true"`
}

// Destination is where an order goes.
type Destination struct {
	Lat    state.Decimal `v:"lat"`                   // degrees north
	Lon    state.Decimal `v:"lon"`                   // degrees east
	Region string        `v:"region" privacy:"kept"` // the destination region, used by delivery services and allocation rules
}

// Line is one line of an order, sale or return.
type Line struct {
	Line int64  `v:"line" privacy:"shown" rules:"required"`    // the line number, from 1, unique within the event
	SKU  string `v:"sku" privacy:"shown" rules:"required,key"` // the product
	// The units. Returned or cancelled units may be negative. A line of 0 is ignored, but an order or reservation
	// must not have one.
	Quantity int64 `v:"quantity" privacy:"shown" rules:"required,quantity"`
	// The unit price: 0 for free goods, negative for a discount; see docs/reference/topics/sales.md#lines.
	UnitPrice state.Decimal `v:"unit_price" privacy:"shown" rules:"unit_price"`
	// The product's `decimals`: 0, or 3 for weighed goods, whose quantity is in thousandths.
	Decimals int64 `v:"decimals" since:"feature.Decimals"`
}

// OrderPlaced ("order.placed") places an order, or edits the existing order with the same number.
type OrderPlaced struct {
	_ operators.Input `type:"order.placed"`

	Order   string `v:"order" privacy:"shown" rules:"required,key"`       // the order's number
	Channel string `v:"channel" privacy:"shown" rules:"required,channel"` // the sales channel
	// The location that took the order. The `allocation` policy's `franchises` rules use its `owner`.
	Location     string       `v:"location" privacy:"shown" rules:"key"`
	Staff        string       `v:"staff" privacy:"kept" rules:"key"`                   // the employee who took the order; copied to decisions
	Currency     string       `v:"currency" privacy:"shown" rules:"required,currency"` // the currency of the lines' prices
	Customer     []Identifier `v:"customer"`                                           // the buyer
	PaymentToken string       `v:"payment_token" privacy:"pseudonym"`                  // the tokenised payment method
	Destination  *Destination `v:"destination"`                                        // the delivery destination. If omitted, all distances count as 0
	// The promised delivery or pickup time. The chosen delivery service or pickup store must meet this time, and a
	// backorder does not wait for supply that arrives later; see docs/reference/features/orders.md#promises.
	PromisedBy state.Time `v:"promised_by"`
	Backorder  bool       `v:"backorder"`                               // true lets out-of-stock lines wait for supply that has an arrival date
	Lines      []Line     `v:"lines" rules:"required,priced,discounts"` // the goods; see docs/reference/topics/sales.md#lines

	// Requests store pickup; see docs/reference/features/orders.md#pickup.
	Pickup *Pickup `v:"pickup" since:"feature.OrderOptions" rare:"true"`
	// The customer's chosen delivery service; default: the cheapest service that meets `promised_by`.
	Service string `v:"service" privacy:"shown" rules:"key" since:"feature.OrderOptions" rare:"true"`
	// The reservation whose units the order takes over; see docs/reference/features/orders.md#reservations.
	Reservation string `v:"reservation" privacy:"shown" rules:"key" since:"feature.OrderOptions" rare:"true"`
	Reopen      bool   `v:"reopen" since:"feature.OrderOptions" rare:"true"` // true places a cancelled order again
	// True marks the event as an edit of an existing order, which is then accepted from any `source`.
	Edit bool `v:"edit" since:"feature.OrderOptions" rare:"true"`

	// Restricts sourcing to this location group.
	LocationGroup string `v:"location_group" privacy:"shown" rules:"key" since:"feature.LocationGroups" rare:"true"`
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

	// Successor is the key of the identifier that the order keeps instead, if any.
	Successor string `v:"successor" since:"feature.Subjects" rare:"true"`
}

// Erases implements operators.Erasing.
func (e *BuyerForgotten) Erases(string) (name string, erases bool) { return "", e.Erased }

// OrderCancelled ("order.cancelled") cancels units that have not shipped.
type OrderCancelled struct {
	_ operators.Input `type:"order.cancelled"`

	Order string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	// The cancellation number, which distinguishes otherwise identical cancellations.
	Document string `v:"document" privacy:"shown" rules:"key"`
	Currency string `v:"currency" privacy:"shown" rules:"currency"` // ignored: the order's currency applies
	Lines    []Line `v:"lines" rules:"discounts,refund,zero"`       // the goods to cancel; default: all remaining units

	// True cancels only units that are still open, without an error if none are; see
	// docs/reference/topics/sales.md#ordercancelled.
	IfOpen bool `v:"if_open" since:"feature.TableChanges" rare:"true"`
}

// OrderShipped ("order.shipped") reports a shipment for an order.
type OrderShipped struct {
	_ operators.Input `type:"order.shipped"`

	Order string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	// The shipment number, which distinguishes otherwise identical shipments.
	Document string `v:"document" privacy:"shown" rules:"key"`
	// The shipping location; default: wherever the goods are reserved. If set, the shipment is recorded even for goods
	// not reserved there.
	Location string `v:"location" privacy:"shown" rules:"key"`
	// The shipped goods. If `lines` and `substitutes` are both omitted, all units reserved at `location` are shipped.
	Lines []Line `v:"lines" rules:"discounts,zero"`

	// The stock pool for shipped goods that were not reserved at `location`; default: the line's pool there, or else
	// the location's first pool.
	Pool        string       `v:"pool" privacy:"shown" rules:"key" since:"feature.ShipmentsAsSent" rare:"true"`
	Substitutes []Substitute `v:"substitutes" since:"feature.ShipmentsAsSent" rare:"true"` // products that were shipped instead of ordered ones

	// True if `lines` lists the totals shipped so far, not just this shipment; see
	// docs/reference/topics/sales.md#ordershipped.
	Cumulative bool `v:"cumulative" since:"feature.TableChanges" rare:"true"`

	// The company that carries the parcel; see docs/reference/features/orders.md#tracking.
	Carrier string `v:"carrier" privacy:"kept" rules:"key" since:"feature.Parcels" rare:"true"`
	// The carrier's number for the parcel.
	TrackingNumber string `v:"tracking_number" privacy:"kept" rules:"key" since:"feature.Parcels" rare:"true"`
}

// OrderRejected ("order.rejected") reports that a location cannot fulfil the units allocated to it.
type OrderRejected struct {
	_ operators.Input `type:"order.rejected"`

	Order string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	// The rejection number, which distinguishes otherwise identical rejections.
	Document string `v:"document" privacy:"shown" rules:"key"`
	Location string `v:"location" privacy:"shown" rules:"required,key"` // the rejecting location
	// A reason code, not free text. It determines whether the units stay available to other orders; see
	// docs/reference/topics/sales.md#orderrejected.
	Reason string `v:"reason" privacy:"reason"`
	Lines  []Line `v:"lines" rules:"discounts,zero"` // the rejected goods; default: all units reserved at `location`
}

// AllocationDecided reports one attempt to allocate units of an order. Its type is
// "allocation.failed" if nothing could be allocated or backordered, and otherwise "allocation.decided".
type AllocationDecided struct {
	Order     string        `v:"order"`      // the order number
	Attempt   int64         `v:"attempt"`    // the sourcing attempt, from 1
	Lines     []DecidedLine `v:"lines"`      // the lines sourced in this attempt
	Origin    Origin        `v:"origin"`     // where the order was taken
	Cost      Cost          `v:"cost"`       // the fulfilment cost of the chosen plan
	Because   string        `v:"because"`    // a human-readable explanation
	Candidate int64         `v:"candidates"` // how many fulfilment plans were compared
	Policy    PolicyRef     `v:"policy"`     // the policy version that was used

	// How and when each location's goods reach the customer. Only for a pickup, or if delivery services apply; see
	// docs/reference/features/orders.md#promises.
	Deliveries []Delivery `v:"deliveries" since:"feature.DeliveryServices" rare:"true"`
	// True if the attempt is too large for one record, and its lines or deliveries continue in the next record.
	More bool `v:"more" since:"feature.LargeShipments" rare:"true"`
	// The record's page number within the attempt, from 0. Only page 0 has the cost.
	Page int64 `v:"page" since:"feature.LargeShipments" rare:"true"`
	// The locations at which the units join the order's unpicked parcel or pickup. Only page 0 lists them. See
	// docs/reference/features/order-sourcing.md#later-decisions.
	Joins []string `v:"joins" since:"feature.WholeOrders" rare:"true"`
}

// DecidedLine is the outcome for one line. Quantities of parts sum to what is
// allocated.
type DecidedLine struct {
	Line     int64  `v:"line"`     // the line's number
	SKU      string `v:"sku"`      // the product
	Quantity int64  `v:"quantity"` // the units that were to be allocated
	Outcome  string `v:"outcome"`  // `backordered` if any of the units wait for supply. Otherwise `allocated` if some or all were reserved, and `failed` if none were
	Reason   string `v:"reason"`   // why not all units were allocated; see docs/reference/topics/allocations.md#reasons-for-unallocated-units
	Parts    []Part `v:"parts"`    // the reserved units by stock pool

	// True for a non-stock line, such as a fee, which has no `parts`.
	WithoutStock bool `v:"without_stock" since:"feature.Bundles" rare:"true"`
	// The bundle, if the line is a bundle component; see docs/reference/features/orders.md#bundles.
	Bundle *Bundle `v:"bundle" since:"feature.Bundles" rare:"true"`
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
	Pool     string `v:"pool"`     // the stock pool
	Quantity int64  `v:"quantity"` // the units in this stock pool
}

// Origin is where an order was taken.
type Origin struct {
	Channel  string `v:"channel"`  // the order's channel
	Location string `v:"location"` // the location that took the order
	Staff    string `v:"staff"`    // the employee who took the order
}

// Cost is a plan's cost by term.
type Cost struct {
	Currency string        `v:"currency"` // the currency of the total and its terms
	Total    state.Decimal `v:"total"`    // the sum of the terms
	Terms    CostTerms     `v:"terms"`    // the cost breakdown
}

// CostTerms are the terms of a plan's cost; markdown is subtracted.
type CostTerms struct {
	Shipping state.Decimal `v:"shipping"` // the shipping cost, including the distance charge
	Handling state.Decimal `v:"handling"` // the cost of handling the goods
	Split    state.Decimal `v:"split"`    // the policy's penalty for each parcel after the first
	Capacity state.Decimal `v:"capacity"` // the policy's charge for using the locations' daily capacity
	// The bid prices of the units; 0 if bid prices are disabled. See docs/reference/features/bid-prices.md.
	Opportunity state.Decimal `v:"opportunity"`
	Markdown    state.Decimal `v:"markdown"`   // always 0
	Acceptance  state.Decimal `v:"acceptance"` // the expected cost of the chosen locations rejecting the order
	Rules       state.Decimal `v:"rules"`      // the cost added by the policy's `rules`
}

// PolicyRef names the version of a policy that shaped a decision.
type PolicyRef struct {
	Name    string `v:"name"`    // the policy's name
	Version int64  `v:"version"` // the policy's version; 0 is the built-in default
}

// AllocationReleased ("allocation.released") releases some or all of the units that an earlier sourcing attempt
// reserved.
type AllocationReleased struct {
	Order   string         `v:"order"`   // the order number
	Attempt int64          `v:"attempt"` // the attempt that had reserved the units
	Reason  string         `v:"reason"`  // why the units are released; see docs/reference/topics/allocations.md#allocationreleased
	Lines   []ReleasedLine `v:"lines"`   // the lines with released units
}

// ReleasedLine is what is released of one line.
type ReleasedLine struct {
	Line  int64  `v:"line"`  // the line's number
	SKU   string `v:"sku"`   // the product
	Parts []Part `v:"parts"` // the released units by stock pool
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
	Cost   state.Decimal `v:"cost"`   // the cost of the plan, without bid prices
	From   []string      `v:"from"`   // locations, the first eight
	Rules  []string      `v:"rules"`  // that excluded stock or added cost, the first eight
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
