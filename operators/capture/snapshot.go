package capture

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A snapshot's rows belong to no transaction, and neither do tombstones. Reference data and stock are released as they come. Orders
// wait in a batch, for their other rows and for the stock.
//
// A first snapshot need not even show one state of the database: PostgreSQL's connector reads each table at another time if it has
// been restarted. The tables agree again once the transactions that ran meanwhile are applied. So until then, the orders of all
// transactions join the snapshot's batch.

// takeLooseChange handles a change that belongs to no transaction. It must not overtake a held change of its row.
func (db *database) takeLooseChange(h *operators.Held) {
	name := laterSnapshot
	if h.Change.Transaction.IsFirstSnapshot {
		name = firstSnapshot
		number, b := db.openBatch(name, h.Change.Written)
		b.IsEnded = b.IsEnded || h.Change.Transaction.EndsSnapshot
		db.head.Snapshot = number
		db.batches.Set(db.c, number, b)
	}
	if h.Port == 0 {
		return
	}
	switch earlier, isWaiting := db.waiting.Get(db.c, waitingRow(h)); {
	case isWaiting:
		db.joinBatch(earlier.Row[:numberBytes], h)
	case h.Change.IsSnapshot && (findPhase(h) == phaseOrders || findPhase(h) == phaseMovements):
		number, b := db.openBatch(name, h.Change.Written)
		db.storeEvent(number, &b, h)
		db.batches.Set(db.c, number, b)
	default:
		operators.EngineOf(db.c).Release(h)
	}
}

// joinBatch adds an event to a batch that does not wait for it. It follows all that have joined before.
func (db *database) joinBatch(number string, h *operators.Held) {
	joined := *h
	joined.Change.Transaction = &operators.Transaction{}
	b, _ := db.batches.Get(db.c, number)
	db.storeEvent(number, &b, &joined)
	db.batches.Set(db.c, number, b)
}

// isSnapshotOver reports whether a first snapshot has ended, and the transactions that ran meanwhile have come.
func (db *database) isSnapshotOver(b *Batch, now state.Time) bool {
	if b.IsOld || db.head.Committed > b.Last {
		return true
	}
	hasEnded := b.IsEnded || db.head.Reached > b.Last // its last row may be in a table that is not read
	isOpen := false
	db.open.Scan(db.c, "", func(name string, _ *BatchRef) bool {
		isOpen = name != firstSnapshot && name != laterSnapshot
		return !isOpen
	})
	return hasEnded && !isOpen && now >= db.head.Heard+settleTime
}
