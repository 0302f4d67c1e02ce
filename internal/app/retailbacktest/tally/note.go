package tally

import "anabranch.dev/state"

// Notes count goods in thousandths of a unit, so that pieces and weighed goods add up.
const (
	unitDecimals = 3
	perUnit      = 1000
)

// orderNote is one step of an order in one run.
type orderNote struct {
	Run      int64      `v:"run"`
	Step     int64      `v:"step"`
	Time     state.Time `v:"time"`
	Attempt  int64      `v:"attempt"`
	Parcels  []parcel   `v:"parcels"` // only decisions and unreserved shipments price theirs
	Standing standing   `v:"standing"`

	// Of a decision.
	Content  uint64  `v:"content"` // a hash of what it has decided
	Asked    int64   `v:"asked"`   // units
	Because  string  `v:"because"` // if it has no facts
	Facts    []byte  `v:"facts"`   // its packed explanation, unless that has expired
	Further  []facts `v:"further"` // of the lines that don't fit there
	Weighed  []byte  `v:"weighed"` // the numbers of its lines that count thousandths, as varints
	BuyerKey string  `v:"buyer"`   // the buyer's strongest identifier
	IsHidden bool    `v:"hidden"`  // the order has forgotten its buyer, who may have been erased
}

func (n *orderNote) sumUnits() (units int64) {
	for i := range n.Parcels {
		units += n.Parcels[i].Units
	}
	return units
}

type facts struct {
	Packed []byte `v:"packed"`
}

// The steps of an order.
const (
	stepChanged    = iota // only its standing is new
	stepDecided           // an attempt of an order
	stepReserved          // an attempt of a reservation, which is compared but costs nothing
	stepReleased          // reserved units will not be sent
	stepExpired           // nobody has said whether they were
	stepShipped           // reserved units have left
	stepUnreserved        // units have left a place where they were not reserved
	stepVoided            // they have not left after all
	stepReady             // a pickup can be collected
	stepRefused           // its placement is a dead letter; the note has no standing
)

// parcel is what one place sends of an order, or hands over.
type parcel struct {
	Location string `v:"location"`
	Units    int64  `v:"units"`

	IsPickup   bool          `v:"pickup"`
	Metres     int64         `v:"metres"`
	Shipping   state.Decimal `v:"shipping"`
	Handling   state.Decimal `v:"handling"` // per whole unit
	Capacity   state.Decimal `v:"capacity"`
	Acceptance state.Decimal `v:"acceptance"`
	Rules      state.Decimal `v:"rules"`
	ShipsBy    state.Time    `v:"ships_by"` // 0 without a delivery service
	ArrivesBy  state.Time    `v:"arrives_by"`

	Joins bool `v:"joins"` // its units go into the location's earlier parcel, if that is still sent
}

// standing is an order as its rows show it.
type standing struct {
	Currency   string        `v:"currency"`
	PromisedBy state.Time    `v:"promised_by"`
	IsPickup   bool          `v:"pickup"`
	Wanted     int64         `v:"wanted"` // units that are not cancelled; the next four are among them
	Failed     int64         `v:"failed"`
	Waiting    int64         `v:"waiting"`
	Expired    int64         `v:"expired"`
	Shipped    int64         `v:"shipped"`
	ShippedAt  state.Time    `v:"shipped_at"` // of the last shipment
	Lost       state.Decimal `v:"lost"`       // the price of the failed units
	Worth      state.Decimal `v:"worth"`      // that of the wanted ones
}

func (s *standing) countServed() int64 { return s.Wanted - s.Failed - s.Waiting }

// actionNote is an offer or a suppression in one run.
type actionNote struct {
	Run        int64       `v:"run"`
	Time       state.Time  `v:"time"`
	Trigger    string      `v:"trigger"`
	Decided    candidate   `v:"decided"`
	To         string      `v:"to"`         // a role or a medium; no employee is named
	Content    uint64      `v:"content"`    // a hash of what the recipient gets
	Candidates []candidate `v:"candidates"` // of an offer, unless its explanation has expired
}

type candidate struct {
	Rule     string        `v:"rule"`
	Action   string        `v:"action"`
	SKU      string        `v:"sku"`
	Priority state.Decimal `v:"priority"`
	Fate     string        `v:"fate"`
}

const fateOffered = "offered"

func (n *actionNote) isOffer() bool { return n.Decided.Fate == fateOffered }
