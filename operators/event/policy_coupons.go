package event

import "anabranch.dev/state"

// CouponsPolicy says how coupons are granted and redeemed. See docs/reference/features/coupons.md.
type CouponsPolicy struct {
	Enabled  bool       `v:"enabled"`      // whether new coupons are granted. Existing coupons stay redeemable either way
	ValidFor state.Time `v:"valid_for_us"` // how long after its grant a coupon can be redeemed, from 1 minute to 90 days; a change applies to later grants
	// The maximum coupons in the set that a customer gets on entering a district, up to 8; 0 disables coupon sets.
	BundleSize int64  `v:"bundle_size"`
	Offline    string `v:"offline" privacy:"kept" rules:"words=coupons_offline"` // `decline` or `accept` an offline redemption of a used or expired coupon; see docs/reference/features/coupons.md#offline-redemptions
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
