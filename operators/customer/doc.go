// Package customer keeps all that has to do with a person, at one place: his home.
//
// A home keeps a set of identifiers that are linked with each other, directly or not,
// and the links. Package identity divides them into customers; there may be several,
// because some links are refused. What an identifier has brought (what was done, what
// was allowed, when it was first seen) stands with that identifier, and what is known of
// a customer is a fold over his: so who is split has what he would have if he had never
// been merged.
//
// The key of a home is the smallest key among its identifiers. When two homes turn out
// to be linked, all of the larger one goes to the smaller; when links are withdrawn and
// a home falls apart, each part goes to a home of its own. The old home passes on what
// still comes for who has left, on the way that he went, until his identifier has
// learned where he is: see move.go and package identity.
//
// Customers are spoken of by ids that are made of the identifier which was known first.
// What is said of them goes to stages that are keyed by these ids.
//
// A home of many identifiers keeps an index, so that an event costs the same however
// many there are (index.go, incremental.go), and does in steps what concerns them all
// (large.go).
//
// What a customer did, likes and is worth is his profile: see [Partial] and
// [BuildPortrait]. [Directory] knows customers by their ids and says outside what
// becomes of them. [StageCounts] and [OrderCounts] count over all of them.
//
// Start at [Operator]; home.go takes facts in, settle.go divides, move.go moves.
package customer

//go:generate go run anabranch.dev/internal/visitgen .
