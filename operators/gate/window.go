package gate

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A passage is compared with its SKU's movements within a window of time, and a movement with its passages. The simple way
// reads the whole window, so each read at an exit costs more the better the SKU sells. From feature.SteppedScans on, only two
// parts of a crowded window are read: its beginning, which would expire next, and what lies around the event, where its
// counterpart most likely is.

// Limit (stores): Sales or shipments of one SKU that a tag at an exit is compared with, and the reverse. As many again are
// compared around the event's own time, and a movement is compared with one more tag for each of its units.
// Beyond (forgets exit_comparisons): The others cover nothing for this event, which can raise a false alert. The metric counts
// the comparisons that were cut short.
const maxCompared = 512

// window is the rows with a prefix whose keys go on with a time in a span.
type window struct {
	prefix      string
	from, until state.Time
	centre      state.Time // where the rows that matter most are
	units       int64      // how many rows the event may need
}

// scanWindow visits the rows of a window in order, and reports whether it has left some out. timeOf is the time in a row's key.
func scanWindow[R any](c operators.Context, table operators.Table[R], w window, timeOf func(*R) state.Time, visit func(*R)) (isCut bool) {
	isBounded, limit := c.Level() >= feature.SteppedScans, maxCompared+w.units
	var first, last state.Time // of the rows that the latest part has visited
	scanPart := func(from string) (next string) {
		var visited int64
		table.ScanFrom(c, w.prefix, from, func(key string, row *R) bool {
			at := timeOf(row)
			switch {
			case at > w.until:
				return false
			case isBounded && visited == limit:
				next = key
				return false
			case visited == 0:
				first = at
			}
			visited, last = visited+1, at
			visit(row)
			return true
		})
		return next
	}
	next := scanPart(w.prefix + timeKey(w.from))
	if next == "" {
		return false
	}

	// A table can be read only forwards. The first part tells how long before the centre half as many rows begin.
	second := max(next, w.prefix+timeKey(w.centre-(last-first)/2))
	if rest := scanPart(second); rest == "" && second == next {
		return false
	}
	operators.CountForgotten(c, "exit_comparisons", 1)
	return true
}
