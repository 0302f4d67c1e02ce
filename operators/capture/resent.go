package capture

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// When Debezium resumes within a compressed MySQL transaction, it reports the creation time of the binlog file as the
// commit time. The redelivered end then has another [EndKey], so the core does not recognise it. It would wait for
// rows that were dropped as duplicates, and delay all later transactions.

// No limit: the size of a cache of recent transaction ids. After a miss, a redelivered end waits like any incomplete
// transaction.
const endSlots = 1 << 16

// No limit: the core remembers the ids of the transaction's rows for as long.
const endLifetime = 48 * state.Hour

// SeenEnd is a transaction whose end has come.
type SeenEnd struct {
	Transaction uint64 `v:"transaction"` // hash of its id
}

// recordEnd remembers the end of a transaction, and reports whether it has come before with a later commit time.
func (db *database) recordEnd(e *event.TransactionEnded) (isResent bool) {
	mayBeMySQL := strings.ContainsAny(e.Transaction, "=-") // file=…,pos=… or a GTID
	if db.c.Level() < feature.SharedPositions || !mayBeMySQL || e.Rows == 0 {
		return false
	}
	end := SeenEnd{event.HashContent(nil, e.Transaction)}
	slot := operators.RowNumber(end.Transaction % endSlots)
	if e.CommittedAt < db.head.Committed {
		if seen, _ := db.ends.Get(db.c, slot); seen == end {
			return true
		}
	}
	db.ends.Set(db.c, slot, end)
	return false
}
