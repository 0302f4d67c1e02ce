// Package money says what the units of an order are worth once its discounts are spread over them.
//
// An order books each line at its own price, and a discount is a line like any other. But the discount belongs to
// the goods: its shares ship, fail, lapse and come back with them. This package works out the difference from the
// state of the lines, so that an edit, a void or a late shipment needs no code of its own. The rule itself is
// [trade.Basket], which receipts use too. The package sends nothing, and an order without a discount stores nothing for it.
//
// Start at [Load]. corrections.go has what the order's bookings lack. naming.go reads a return, and refund.go prices it.
// brands.go tells the buyer's history which brands have the discounts.
package money
