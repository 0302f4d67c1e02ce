package event

import "anabranch.dev/state"

// CreditPolicy says how each sale is attributed to staff, locations, media and referrers. See
// docs/reference/features/attribution.md.
type CreditPolicy struct {
	// Whether new sales are attributed. Corrections to earlier sales are published either way, so keep the
	// `retail.credits` topic.
	Enabled bool        `v:"enabled"`
	Split   CreditSplit `v:"split"` // each role's share of a sale; the shares must sum to 1. See docs/reference/features/attribution.md#roles
	// If true, a sale to which both online and offline channels contributed counts in full towards both the online and
	// the offline sales target.
	BothTargets bool `v:"both_targets"`

	// The attribution window before a sale for store associates and service agents; up to 90 days.
	StaffWindow state.Time `v:"staff_window_us"`
	// The attribution window before a sale for media and referrals; up to 90 days.
	MediaWindow state.Time `v:"media_window_us"`

	// Whether marketing touchpoints are attributed by medium or by campaign.
	MediaBy string `v:"media_by" privacy:"kept" rules:"words=media_by"`
	// The attribution model that divides the media share; see docs/reference/features/attribution.md#media.
	MediaModel string `v:"media_model" privacy:"kept" rules:"words=media_model"`
	// From 1 to 200 weights if `media_model` is `weights`; otherwise the list must be empty.
	MediaWeights []MediaWeight `v:"media_weights"`

	// An employee's points for capturing a customer's contact details without a sale; 0 to 1,000,000.
	ContactPoints int64 `v:"contact_points"`
	// An employee's points for an in-store order that another location fulfils; 0 to 1,000,000.
	SavedPoints int64 `v:"saved_points"`

	// The attribution weight of a click relative to an impression, from 1 to 1,000. The value 0 keeps the active
	// weight, which is initially 10. See docs/reference/features/attribution.md#media.
	ClickWeight int64 `v:"click_weight" since:"feature.CampaignReports" rare:"true"`
}

// CreditSplit gives each role a number: its share of a sale, or an amount.
type CreditSplit struct {
	Originator state.Decimal `v:"originator"` // the share of the employee, location or channel that made the sale
	Assister   state.Decimal `v:"assister"`   // the share of employees who helped the buyer
	Fulfiller  state.Decimal `v:"fulfiller"`  // the share of the fulfilling locations
	Service    state.Decimal `v:"service"`    // the share of service agents who served the buyer
	Media      state.Decimal `v:"media"`      // the share of marketing media that reached the buyer
	Referrer   state.Decimal `v:"referrer"`   // the share of customers who referred the buyer
}

// ByRole returns the numbers in the order of [CreditRoles].
func (s *CreditSplit) ByRole() [len(CreditRoles)]*state.Decimal {
	return [...]*state.Decimal{&s.Originator, &s.Assister, &s.Fulfiller, &s.Service, &s.Media, &s.Referrer}
}

// MediaWeight is the weight of one medium or campaign, usually its removal effect.
type MediaWeight struct {
	Name   string        `v:"name" privacy:"kept"` // the medium or campaign
	Weight state.Decimal `v:"weight"`              // the attribution weight, from 0 to 1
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
