// Package till books the sales of tills, and holds returns against their receipts.
//
// A sale has happened, so it is never refused for lack of stock, and a receipt that is sent again sells nothing
// twice. No more comes back of a receipt than it has sold, at no more than was paid. The package keeps no stock
// and no buyer, and knows nothing of orders: a return asks its receipt with a [ReturnClaimed].
//
// Start at [Sales]. lines.go reads a receipt's lines, receipt.go stores a sale, receipt_return.go and refund.go take
// goods back, early.go keeps the returns that overtake their sale, and imported.go takes in the sales of another
// system.
package till

//go:generate go run anabranch.dev/internal/visitgen .
