package explanation

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// Subject is what a decision does not store because its order has it, and never changes it.
type Subject struct {
	Origin   event.Origin
	Currency string
	Placed   state.Time
}

// Decision is a decision, with its explanation packed by a [Writer]. From feature.CompactOrders on the rest
// is stored packed too. Queries expand it to a [DecisionRow] and [LineExplanation]s.
type Decision struct {
	ID       string     `v:"id"`
	Attempt  int64      `v:"attempt"`
	Round    int64      `v:"round"`
	Time     state.Time `v:"time"` // log time
	Failed   bool       `v:"failed"`
	Because  string     `v:"because"`
	Policy   int64      `v:"policy"` // its version
	Cost     event.Cost `v:"cost"`
	Plan     []byte     `v:"plan"`                              // facts about the plan
	Lines    []byte     `v:"lines"`                             // facts about lines, the first by number; others have rows of their own
	Decimals int64      `v:"decimals" since:"feature.Decimals"` // of the quantities in Plan
}

// DecisionRow is the expanded explanation of a decision, apart from its lines.
type DecisionRow struct {
	ID       string          `v:"id"` // the decision's id
	Attempt  int64           `v:"attempt"`
	Round    int64           `v:"round"`
	Time     state.Time      `v:"time"`   // log time
	Failed   bool            `v:"failed"` // true if no unit was allocated or backordered; false if only some failed
	Because  string          `v:"because"`
	Policy   event.PolicyRef `v:"policy"`
	Origin   event.Origin    `v:"origin"`                            // where the order was placed
	Cost     event.Cost      `v:"cost"`                              // the cost of the chosen plan
	Compared int64           `v:"compared"`                          // plans that were evaluated
	Pruned   int64           `v:"pruned"`                            // plans that could not be better by their lower bound
	Plans    []PlanCost      `v:"plans"`                             // the best of those compared, best first
	Places   []PlaceTerms    `v:"places"`                            // candidates and what they cost
	Bound    string          `v:"bound"`                             // what excluded the other places, if there were more
	Decimals int64           `v:"decimals" since:"feature.Decimals"` // the decimal places of fills and unfilled

	Deliveries []event.Delivery `v:"deliveries" since:"feature.DeliveryServices" rare:"true"` // the planned deliveries

	// Whether the plan is proven to be the cheapest. Empty if the order did not get its plan, or an earlier release decided.
	Optimality string `v:"optimality" since:"feature.OptimalSplits" rare:"true"`
	// IsLaterParcel says that the order had another parcel, so that even a plan's first new parcel costs the split.
	IsLaterParcel bool `v:"later_parcel" since:"feature.WholeOrders" rare:"true"`
}

// Values of [DecisionRow.Optimality].
const (
	Proven    = "proven"     // no eligible locations fill as much for less
	NotProven = "not_proven" // the search has reached a limit, so a cheaper split may exist
)

// PlanCost is one compared plan.
type PlanCost struct {
	Locations []string         `v:"locations"`                       // the plan's locations
	Unfilled  int64            `v:"unfilled"`                        // the units that the plan leaves unallocated
	Total     state.Decimal    `v:"total"`                           // the plan's total cost
	Terms     *event.CostTerms `v:"terms" since:"feature.PlanTerms"` // nil if one of its places is not listed
}

// PlaceTerms are a candidate's cost terms. A plan costs, for each place it uses,
// Shipping + Distance + Capacity + Acceptance + Rules, plus the units it takes there × Handling, plus
// Split for each place after the first, plus the bid price of each unit.
type PlaceTerms struct {
	Location    string              `v:"location"`
	Metres      int64               `v:"metres"`      // great-circle distance to the destination
	Shipping    state.Decimal       `v:"shipping"`    // per parcel
	Distance    state.Decimal       `v:"distance"`    // per parcel
	Capacity    state.Decimal       `v:"capacity"`    // per parcel
	Split       state.Decimal       `v:"split"`       // per parcel after the first
	Handling    state.Decimal       `v:"handling"`    // per unit
	Opportunity state.Decimal       `v:"opportunity"` // the bid prices of the units that it could fill alone
	Markdown    state.Decimal       `v:"markdown"`    // always 0
	Fills       int64               `v:"fills"`       // units it could fill alone
	Alone       state.Decimal       `v:"alone"`       // what that would cost
	Free        int64               `v:"free"`        // parcels left today, -1 when not limited
	Chosen      bool                `v:"chosen"`      // whether the location was chosen
	Why         string              `v:"why"`         // why it was not chosen
	Acceptance  state.Decimal       `v:"acceptance"`  // per parcel: what its rejections are expected to cost
	Rules       state.Decimal       `v:"rules"`       // per parcel: the sum of what rules have added
	Added       []sourcing.RuleCost `v:"added"`       // the costs that rules added

	Joins bool `v:"joins" since:"feature.WholeOrders" rare:"true"` // the order has an unpicked parcel here, which is paid for
}

// LineExplanation says why one line is served as it is.
type LineExplanation struct {
	Line       int64         `v:"line"`
	SKU        string        `v:"sku"`
	Quantity   int64         `v:"quantity"`
	Outcome    string        `v:"outcome"`    // the result for the line
	Reason     string        `v:"reason"`     // why not all units were allocated
	Parts      []event.Part  `v:"parts"`      // the allocated units, by location
	Candidates []LineOffered `v:"candidates"` // the pools that were considered
	Omitted    int64         `v:"omitted"`    // places that did not fit into the row
}

// LineOffered is one place and pool that has the line's SKU.
type LineOffered struct {
	Location   string        `v:"location"`
	Pool       string        `v:"pool"`
	OnHand     int64         `v:"on_hand"`
	Reserved   int64         `v:"reserved"` // the units that were already reserved
	Withheld   int64         `v:"withheld"`
	Safety     int64         `v:"safety_stock"` // the safety stock
	ATP        int64         `v:"atp"`
	Confidence state.Decimal `v:"confidence"` // the confidence in the stock figure, from 0 to 1
	Taken      int64         `v:"taken"`      // the units that the decision took
	Why        string        `v:"why"`        // why not, or why no more: short, rule:<name>, rejected, capacity, dearer by …

	BidPrice state.Decimal `v:"bid_price" since:"feature.BidPrices" rare:"true"` // per whole unit
}
