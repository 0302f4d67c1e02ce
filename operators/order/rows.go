package order

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Head is the main row of an order.
type Head struct {
	State       string             `v:"state"`
	Channel     string             `v:"channel"`
	Location    string             `v:"location"`
	Staff       string             `v:"staff"`
	Currency    string             `v:"currency"`
	Destination *event.Destination `v:"destination"`
	PromisedBy  state.Time         `v:"promised_by"`
	Backorder   bool               `v:"backorder"`
	Placed      state.Time         `v:"placed"` // event time
	Lines       int64              `v:"lines"`
	Attempt     int64              `v:"attempt"`
	Round       int64              `v:"round"`
	Pending     int64              `v:"pending"` // answers that are still out
	Refused     int64              `v:"refused"` // refusals in this round
	Started     state.Time         `v:"started"` // log time of the running attempt: the day whose capacity it takes
	Request     string             `v:"request"` // API command that waits for the first decision
	Reserved    int64              `v:"reserved"`
	Expiry      state.Time         `v:"expiry"`                            // when the next reservations may expire, 0 for none
	Small       *Small             `v:"small"`                             // nil: lines, demands and resources have rows of their own
	Known       bool               `v:"known"`                             // the customer has left an identifier
	Releases    int64              `v:"releases"`                          // of parts of claims, so far
	Policy      int64              `v:"policy"`                            // version of the attempt, fixed once all SKUs have answered
	Source      string             `v:"source" since:"feature.OrderEdits"` // of the event that placed it: only that source may edit it
	Event       uint64             `v:"event" since:"feature.OrderEdits"`  // hash of that event's id

	Extras *Extras `v:"extras" since:"feature.OrderOptions" rare:"true"`
}

var noExtras Extras

// extras returns the head's, which must not be changed.
func (h *Head) extras() *Extras {
	if h.Extras == nil {
		return &noExtras
	}
	return h.Extras
}

// editExtras returns a copy to be changed, since the stored row shares them.
func (h *Head) editExtras() *Extras {
	h.Extras = new(*h.extras())
	return h.Extras
}

func (h *Head) isReservation() bool { return h.extras().Owner != "" }

// Expand returns the head that a row stands for. From feature.CompactOrders on a row leaves out the usual state.
func (h *Head) Expand() Head {
	head := *h
	head.State = cmp.Or(head.State, Decided)
	return head
}

// Small is what a small order keeps in its head; see [orderRows].
type Small struct {
	Lines     []Line     `v:"lines"`     // by number
	Demands   []Demand   `v:"demands"`   // by SKU and line
	Resources []Resource `v:"resources"` // by key
	Plan      []byte     `v:"plan"`      // packed facts of the running round
}

// States of an order.
const (
	Starting  = "starting"  // an attempt is about to begin
	Taking    = "taking"    // waits for a reservation to hand its units over
	Asking    = "asking"    // waits for SKUs to say what could be promised
	Measuring = "measuring" // waits for capacities of the places in question
	Holding   = "holding"   // waits for claims to be granted
	Importing = "importing" // waits for SKUs to hold what an imported order has reserved
	Decided   = "decided"   // nothing is open
)

// Line is one line of an order. Its units are always somewhere:
// Quantity = Waiting + Backordered + Failed + Cancelled + Expired + Shipped +
// Unshipped + Σ Parts.Quantity.
type Line struct {
	Line        int64          `v:"line"`
	SKU         string         `v:"sku"`
	Quantity    int64          `v:"quantity"` // ordered
	UnitPrice   state.Decimal  `v:"unit_price"`
	Waiting     int64          `v:"waiting"` // the running attempt decides about them
	Backordered int64          `v:"backordered"`
	Failed      int64          `v:"failed"`
	Cancelled   int64          `v:"cancelled"`
	Expired     int64          `v:"expired"`
	Shipped     int64          `v:"shipped"`
	Returned    int64          `v:"returned"`   // of those shipped
	ShippedAt   state.Time     `v:"shipped_at"` // event time of the last shipment
	Parts       []ReservedPart `v:"parts"`
	Former      []FormerPart   `v:"former"`                            // at most [maxFormer]
	Decimals    int64          `v:"decimals" since:"feature.Decimals"` // of all its quantities

	WithoutStock bool          `v:"without_stock" since:"feature.Bundles" rare:"true"`
	Unshipped    int64         `v:"unshipped" since:"feature.Bundles" rare:"true"` // what a line without stock has instead of parts
	Bundle       *event.Bundle `v:"bundle" since:"feature.Bundles" rare:"true"`
	Excess       int64         `v:"excess" since:"feature.Bundles" rare:"true"`      // of Quantity: shipped, but never ordered
	Substituted  int64         `v:"substituted" since:"feature.Bundles" rare:"true"` // of Cancelled: something else was shipped
	Replaces     string        `v:"replaces" since:"feature.Bundles" rare:"true"`    // of a substitute: the ordered SKU
}

// newLine returns an ordered line, whose units the caller must put somewhere. [ListOrdered] undoes it.
func newLine(l *event.Line) Line {
	return Line{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity, UnitPrice: l.UnitPrice, Decimals: l.Decimals}
}

// FormerPart is an ended reservation, whose goods may still ship.
type FormerPart struct {
	Location string `v:"location"`
	Pool     string `v:"pool"`
	Quantity int64  `v:"quantity"`
	Expired  bool   `v:"expired"` // it was not replaced
}

// ReservedPart is a reservation for one line: which claim holds how much.
type ReservedPart struct {
	Attempt  int64      `v:"attempt"`
	Round    int64      `v:"round"`
	Location string     `v:"location"`
	Pool     string     `v:"pool"`
	Quantity int64      `v:"quantity"`
	Expires  state.Time `v:"expires"`

	Decision int64 `v:"decision" since:"feature.OrderChanges" rare:"true"` // a later attempt that has kept it
}

// decidedBy is the attempt whose decision names the part. It is negative for units that were just taken over.
func (p *ReservedPart) decidedBy() int64 { return cmp.Or(p.Decision, p.Attempt) }

func (p *ReservedPart) place() event.Part {
	return event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity}
}

func (p *ReservedPart) isAt(at event.Part) bool {
	return p.Location == at.Location && p.Pool == at.Pool
}

// Reserved is how many units of the line are reserved.
func (l *Line) Reserved() int64 { return sumReserved(l.Parts) }

func sumReserved(parts []ReservedPart) (n int64) {
	for i := range parts {
		n += parts[i].Quantity
	}
	return n
}

// Accounted is the sum that always equals Quantity.
func (l *Line) Accounted() int64 {
	return l.Waiting + l.Backordered + l.Failed + l.Cancelled + l.Expired + l.Shipped + l.Unshipped + l.Reserved()
}

// Demand is what the running attempt wants for one line, and what is claimed
// for it in this round.
type Demand struct {
	SKU      string       `v:"sku"`
	Line     int64        `v:"line"`
	Quantity int64        `v:"quantity"`
	Waited   bool         `v:"waited"` // was backordered
	Parts    []event.Part `v:"parts"`
	Decimals int64        `v:"decimals" since:"feature.Decimals"` // of Quantity and Parts

	Held    []ReservedPart `v:"held" since:"feature.OrderChanges" rare:"true"`    // of Quantity: what the order holds already; see held.go
	Kept    []ReservedPart `v:"kept" since:"feature.OrderChanges" rare:"true"`    // of Held: what this round's plan uses, beside Parts
	Forgone int64          `v:"forgone" since:"feature.OrderChanges" rare:"true"` // of Quantity: what this round does not try for; see bundle.go
}

func (d *Demand) assignedUnits() int64 { return partsSum(d.Parts) + sumReserved(d.Kept) }

// States of a resource in the running attempt.
const (
	resourceAsked    = "asked"
	resourceKnown    = "known"    // its availability is known, nothing is claimed
	resourceClaimed  = "claimed"  // this round's claim is out
	resourceGranted  = "granted"  // this round's claim is granted
	resourceRefused  = "refused"  // this round's claim is refused
	resourceUnusable = "unusable" // it can't answer
)

// Resource is an SKU, or a place's capacity, in the running attempt.
type Resource struct {
	Key     string            `v:"key"` // kind and key
	State   string            `v:"state"`
	Round   int64             `v:"round"` // of its claim
	Final   bool              `v:"final"` // the grant decides it; see [attempt.storeClaims]
	Fault   string            `v:"fault"`
	Places  []event.Available `v:"places"`
	Inbound []event.Inbound   `v:"inbound"`

	Survey *event.StockSurvey `v:"survey" since:"feature.PlaceSearch" rare:"true"` // of an SKU whose Places are only the named ones
	Loads  []string           `v:"loads" since:"feature.PlaceSearch" rare:"true"`  // of a [hold.LoadsKey]
}

// isClaimed reports whether this round's claim is out.
func (r *Resource) isClaimed(h *Head) bool { return r.State == resourceClaimed && r.Round == h.Round }

// Plan holds the packed facts of the running round's plan.
type Plan struct {
	Facts []byte `v:"facts"`
}

// Parcel is what one place of limited capacity sends for one attempt: it
// occupies one unit of the place's capacity for a day.
type Parcel struct {
	Attempt  int64  `v:"attempt"`
	Capacity string `v:"capacity"` // resource key
	Round    int64  `v:"round"`
	Reserved int64  `v:"reserved"` // units not shipped yet
	Shipped  bool   `v:"shipped"`
}

// Rejection says that a place could not serve this order.
type Rejection struct {
	Attempt int64  `v:"attempt"`
	Reason  string `v:"reason"`
}

// Row keys. Numbers have a fixed width so that rows are in their order.
const (
	rowHead = "head"
	rowPlan = "plan"

	kindStock    = "1/" // resources are asked in row order: stock first,
	kindCapacity = "2/" // then capacities
	kindsEnd     = "3"
)

func isStock(row string) bool { return row[:len(kindStock)] == kindStock }

// resourceOf is the SKU or capacity in a resource's key.
func resourceOf(row string) string { return row[len(kindStock):] }

// decisionRow is the key of an attempt's decision. That of the first, which all orders have, is short.
func decisionRow(attempt int64) string {
	if attempt == 1 {
		return ""
	}
	return trade.ZeroPad(attempt, 6)
}

func lineRow(line int64) string { return trade.ZeroPad(line, 10) }

func demandRow(sku string, line int64) string { return demandPrefix(sku) + lineRow(line) }

// demandPrefix ends in a zero byte, which no SKU contains, so that the lines of
// an SKU stand together and in order.
func demandPrefix(sku string) string { return sku + "\x00" }

func parcelRow(attempt int64, location string) string {
	return trade.ZeroPad(attempt, 6) + "/" + location
}

func explanationRow(attempt, chunk int64) string {
	return trade.ZeroPad(attempt, 6) + "/" + trade.ZeroPad(chunk, 6)
}
