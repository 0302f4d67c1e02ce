package capture

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A batch is released in steps. No other event comes between those of a step. What they postpone is done before the next: first the
// versions of orders, and then the counts that take reserved units. So a row that is deleted and inserted again, stock that moves to
// another store, and an order that gives up the units which go, all leave no gap if they are in one step.

// The phases of a batch, each of which needs those before it.
const (
	phaseReference = '1' + iota
	phaseMovements // sales, shipments and the like, which the same transaction's counts include
	phaseStock
	phaseOrders
)

func findPhase(h *operators.Held) byte {
	switch isState := h.Change.Item != ""; {
	case h.Input == "reference":
		return phaseReference
	case !isState && !h.NeedsStock:
		return phaseMovements
	case h.Input == "stock":
		return phaseStock
	}
	return phaseOrders
}

// The lengths of a batch's number in a row key, and of that with the phase and the primary key.
const (
	numberBytes = 16
	groupBytes  = numberBytes + 1 + 16
)

// eventRow is the key of an event within its batch. Of a primary key, the states of rows come first and the latest
// of them leads, so that a row which is replaced under another key is never missing. Other events follow as they happened.
//
//	phase | hash of the primary key | s | number in the transaction, descending | arrival, descending
//	phase | hash of the primary key | t | number in the transaction | arrival
func eventRow(h *operators.Held, arrival uint64) string {
	group := string(rune(findPhase(h))) + operators.RowNumber(event.HashContent(nil, h.Key))
	number := uint64(h.Change.Transaction.Number)
	if h.Change.Item != "" {
		return group + "s" + operators.RowNumber(^number) + operators.RowNumber(^arrival)
	}
	return group + "t" + operators.RowNumber(number) + operators.RowNumber(arrival)
}

// waitingRow names a row of the database.
func waitingRow(h *operators.Held) string {
	return operators.RowNumber(event.HashContent([]int64{int64(h.Change.Row)}, h.Key, h.Change.Item))
}

const (
	// Limit (events): Events of a database transaction applied per step. A step is extended to finish its last SKU or
	// order.
	// Beyond (steps): The rest follow a millisecond later.
	stepEvents = 64
	// Limit (events): Events for the same SKU or order that are applied in one step of a captured database transaction.
	// Beyond (steps): The remaining events follow in later steps. The order waits one second for those events, and so
	// does a stock count that would revoke reservations.
	maxStepEvents = 256
	cutGrace      = state.Second
)

// continueRelease leaves the scheduling to releaseStep, which ends every call.
func (s *Sequencer) continueRelease(c operators.Context, _ string) (operators.Progress, error) {
	db := s.openDatabase(c)
	db.head.IsStepping = false
	return operators.Done(), db.finishCall()
}

// releaseStep releases the next events of the batch that has its turn, if that is sealed.
func (db *database) releaseStep() {
	if db.head.IsStepping || db.head.Released == db.head.Queued {
		return
	}
	turn := operators.RowNumber(db.head.Released)
	ref, _ := db.queue.Get(db.c, turn)
	b, _ := db.batches.Get(db.c, ref.Number)
	if !b.IsSealed {
		return
	}
	if ref.Number == db.head.Snapshot {
		db.head.Snapshot = ""
	}
	rows, next := db.listStep(ref.Number, b.Cursor)
	for _, row := range rows {
		isCut := next != "" && (next[:groupBytes] == row[:groupBytes] || b.HasOrders && row[numberBytes] == phaseStock)
		db.releaseEvent(row, isCut)
	}
	if next == "" {
		db.batches.Delete(db.c, ref.Number)
		db.queue.Delete(db.c, turn)
		db.head.Released++
	} else {
		b.Cursor = next[:groupBytes] // a snapshot's row may still join a waiting one of this primary key
		db.batches.Set(db.c, ref.Number, b)
	}
	if db.head.Released == db.head.Queued {
		return
	}
	db.head.IsStepping = true
	if len(rows) < stepEvents { // a short step needs no pause
		db.releaseSteps.Set(db.c, "", db.c.LogTime())
		return
	}
	db.releaseSteps.Start(db.c, "")
}

// listStep returns the rows of a batch's next step, and the row after them, if there is one.
func (db *database) listStep(number, cursor string) (rows []string, next string) {
	db.events.ScanFrom(db.c, number, max(number, cursor), func(row string, _ *operators.Held) bool {
		if n := len(rows); n >= stepEvents && row[:groupBytes] != rows[n-1][:groupBytes] || n == maxStepEvents {
			next = row
			return false
		}
		rows = append(rows, row)
		return true
	})
	return rows, next
}

// releaseEvent releases a held event. isCut says that a later step has more of its primary key, or orders that its stock may concern.
func (db *database) releaseEvent(row string, isCut bool) {
	h, _ := db.events.Get(db.c, row)
	db.events.Delete(db.c, row)
	if last, _ := db.waiting.Get(db.c, waitingRow(&h)); last.Row == row {
		db.waiting.Delete(db.c, waitingRow(&h))
	}
	if db.head.Snapshot != "" && row[numberBytes] == phaseOrders && !h.Change.IsOvertaken {
		db.joinBatch(db.head.Snapshot, &h)
		return
	}
	h.Change.Grace = 0
	if isCut {
		h.Change.Grace = cutGrace
	}
	operators.EngineOf(db.c).Release(&h)
}
