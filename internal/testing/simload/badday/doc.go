// Package badday is a simulator workload in which stores and customers leave the usual course of an order.
//
// It knows the product only by its events, lists and sums. Its deadlines (schedule.go) and its arithmetic (ledger.go) are written
// from the reference pages, and must never call the operators' own. Otherwise a fault would be on both sides of a comparison.
//
// Start at [Run]. Those who act are in customers.go, stores.go and person.go, and orders.go follows what they are told.
// The files changing*.go have the orders that combine edits, bundles, discounts, voids and returns.
// basket.go prices them.
// The files check_*.go judge the run.
package badday
