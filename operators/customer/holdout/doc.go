// Package holdout has what is needed to measure a hold-out: what each identifier has bought while it ran, and
// who counts in which arm.
//
// A [Ledger] belongs to an identifier, so a merge has no purchases to move. A customer's arm follows from their id.
// When that changes, the ledgers record a [Standing], because links and consents can't tell later what has happened:
// they come late, are refused for a while, and are replaced or withdrawn.
//
// The package reads no row and emits nothing. Package customer stores the ledgers, package policy selects the
// customers who are held out, and package report compares the arms.
//
// Start at [Ledger.AddFact], [ApplyChange] and [ListSubjects].
package holdout

//go:generate go run anabranch.dev/internal/visitgen .
