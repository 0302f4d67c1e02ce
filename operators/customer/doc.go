// Package customer keeps everything about a person under one key, their home.
//
// A home holds a connected set of identifiers, its members, and the links between them.
// Package identity partitions the members into customers; there can be several, because guards
// refuse some links. A customer's id is derived from their founder, the member that was seen
// first.
//
// Facts, consents and traits are stored with the identifier that brought them, and a customer's
// profile is a fold over their identifiers (see [PartialProfile]). A split therefore leaves
// exactly the state that there would be without the merge. Amounts are converted to the home
// currency before they are added (money.go).
//
// The key of a home is the smallest key of its members. When two homes are linked, the one
// with the greater key moves to the other; when a home falls apart, each part moves to its own
// (move.go). Messages follow a moved identifier in order (forward.go).
//
// A large home keeps an index, so that an event costs the same at any size (index.go), and
// does work that concerns all members in bounded steps (large.go).
//
// A home never writes to a topic and never decides on an offer: [Directory] and package action
// do, keyed by customer id. [StageCounts] and [OrderCounts] count across customers.
// [Memberships] publishes the live segments that homes find (segment.go).
//
// Start at [Operator] and txn.go.
package customer

//go:generate go run anabranch.dev/internal/visitgen .
