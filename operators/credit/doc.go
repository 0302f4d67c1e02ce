// Package credit keeps a double-entry ledger of who has had a part in each sale.
//
//   - [Ledger], keyed by sale, knows the sale's worth and its parties (party.go). After every change it
//     divides the sale anew and books the difference (booking.go). So a return, another fulfiller and a
//     late link need no code of their own, and the entries of a sale always add up to its present shares.
//   - [Accounts], keyed by account, sums the bookings by day.
//   - [Customer] is no stage. A home keeps a [Journey] with each identifier, so that merges, splits and
//     erasures reach it, and uses Customer to find who has helped with a sale and who gets points (points.go).
//
// The ledger also tells reports what campaigns have earned (attribution.go), and which agent has guided a sale (guide.go).
//
// Neither stage stores anything about a customer. A referrer is known by a name that only their journey leads to.
//
// Start at [Ledger].
package credit

//go:generate go run anabranch.dev/internal/visitgen .
