// Package couponuse tells the coupons that were redeemed for an order when it comes to nothing, and back to life.
//
// An order does not name its coupons. Each coupon introduces itself, before or after the order has come, and
// from then on hears of every change between void and not void. So the sequence of events does not matter, and an
// order without coupons stores and sends nothing.
//
// Start at [Book].
package couponuse

//go:generate go run anabranch.dev/internal/visitgen .
