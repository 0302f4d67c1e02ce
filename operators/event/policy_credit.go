package event

import "anabranch.dev/state"

// CreditPolicy says how each sale is attributed to staff, locations, media and referrers. See
// docs/reference/features/credit.md.
type CreditPolicy struct {
	Enabled     bool        `v:"enabled"`      // whether new sales are credited; earlier ones are corrected either way, so keep the topic
	Split       CreditSplit `v:"split"`        // each role's share of a sale; the shares must sum to 1. See docs/reference/features/credit.md#roles
	BothTargets bool        `v:"both_targets"` // a sale also counts for the other target, online or offline, if that side had a part in it

	StaffWindow state.Time `v:"staff_window_us"` // how long before a sale the help of a store associate or an agent counts; up to 90 days
	MediaWindow state.Time `v:"media_window_us"` // the same for media and referrals

	MediaBy      string        `v:"media_by" privacy:"kept" rules:"words=media_by"`       // what names a step of the buyer's path, and so has an account: `medium` or `campaign`
	MediaModel   string        `v:"media_model" privacy:"kept" rules:"words=media_model"` // `last`, `linear`, `position` or `weights`; see docs/reference/features/credit.md#media
	MediaWeights []MediaWeight `v:"media_weights"`                                        // from 1 to 200 weights for the model `weights`, and none for the other models

	ContactPoints int64 `v:"contact_points"` // the points for a contact that is captured without a sale; 0 to 1,000,000
	SavedPoints   int64 `v:"saved_points"`   // the points for an order that is taken in a store and served from elsewhere; 0 to 1,000,000

	// How many impressions a click is worth, from 1 to 1,000; see docs/reference/features/credit.md#media. With 0 it stays
	// as it is in force, which at first is 10.
	ClickWeight int64 `v:"click_weight" since:"feature.CampaignReports" rare:"true"`
}

// CreditSplit gives each role a number: its share of a sale, or an amount.
type CreditSplit struct {
	Originator state.Decimal `v:"originator"` // for whoever made the sale
	Assister   state.Decimal `v:"assister"`   // for the employees who helped the buyer
	Fulfiller  state.Decimal `v:"fulfiller"`  // for the locations that serve the sale
	Service    state.Decimal `v:"service"`    // for the service agents who served the buyer
	Media      state.Decimal `v:"media"`      // for the media that the buyer met
	Referrer   state.Decimal `v:"referrer"`   // for the customers who referred the buyer
}

// ByRole returns the numbers in the order of [CreditRoles].
func (s *CreditSplit) ByRole() [len(CreditRoles)]*state.Decimal {
	return [...]*state.Decimal{&s.Originator, &s.Assister, &s.Fulfiller, &s.Service, &s.Media, &s.Referrer}
}

// MediaWeight is the weight of one medium or campaign, usually its removal effect.
type MediaWeight struct {
	Name   string        `v:"name" privacy:"kept"` // the medium or campaign
	Weight state.Decimal `v:"weight"`              // its weight, from 0 to 1
}

// Models by which media share their part of a sale.
const (
	MediaLast     = "last"
	MediaLinear   = "linear"
	MediaPosition = "position" // 40/20/40
	MediaWeights  = "weights"
)

// MaxCreditWindow bounds both windows of a [CreditPolicy].
const MaxCreditWindow = 90 * state.Day

// DefaultCreditPolicy returns the built-in policy, which is switched off. Its lists must be empty,
// since a document that leaves a list out clears it.
func DefaultCreditPolicy() *CreditPolicy {
	const percent = state.One / 100
	return &CreditPolicy{
		Split:       CreditSplit{Originator: 40 * percent, Assister: 15 * percent, Fulfiller: 25 * percent, Service: 5 * percent, Media: 10 * percent, Referrer: 5 * percent},
		BothTargets: true, StaffWindow: 7 * state.Day, MediaWindow: 30 * state.Day,
		MediaBy: "medium", MediaModel: MediaLast, ContactPoints: 1, SavedPoints: 3,
	}
}
