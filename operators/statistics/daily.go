package statistics

import "anabranch.dev/operators"

// Other replaces the details that a full table has no room for.
const Other = "(other)"

// Daily describes a table of daily sums for [Add]. A row R has details, such as the day and the channel, and figures,
// such as a count and an amount. Events with the same details are summed in one row.
//
// To add a figure, append a field to the row, increase it in the function that is passed to [Add], and show it in a
// measure of connectors/report. A new table also needs a Daily, and takes its day from a rule of [policy.Calendar].
// [Reviews] is the smallest example, and operators/campaign/sums.go has one with a limit.
//
// The fields decide what is stored, so changing them for a released table needs a feature level.
type Daily[R any] struct {
	RowKey     func(details *R) string
	KeepsEmpty bool // keep a row whose figures are all zero, instead of deleting it

	// A table needs a limit if senders can invent details. Once a key has MaxRows rows, an event with new details is
	// summed in an overflow row, so totals stay exact. Overflow rows may exceed the limit.
	MaxRows       int              // 0: no limit
	Overflow      func(details *R) // replaces the unbounded details, usually with [Other]
	OverflowLabel string           // for [operators.CountForgotten]

	// A full table gets room again when rows expire or become empty. A correction would then make a new row, although
	// its event is in the overflow row. KeepsOverflowing prevents that: while an overflow row exists, it takes all new
	// details that it stands for. No event's own details may have the key of an overflow row.
	KeepsOverflowing bool
}

// Add updates the row that has the given details, whose figures must be zero. addFigures gets a copy of the stored
// row, or the details if the row is new. A correction adds negative figures with the original details and day.
func Add[R comparable](c operators.Context, table operators.Table[R], d *Daily[R], details R, addFigures func(sum *R)) {
	addWithClaim(c, table, d, nil, details, addFigures)
}

// addWithClaim is [Add]. If claimRow is set, it decides in place of MaxRows whether there is room for a new row.
func addWithClaim[R comparable](c operators.Context, table operators.Table[R], d *Daily[R], claimRow func() bool,
	details R, addFigures func(sum *R)) {
	sum := &details
	row, stored := findRow(c, table, d, claimRow, sum)
	empty := *sum
	if stored != nil {
		*sum = *stored
	}
	addFigures(sum)
	if !d.KeepsEmpty && *sum == empty {
		table.Delete(c, row)
		return
	}
	table.Put(c, row, sum)
}

func (d *Daily[R]) formatOverflowKey(details R) string {
	d.Overflow(&details)
	return d.RowKey(&details)
}

// findRow returns the row for some details. If the table is full, it changes them to those of their overflow row.
func findRow[R any](c operators.Context, table operators.Table[R], d *Daily[R], claimRow func() bool,
	details *R) (row string, stored *R) {
	row = d.RowKey(details)
	stored = table.Stored(c, row)
	var hasRoom bool
	switch {
	case stored != nil:
		hasRoom = true
	case d.KeepsOverflowing && table.Stored(c, d.formatOverflowKey(*details)) != nil:
		hasRoom = false
	case claimRow != nil:
		hasRoom = claimRow()
	default:
		hasRoom = d.MaxRows == 0 || table.Count(c) < d.MaxRows
	}
	if hasRoom {
		return row, stored
	}
	operators.CountForgotten(c, d.OverflowLabel, 1)
	d.Overflow(details)
	row = d.RowKey(details)
	return row, table.Stored(c, row)
}
