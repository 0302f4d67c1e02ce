// Package backtest lives an archived period again, with other broadcast rows or further events. It knows no retail.
//
// History is the exact replay of the archive. A [Trial] is a copy of its state that follows the same log. History applies
// an entry first, and then each trial applies its version of it: with the same outside events, and with its own
// messages, acknowledgements and moving rows. A trial that changes nothing decides what history decided, at the same log times.
//
// The package has no clock, goroutine or I/O of its own, and writes only to the stores of its [Source]. Its memory
// does not grow with the period. docs/internals/backtest.md explains the design.
//
// Start at [Backtest.Run]. run.go drives history, cluster.go a trial, and lane.go carries a trial's messages.
package backtest
