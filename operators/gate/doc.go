// Package gate compares the tags that pass tills, exits and dock doors with what the ledger has
// booked.
//
// [Checkout] knows of one tag whether it is sold, and turns its reads into passages. [Operator]
// holds a location's movements against them: tag by tag at tills and exits (exit.go, search.go,
// offer.go, incident.go), and by counts at dock doors (dock.go, delivery.go, comparison.go).
//
// An exit read is evidence, not a fact. The checkout compares it with the tag's earlier reads (burst.go). The gates compare
// it with the reads of paying customers (door.go), and hold an alert while its sale may be late (tills.go, outage.go).
//
// Neither waits for a watermark. They alert on what is known, and revise the alert when a sale or
// a document comes later. Every message may be repeated. No row names a person.
//
// Start at [Checkout].
package gate

//go:generate go run anabranch.dev/internal/visitgen .
