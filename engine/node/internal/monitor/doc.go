// Package monitor says how a node and its cluster are: in the status, in metrics and in the log.
//
// The [Reporter] answers the status and each scrape, [Alarms] works out what is wrong, and [Activity] and [Resources]
// keep figures of the last hour. Status, metrics and the log use one list of alarms, so they can't disagree. The package
// only reads other parts, and none depends on it.
//
// [Alarms.LogChanges], [Activity.Run] and [Resources.Run] start no further goroutines.
//
// Start at [Reporter.DescribeNode]. A new gauge goes into metrics.go.
package monitor

//go:generate go run anabranch.dev/internal/visitgen .
