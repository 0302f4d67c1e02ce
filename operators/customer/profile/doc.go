// Package profile computes what is known of a customer from their facts: their value, tier and
// stages, the forecast of their purchases, and their ranked interests.
//
// The facts of one identifier add up to a [PartialProfile], and a customer's profile is built from the
// fold of their identifiers' partials. The fold is the same for any order and division of the facts, so a
// merge counts nothing twice and a split leaves nothing behind. All arithmetic is fixed-point, so every
// machine computes the same bits. Every list has a limit, so a partial always fits in a row.
//
// The package reads no row, sets no timer and emits nothing. It does not know which identifiers are one
// customer. Package customer decides that, and stores the rows that are defined here.
//
// Start at [PartialProfile.AddFact] and [BuildProfile]. Then:
//
//   - What a fact adds: engagement.go, and the entries in purchase.go, visit.go, goods.go, affinity.go,
//     anonymous.go and timezone.go. conversion.go has amounts in other currencies.
//   - How partials add up: partial.go and list.go; total.go for a customer with very many.
//   - What a full list keeps: keep.go, and earlier.go for the purchases that it has dropped.
//   - Value, tier and stages: value.go, with diminishing.go, netspend.go, forecast.go and decay.go. inactivity.go
//     follows them through time, and past.go back in it. tillrefund.go finds the purchase of a refund that names none.
//   - Interests, brands and tastes: ranking.go, on demand through ranker.go. taste.go adds what their products share.
//   - The stored form: history.go explains it. The layouts are in packer.go, packed.go and packed_fact.go.
//     legacy.go has the form of earlier feature levels.
package profile

//go:generate go run anabranch.dev/internal/visitgen .
