package event

import "anabranch.dev/state"

// CouponsPolicy says how coupons are granted and redeemed. A document is read over [DefaultCouponsPolicy].
type CouponsPolicy struct {
	Enabled    bool       `v:"enabled"`                // true grants coupons; see docs/reference/features/coupons.md#policy
	ValidFor   state.Time `v:"valid_for_us"`           // how long after its grant a coupon can be redeemed
	BundleSize int64      `v:"bundle_size"`            // the most coupons that a customer gets on entering a district
	Offline    string     `v:"offline" privacy:"kept"` // `decline` or `accept` an offline redemption of a used or expired coupon
}

// What becomes of an offline redemption of a coupon that is used or has expired.
const (
	OfflineDecline = "decline"
	OfflineAccept  = "accept"
)

// MaxCouponValidity bounds [CouponsPolicy.ValidFor].
const MaxCouponValidity = 90 * state.Day

// DefaultCouponsPolicy returns the built-in policy, which is switched off.
func DefaultCouponsPolicy() *CouponsPolicy {
	return &CouponsPolicy{ValidFor: 30 * state.Day, BundleSize: 3, Offline: OfflineDecline}
}
