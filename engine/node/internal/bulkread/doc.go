// Package bulkread reads many rows at once, for reports and lists, from whichever nodes have the groups.
//
// [Views] opens the state of all groups, and borrows the rows of those that live elsewhere from the [LentRows] of
// another node. [Lists] merges a page from the indexes of several nodes. Both wait while a shard is in none of the
// groups, so that a move hides no row. The package never writes.
//
// A borrowed view owns the goroutine that renews its loan, until it is closed.
//
// Start at [Views.OpenView] and [Lists.ReadPage].
package bulkread

//go:generate go run anabranch.dev/internal/visitgen .
