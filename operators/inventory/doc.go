// Package inventory keeps the live stock of an SKU: what is on hand, reserved, withheld, in
// transit and available to promise (ATP) at every location and pool. One pool of one location is a
// [Shelf] (operator.go). The package decides nothing about orders; they claim stock as package
// hold describes.
//
// # What an order does to stock
//
//  1. answerAvailability (holds.go) tells the order what each shelf could promise, and what is inbound.
//  2. requestHold reserves units, and decideHold confirms that the order keeps them.
//  3. settleHold books the shipped units as sold, or releaseHold frees them.
//
// A handler checks its event, begins a txn (txn.go), changes shelves and accounts there, and calls
// commit (commit.go), which stores them, raises alerts (alert.go) and publishes stock.level. Receipts,
// transfers and till sales are in movement.go, counts and the booking itself in ledger.go, and goods
// on order in supplier.go. Order lines wait for new units in package backorder. Package journal
// keeps each booking with its cause. figures.go says what a shelf can promise.
//
// # Invariants
//
// Every event moves units between [Accounts] that sum to zero, so stock can be lost or found, never
// invented. Reserved and withheld units are marks on what is on hand, not accounts. checkInvariants
// undoes a call that breaks this.
//
// Physical events always apply, because the goods have moved whatever the book says. A sale of more
// than is on hand books the excess as found, with an alert. Later additions settle that deficit
// first, until the next count.
//
// Reservations do not stay above what is on hand, or an order would wait for goods that are gone. A
// sale of a reserved unit takes it from the reservation that loses least, whose order gets a shortfall (shortfall.go).
//
// Counts and movements apply as of their event time, in any order of arrival within
// [MovementsKept]. Otherwise a count that arrives late would undo the sales made since.
//
// # Confidence
//
// Confidence is one minus doubt. A discrepancy or rejection adds [DoubtStep], a count clears the
// doubt, and an addition that settles a deficit undoes its step. Units that a store could not find are not
// promised at all; see [Unfound].
//
// What RFID tags say is kept beside the book, in an [Observation] per location. A lasting difference
// adds a step of doubt until it ends, and its missing units are not promised. A count makes a
// difference only of what its read rate can't explain (misses.go). An unpaid exit makes one at once (taken.go).
package inventory

//go:generate go run anabranch.dev/internal/visitgen .
