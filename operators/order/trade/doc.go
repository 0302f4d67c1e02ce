// Package trade has the rules for sold and returned goods that orders and till sales share.
//
//   - goods.go has a line of goods as stock, totals and reports see it. brands.go sums such lines by brand.
//   - basket.go spreads the discounts of a purchase over its lines.
//   - refund.go reads the signs of a return, and payback.go computes its refund.
//
// It has no stage and no table. It sends only through the ports that it is handed.
package trade

//go:generate go run anabranch.dev/internal/visitgen .
