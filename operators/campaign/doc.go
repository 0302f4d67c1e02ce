// Package campaign keeps what the report of campaigns needs besides the ledger of credit.
//
//   - [Paths], keyed by identifier, keeps the touches of campaigns. The ledger sends a [Walk] through the identifiers of
//     a sale's buyer, and divides the sale among the touches that it has collected. It also keeps the sales for which
//     the identifier's journey has no room, so that late clicks and links reach them (earlier.go).
//   - [Sums], keyed by campaign, adds up impressions, clicks, cost and revenue by day.
//
// Touches are not kept in a customer's home, as those of credit are. A home hands over all of an identifier in one
// message, so its bounds are shared by all brands. Here each brand has a row of its own, which never moves, and no
// brand's advertisements can displace another's.
//
// Start at [Paths].
package campaign

//go:generate go run anabranch.dev/internal/visitgen .
