// Package backorder keeps the order lines that wait for one SKU, first come, first served, and wakes them for units that
// they could take. Of the stock it knows only a [Stock]. A woken order decides for itself, and then reports back.
//
// The simple way is to wake lines in turn until they want all free units, and the next whenever one comes back. That is what
// happens below feature.FittingWakes (legacy.go). But then a unit that nobody may take has every order decided again.
// So each [Line] brings its order's terms, and a shelf that gains units makes an [Offer]: it goes through the lines in
// turn, and wakes those that the order's own sourcing code admits. Pickups and orders for a location group have queues of
// their own, which other shelves never read.
//
// # Invariants
//
// If a waiting line could take a shelf's free units, an offer of that shelf has yet to come to it, or a timer is set that will
// make one. Otherwise an order would sleep beside its goods. Three things see to that:
//
//   - New units send their shelf's offer back to the first line.
//   - A line that may have missed units, because they came while its order was deciding, reviews the shelves itself.
//   - Nothing tells an SKU that a rule has gone or a place has parcels again. So a review offers all shelves anew: soon after
//     any supply or served line, when a full place can use another day, and at least daily (review.go). None is ever postponed.
//
// What one order has found in vain holds for all offers that began before it looked: that it can take nothing, and which
// capacities are used up (capacity.go). Otherwise each of a hundred shelves would wake the same lines to learn the same.
//
// All offers and the review of an SKU share one timer, and the budget of one step. Otherwise a thousand shelves would take a step
// each before the next message.
//
// Start at [Waker].
package backorder

//go:generate go run anabranch.dev/internal/visitgen .
