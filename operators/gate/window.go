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
	// Limit (stores): Sales, shipments and exit passages of one SKU compared per step when matching tags to sales.
	// Beyond (steps): A tag raises no alert until later steps have compared the rest.
	stepRows = 256
	// Limit (stores): Sales or exit passages per SKU searched to find the tag for a return without EPCs, or for a late
	// POS tag read.
	// Beyond (forgets exit_comparisons): Existing matches between tags and sales stay unchanged. A theft can be missed,
	// but buyers cause no false alerts. The metric counts these returns and reads, plus returns that arrive while their
	// SKU is being matched.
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
