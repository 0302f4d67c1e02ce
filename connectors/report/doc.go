// Package report answers one form of question about the retail topology: a measure, by some dimensions, with filters.
//
// A report scans one stage in a [connectors.View], so it writes nothing and no decision waits for it. Each stored row
// becomes facts, and a fact is added to the row of the answer that has its dimensions. Only sums are kept, and shares
// are computed from them at the end. Amounts of different currencies are never added.
//
// [Compute] works in its caller's goroutine. [Runs] owns those of reports that outlive a request.
//
// Start at [Question] and measure.go. table.go adds the totals, and compare.go an earlier period.
// To add a figure, choose or add a name in sum.go, list the figure in its measure, and pass its value to [scan.add].
// docs/reference/features/reports.md defines each measure.
package report
