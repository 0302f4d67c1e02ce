// Package consequence has the rules by which a backtest carries history's events over to a trial. History holds the
// consequences of the old policy: its shipments name the old places, and its counts find the old stock.
// docs/reference/features/backtest.md states the rules.
//
// The rules wrap the handlers of each run's own plan. History applies a log entry first, and its wrappers only note what each
// event met and what it did. A trial's wrapper takes the note of the same event, compares it with its own rows, and applies
// the event's counterpart through the ordinary operators.
//
// # Invariants
//
// Where a trial's rows are as history's were, a rule writes nothing, sets no timer and passes the event on. Nothing here
// knows whether the policy has changed. Otherwise a backtest of the policy in force would prove nothing about the rules.
//
// An event about an order is judged by what it did in history, not by what it says. Otherwise the rules would have to
// repeat how bundles, cumulative reports and the senders' own line numbers are read.
//
// Memory holds only recent notes (journal.go). What must last longer is a row or a timer of the trial.
//
// Everything runs on the backtest's one goroutine. Start at [Attach]; orders.go and stock.go lead to the rules.
package consequence
