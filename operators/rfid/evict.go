package rfid

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// makeRoom prepares a table that events read whole for a row. If the row is new and the table is full, it deletes the eighth
// that is of use for the shortest time, so that few calls have to search. It returns how many of those were still of use.
//
// A table that an earlier level has filled beyond the bound shrinks by an eighth of the bound with each new row.
func makeRoom[R any](c operators.Context, table operators.Table[R], row string, bound int, usefulUntil func(*R) state.Time) (lost int) {
	if c.Level() < feature.SteppedScans || table.Count(c) < bound || table.Stored(c, row) != nil {
		return 0
	}
	type candidate struct {
		row   string
		until state.Time
	}
	candidates := make([]candidate, 0, bound)
	table.Scan(c, "", func(row string, value *R) bool {
		candidates = append(candidates, candidate{row, usefulUntil(value)})
		return len(candidates) < bound
	})
	slices.SortStableFunc(candidates, func(a, b candidate) int { return cmp.Compare(a.until, b.until) })
	for _, evicted := range candidates[:len(candidates)/8] {
		table.Delete(c, evicted.row)
		if evicted.until >= c.LogTime() {
			lost++
		}
	}
	return lost
}
