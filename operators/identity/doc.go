// Package identity decides which identifiers belong to one person.
//
// [Partition] defines the answer as a pure function of a set of links. It takes them in a
// canonical order and joins their ends unless a guard refuses, so the order of arrival does
// not matter and a withdrawn link leaves no trace.
//
// [Operator] has a key for each identifier. It keeps the evidence of the identifier's links
// (pair.go), excludes it if it is shared, an employee's or erased (exclusion.go, absence.go), and routes
// messages to its home in order, also during a move (route.go). It stores no profile: homes
// are in package customer.
//
// An event is about one of its identifiers, the subject (subject.go, household.go). Returns follow their purchase to
// that identifier (document.go). Withdrawals of consent reach further (consent.go), and an erasure first asks whose each
// identifier is (erasure.go). A brand's links are counted apart (sender.go), and rank last (irregular.go). An identifier
// that several customers use joins nothing to its owner (dispute.go).
//
// expiry.go deletes the rows of an identifier whose customer has expired.
//
// [MatchBlock] finds people with similar descriptions. It compares only those who share a
// blocking key, such as surname and postcode, using package matching.
//
// Start at [Partition] and [Operator].
package identity

//go:generate go run anabranch.dev/internal/visitgen .
