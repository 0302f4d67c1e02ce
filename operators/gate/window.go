package gate

import (
	"math"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A passage is compared with its SKU's movements within a window of time, and a movement with its passages. The simple way
// reads the whole window in one call, which costs more the better the SKU sells. From feature.SteppedScans on, a crowded
// window is read in steps (search.go, offer.go). A location makes one step of each kind at a time, so a rush can't hold up others.

const (
	// Limit (stores): Sales, shipments and passages of one SKU that a tag at an exit, or a sale, is compared with at once.
	// Beyond (steps): The others follow. A tag raises no alert until it has been compared with all.
	stepRows = 256
	// Limit (stores): Sales or passages of one SKU among which a return without EPCs, or a late read of a till, seeks its tag.
	// Beyond (forgets exit_comparisons): The returned tag stays sold, or the sale stays with the tag that has it. So a theft can be
	// missed, but no buyer raises an alert. The metric counts such returns and reads, and returns that meet a comparison of their SKU
	// between its steps.
	maxCompared = 2048
)

// findStepRows returns how many rows one step may read. Nobody waits for a replay, and there a step waits for further input.
func findStepRows(c operators.Context, steps *operators.Steps) int {
	if steps.IsStepped(c) && operators.IsReplay(c) {
		return maxRevised
	}
	return steps.Limit(c)
}

// boundRows returns a bound of a scan, if the level has such bounds.
func boundRows(c operators.Context, rows int) int {
	if c.Level() < feature.SteppedScans {
		return math.MaxInt
	}
	return rows
}

// window is an SKU's passages within a span of time.
type window struct {
	sku         string
	from, until state.Time
	row         string // at which an earlier step has stopped
}

// listVerdicts reads at most so many rows of a window, oldest first, and returns copies of those to keep. next is the
// first row that it has not read, or "".
func (o *Operator) listVerdicts(c operators.Context, w window, rows int, keep func(*Verdict) bool) (list []Verdict, next string) {
	prefix := operators.RowKey(w.sku)
	o.passages.ScanFrom(c, prefix, max(w.row, prefix+timeKey(w.from)), func(row string, v *Verdict) bool {
		if v.Passage.Time > w.until {
			return false
		}
		if rows == 0 {
			next = row
			return false
		}
		rows--
		if keep(v) {
			list = append(list, *v)
		}
		return true
	})
	return list, next
}

// pageSales returns copies of at most so many sales of an SKU that have not ended at a time, and whether there are more.
func (o *Operator) pageSales(c operators.Context, sku string, at state.Time, rows int) (sales []Movement, hasMore bool) {
	prefix := operators.RowKey(event.BookedSale, sku)
	sales, next := o.sales.Page(c, prefix, prefix+timeKey(at), rows)
	return sales, next != ""
}
