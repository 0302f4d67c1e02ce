// Package trade has the rules for sold and returned goods that orders and till sales share.
//
//   - goods.go has a line of goods as stock, totals and reports see it. brands.go sums such lines by brand.
//   - basket.go spreads the discounts of a purchase over its lines.
//   - minorunits.go divides amounts in whole minor units. shares.go says which goods a discount is booked on.
//   - refund.go reads the signs of a return, and payback.go computes its refund. reversal.go books the discount
//     that it reverses on the goods.
//   - void.go reads the signs of a receipt that pays money out. payout.go reads the amounts beside returned goods.
//
// It has no stage and no table. It sends only through the ports that it is handed.
package trade

//go:generate go run anabranch.dev/internal/visitgen .
