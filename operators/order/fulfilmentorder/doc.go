// Package fulfilmentorder publishes what each location must do for an order, on a state topic.
//
// A record is a pure function of the order's rows (describe.go), so no handler says what has changed. After each change
// of a decided order, the [Publisher] describes every location again, and emits the records that differ from the last
// published ones. It publishes nothing while an attempt runs, because the units are then between two locations.
//
// Invariant: while the topic is on and no republish is pending, a location has a [Published] row if and only if its key
// is on the topic.
package fulfilmentorder

//go:generate go run anabranch.dev/internal/visitgen .
