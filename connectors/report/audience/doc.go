// Package audience estimates how many customers a condition matches, fast enough to follow somebody's typing.
//
// It reads customers as reports do, from a view and by a census, but only a sample of them, whose size does
// not grow with their number. It keeps nothing between questions, names no customer, and starts no goroutine.
//
// Start at [Estimate]. sample.go chooses the customers, and interval.go has the statistics.
package audience
