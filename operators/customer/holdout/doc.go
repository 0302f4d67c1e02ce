// Package holdout has what is needed to measure a hold-out: what each identifier has bought while it ran, and
// who counts in which arm.
//
// A [Ledger] belongs to an identifier and knows no arm. Arms are worked out only when a report is read, from the
// event times of facts and links. So a merge has nothing to move, a split has nothing to undo, and the
// result does not depend on the order in which groups have exchanged their messages.
//
// The package reads no row and emits nothing. Package customer stores the ledgers, package policy selects the
// customers who are held out, and package report compares the arms.
//
// Start at [Ledger.AddFact] and [ListSubjects].
package holdout

//go:generate go run anabranch.dev/internal/visitgen .
