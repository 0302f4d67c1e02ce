// Package hold is the claim book of a scarce resource: who has asked for how much of it,
// in which order, who has got it, and who waits.
//
// The resource (an SKU's stock, a location's capacity for one day) consists of places with a limit
// each. The package knows no stock: the operator that embeds a [Book] keeps the [Marks] in its own
// rows and says through [Resource] what a place's limit is. [Capacity] is the simplest such operator.
//
// # The life of a claim
//
//  1. [Book.RequestHold] (book.go) grants or refuses a claim of round 1 at once. From round 2 on, a
//     claim waits behind undecided holds, and is refused only if decided holds make it impossible.
//  2. [Book.ServeQueue] (queue.go) answers waiting claims, first in, first out.
//  3. [Book.DecideHold] (book.go) turns a grant into a reservation. A final claim becomes one as soon as it is
//     granted: an order's only claim, or one of several that meet no competition.
//  4. [Book.SettleHold] (release.go) ends the reservation when the goods ship, [Book.ReleaseHold] when
//     the order gives them up, and [Book.ReclaimUnits] (reclaim.go) when they are no longer there. [Book.RankHold]
//     (rank.go) records which reservations should be the last to lose their units. Claims from before ranks
//     existed are in unranked.go.
//  5. [Book.MoveHold] (move.go) passes reserved units to another holder.
//
// How open and ended claims are stored is in claims.go.
//
// # Invariants
//
// A claim gets all its parts or none, and no grant takes a place above its limit at that moment.
// Otherwise the same unit would be promised twice.
//
// The same order, attempt and round never get two grants: an ended claim is remembered for
// [ClosedLifetime]. Otherwise a repeated request would hold units that no order will release.
//
// Only its order ends an undecided grant, so the order can decide on it without asking again.
//
// A queued claim is passed only by claims that share no place with it. Otherwise a stream of small
// orders could starve a large one.
//
// The work of a call does not depend on how many other claims there are, except that one call may
// answer up to [MaxAnswers] waiting ones.
package hold

//go:generate go run anabranch.dev/internal/visitgen .
