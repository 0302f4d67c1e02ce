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

// ProposalAnswered ("proposal.answered") says that a person accepts or declines a proposal or a combined transfer.
type ProposalAnswered struct {
	_ operators.Input `type:"proposal.answered"`

	Location string   `v:"location" privacy:"shown" rules:"required,key"`                   // that the proposal is made for: the destination of a transfer, and `head-office` for a price
	Kind     string   `v:"kind" privacy:"shown" rules:"required,words=proposal_kind"`       // the proposal's kind
	From     string   `v:"from" privacy:"shown" rules:"key"`                                // the location that a transfer takes from
	SKU      string   `v:"sku" privacy:"shown" rules:"key"`                                 // a transfer without `sku` and `skus` means the whole combined transfer as it is now
	SKUs     []string `v:"skus" privacy:"kept" rules:"key"`                                 // up to 100, to answer several proposals at once
	Query    string   `v:"query" privacy:"query"`                                           // in place of an SKU: the search term that is proposed
	Outcome  string   `v:"outcome" privacy:"shown" rules:"required,words=proposal_outcome"` // the answer
	Staff    string   `v:"staff" privacy:"kept" rules:"key"`                                // the employee
	Reason   string   `v:"reason" privacy:"reason"`                                         // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason

	Quantity int64 `v:"quantity" since:"feature.PlannedQuantities" rare:"true"` // accepted in place of the proposed quantity, and in its unit; only with one `sku`
}

// WorklistsPolicy says how much each location is asked to do in a day. See docs/reference/features/worklists.md.
type WorklistsPolicy struct {
	Enabled      bool          `v:"enabled"`                                   // whether the daily records are written; lookups and answers work either way
	MaxItems     int64         `v:"max_items"`                                 // how many items a location can do in a day, from 1 to 200; a combined transfer is one item
	MaxSpend     state.Decimal `v:"max_spend"`                                 // how much a location may spend on goods in a day, which needs `currency`; 0 means no limit
	Currency     string        `v:"currency" privacy:"shown" rules:"currency"` // the currency of all lists, and of `max_spend`; if empty, it depends on the location
	CostShare    state.Decimal `v:"cost_share"`                                // what goods cost, as a share of their selling price; 0.01 to 1
	WriteAt      string        `v:"write_at" privacy:"kept"`                   // the local time of the daily record, as HH:MM; a change does not bring forward a record that is already scheduled
	Gather       state.Time    `v:"gather_us"`                                 // how long the first proposal of an idle location waits for others; 1 second to 12 hours
	DeclinedRest state.Time    `v:"declined_rest_us"`                          // how long a declined proposal stays off the list, from 1 second to 400 days; a change applies to later answers
	AcceptedRest state.Time    `v:"accepted_rest_us"`                          // the same for an accepted proposal whose condition does not end; keep it above the supplier's lead time
}

// DefaultWorklistsPolicy returns the built-in policy.
func DefaultWorklistsPolicy() *WorklistsPolicy {
	return &WorklistsPolicy{Enabled: true, MaxItems: 20, CostShare: state.One, WriteAt: "06:00", Gather: state.Hour,
		DeclinedRest: 28 * state.Day, AcceptedRest: 14 * state.Day}
}
