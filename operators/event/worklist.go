package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// HeadOffice stands in for a location on the worklist of prices, which concern all places.
const HeadOffice = "head-office"

// Kinds of proposals, besides [AlertReplenish] and those of the assortment.
const (
	ProposalTransfer  = "transfer"
	ProposalPriceUp   = "price_" + PriceUp
	ProposalPriceDown = "price_" + PriceDown
)

// ProposalKinds lists all kinds of proposals.
var ProposalKinds = []string{ProposalTransfer, AlertReplenish, ProposalPriceUp, ProposalPriceDown, AssortmentAdd, AssortmentDeepen, AssortmentRemove}

// States of a proposal. The last two are the outcomes of an answer.
const (
	ProposalOpen     = "open"
	ProposalAccepted = "accepted"
	ProposalDeclined = "declined"
)

// ProposalAnswered ("proposal.answered") accepts or declines a proposal, or a combined transfer (all proposed transfers
// between two locations).
type ProposalAnswered struct {
	_ operators.Input `type:"proposal.answered"`

	// The proposal's location: the destination for a transfer, `head-office` for a price change.
	Location string `v:"location" privacy:"shown" rules:"required,key"`
	Kind     string `v:"kind" privacy:"shown" rules:"required,words=proposal_kind"` // the proposal's kind
	From     string `v:"from" privacy:"shown" rules:"key"`                          // a transfer's source location
	// The product. For a transfer, omit `sku` and `skus` to cover all SKUs currently proposed between the two
	// locations.
	SKU     string   `v:"sku" privacy:"shown" rules:"key"`
	SKUs    []string `v:"skus" privacy:"kept" rules:"key"`                                 // up to 100 SKUs, to accept or decline several proposals at once
	Query   string   `v:"query" privacy:"query"`                                           // the proposal's search term, if it has no SKU
	Outcome string   `v:"outcome" privacy:"shown" rules:"required,words=proposal_outcome"` // the decision on the proposal
	Staff   string   `v:"staff" privacy:"kept" rules:"key"`                                // the employee
	Reason  string   `v:"reason" privacy:"reason"`                                         // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason

	// The accepted quantity, which replaces the proposed quantity and uses the same unit. Requires exactly one SKU.
	Quantity int64 `v:"quantity" since:"feature.PlannedQuantities" rare:"true"`
}

// WorklistsPolicy limits each location's daily worklist of proposals. See docs/reference/features/worklists.md.
type WorklistsPolicy struct {
	// Whether daily `worklist.suggested` records are published. Lookups and `proposal.answered` work either way.
	Enabled bool `v:"enabled"`
	// The maximum worklist items per location and day, from 1 to 200. All transfers from one source are one item.
	MaxItems int64         `v:"max_items"`
	MaxSpend state.Decimal `v:"max_spend"` // a location's daily purchasing budget; requires `currency`. 0 means no limit
	// The currency of all worklists and `max_spend`. If empty, a worklist uses its location's currency, or else the
	// `allocation` policy's, or else the commonest among its proposals.
	Currency  string        `v:"currency" privacy:"shown" rules:"currency"`
	CostShare state.Decimal `v:"cost_share"` // what goods cost, as a share of their selling price; 0.01 to 1
	// The local time, as HH:MM, at which the daily worklist is published. A change does not bring forward an already
	// scheduled worklist.
	WriteAt string `v:"write_at" privacy:"kept"`
	// If a location has no worklist scheduled, the minimum delay between a new proposal and the next worklist, so that
	// further proposals can be included; 1 second to 12 hours.
	Gather state.Time `v:"gather_us"`
	// How long a declined proposal stays off the worklist; 1 second to 400 days. A change applies to later responses.
	DeclinedRest state.Time `v:"declined_rest_us"`
	// How long an accepted proposal stays off the worklist if its cause persists; 1 second to 400 days. Keep it above
	// the supplier's lead time.
	AcceptedRest state.Time `v:"accepted_rest_us"`
}

// DefaultWorklistsPolicy returns the built-in policy.
func DefaultWorklistsPolicy() *WorklistsPolicy {
	return &WorklistsPolicy{Enabled: true, MaxItems: 20, CostShare: state.One, WriteAt: "06:00", Gather: state.Hour,
		DeclinedRest: 28 * state.Day, AcceptedRest: 14 * state.Day}
}
