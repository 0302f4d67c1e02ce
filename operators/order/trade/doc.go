// Package trade has the bookkeeping that orders and till sales share: a line of goods as stock, totals and
// reports see it (goods.go), the documents by which a repeated event is recognised (document.go), and what an
// order may be worth (worth.go). It also sums up cumulative shipments (tally.go) and imported open orders (open.go),
// and reads the signs (refund.go) and the tags (tags.go) of a return. basket.go spreads the discounts of a purchase over
// its lines, and payback.go says what a return of them pays back.
//
// It has no stage and no table. It sends only through the ports that it is handed. Its hashes are stored, so they never change.
package trade

//go:generate go run anabranch.dev/internal/visitgen .
