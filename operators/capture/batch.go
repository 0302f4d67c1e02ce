package capture

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Batch is the events that are released together: those of a transaction, or the orders of a snapshot.
type Batch struct {
	Name     string     `v:"name"`     // the transaction's id, or one of those below
	Shares   int64      `v:"shares"`   // that have come; see [operators.WholeRow]
	Expected int64      `v:"expected"` // shares, once the transaction's end has come
	First    state.Time `v:"first"`    // when its first record was written
	Last     state.Time `v:"last"`     // when its last one was
	Heard    state.Time `v:"heard"`    // log time at which the last one came
	Cursor   string     `v:"cursor"`   // the rows before it are released

	HasEvents bool `v:"has_events"`
	HasOrders bool `v:"has_orders"`
	IsOld     bool `v:"old"`     // its first record was older than [longestWait] when it came
	IsEnded   bool `v:"ended"`   // the end of the transaction has come, or the last row of the snapshot
	IsOverdue bool `v:"overdue"` // what it lacks should have come, and it waits out its [patience]
	IsQueued  bool `v:"queued"`
	IsSealed  bool `v:"sealed"` // it is released when it has its turn
}

// Names of the batches that are no transactions. No transaction's id begins with a zero byte.
const (
	firstSnapshot = "\x00first snapshot"
	laterSnapshot = "\x00later snapshot"
)

const (
	// Limit (retention): Rows of a change data capture (CDC) snapshot, which are buffered until no row has arrived for
	// this long. A transaction also waits this long if its records were written over 2 seconds apart: the connector may
	// have restarted, which makes the transaction's row count unreliable.
	// Beyond: The buffered orders are sourced. Rows that arrive later are applied as order edits.
	settleTime = 5 * state.Second
	// maxSpan is less than a restart of the connector takes.
	maxSpan = 2 * state.Second
	// Limit (retention): A change data capture transaction with missing records, once later transactions have arrived.
	// The wait is extended while older records are being read.
	// Beyond: The received rows are applied. The dead letter `transaction_incomplete` is written, unless the
	// transaction was over 15 minutes old when read.
	patience = 30 * state.Second
	// Limit (retention): A change data capture transaction with missing records, if no later transaction arrives.
	// Beyond: The received rows are applied, and the dead letter `transaction_incomplete` is written.
	longestWait = 15 * state.Minute
)

// noteRecord notes that a record of the batch has come.
func (b *Batch) noteRecord(written, now state.Time) {
	if b.Heard == 0 {
		b.First, b.IsOld = written, now-written > longestWait
	}
	b.First, b.Last, b.Heard, b.IsOverdue = min(b.First, written), max(b.Last, written), now, false
}

// isWhole reports whether a batch that has settled lacks nothing.
func (b *Batch) isWhole() bool {
	return b.Name == laterSnapshot || b.Name != firstSnapshot && b.IsEnded && b.Shares >= b.Expected
}

// isSurelyWhole reports whether a transaction is whole without waiting for it to settle.
func (b *Batch) isSurelyWhole() bool {
	return b.Expected > 0 && b.Shares == b.Expected && b.Last-b.First <= maxSpan
}

// shouldBeWhole reports whether the connector has left the batch behind. Ends that were written at about the same time prove
// nothing: a connector that is killed loses some of its last records, and sends them when it is back.
func (b *Batch) shouldBeWhole(reached, now state.Time) bool {
	return reached > b.Last+settleTime && b.Name != firstSnapshot || now-min(b.Last, b.Heard) > longestWait
}

// countRows turns shares into rows.
func countRows(shares int64) int64 { return shares / operators.WholeRow }

// Reading is how far the slowest of a database's topics is read, as far as the last seconds show. A history is not read
// equally fast in all topics, and a record that is not read yet is not lost.
type Reading struct {
	Oldest   state.Time `v:"oldest"`   // when the oldest record was written that has come in this period
	Previous state.Time `v:"previous"` // the same for the period before
	Until    state.Time `v:"until"`    // log time at which this period ends
}

func (r *Reading) noteRecord(written, now state.Time) {
	if now >= r.Until {
		r.Previous = written
		if now < r.Until+settleTime {
			r.Previous = r.Oldest
		}
		r.Oldest, r.Until = written, now+settleTime
	}
	r.Oldest = min(r.Oldest, written)
}

// isBefore reports whether records are still coming that were written by a time.
func (r *Reading) isBefore(written, now state.Time) bool {
	return now < r.Until+settleTime && min(r.Oldest, r.Previous) <= written
}
