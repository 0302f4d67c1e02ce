// Package brandrecord keeps what a person has done with each brand apart from all other brands.
//
// A customer's profile is bounded across brands, so a filter on it would show a brand less, the more the customer
// does elsewhere. Here each identifier has a [Record] for each brand, made only of that brand's lines. A brand's
// customer is the fold of their identifiers' records, and package profile values it like any other.
//
// The records live in their identifier's home, and move and are erased with it. The home says only which identifiers
// are one customer. These invariants keep everything else about a brand independent of the others:
//
//   - No row, limit or timer is shared by two brands. Otherwise one could push the other out. The exception is a
//     [Purchase], which decides nothing but each brand's share of its discounts.
//   - A review changes nothing unless the customer's records have changed, or a step of their decay is due. Otherwise
//     the reviews that other brands cause would show.
//   - One record of a customer has their [Standing], which is what the brand's counts hold for them. Whoever
//     deletes a standing takes it out of the counts.
//
// Start at [Keeper.AddFact] and review.go. customer.go reads a brand's customer, and [Directory] finds them by their id.
// [VisitPaidLines] shares discounts in the same way for a report, which has only facts.
package brandrecord

//go:generate go run anabranch.dev/internal/visitgen .
