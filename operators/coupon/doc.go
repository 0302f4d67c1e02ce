// Package coupon grants coupons within a campaign's budget, and lets each be redeemed once.
//
// It has three stages:
//
//   - [Wallet], keyed by customer id, decides one claim at a time (claim.go), puts bundles together
//     (bundle.go), and follows merges, splits and erasures (succession.go).
//   - [Budget], keyed by campaign, is the resource of the hold protocol, and keeps the counters.
//   - [Coupon], keyed by coupon id, announces a grant, answers redemptions and checks (check.go), and
//     comes back from an order that has come to nothing (uses.go).
//
// A claim holds one unit of the budget. The wallet then settles the hold and issues the coupon, or
// releases it after an erasure or a merge that came in between. One key decides each budget, so no race exceeds it.
//
// Only wallets store anything about a person. No stage sees a code: see [event.NewCouponID].
//
// Start at [Wallet].
package coupon

//go:generate go run anabranch.dev/internal/visitgen .
