// Package journal keeps the movements of an SKU's shelves with their causes, so that a person can see how a figure
// came about. No decision reads it.
//
// The simple way is a list in each shelf's row. But every order copies and stores that row, and a chain has
// millions of them in memory. A row for each movement would cost a sale more than its booking does. So all
// shelves of an SKU append to one open [Page], which lies in a row that each booking changes anyway.
// A full page gets a row that never changes again, and that the
// store can leave on disk until it expires. A shelf keeps only its [Head], and each movement names the page of the
// one before it. Reading a shelf's history thus takes at most one page for each movement, however busy the others are.
//
// # Invariants
//
// A shelf's movements are numbered from 1 without gaps, in the order in which they were booked. Each begins
// with the balance that the one before has left. Pages expire oldest first, so what is kept of a shelf is its tail.
//
// Start at [Journal.Append] and [Journal.ReadHistory]. The format of a page is in page.go.
package journal

//go:generate go run anabranch.dev/internal/visitgen .
