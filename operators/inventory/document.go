package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// recordDocument records a document and reports whether it is new. Events without a number always are.
func (tx *txn) recordDocument(kind, document string, more ...string) bool {
	if document == "" {
		return true
	}
	key, few := documentKey(kind, document, more...), &tx.o.book.Tombstones
	if few.Has(tx.c, key, DocumentsKept) || tx.o.documents.Stored(tx.c, key) != nil {
		return false
	}
	if !few.Add(tx.c, key, DocumentsKept) {
		tx.o.documents.Set(tx.c, key, Document{Time: tx.c.EventTime()})
	}
	return true
}

func documentKey(kind, document string, more ...string) string {
	return hold.Key(append(append(make([]string, 0, 5), kind, document), more...)...)
}

func hashMovement(quantity int64, details ...string) uint64 {
	return event.HashContent([]int64{quantity}, details...)
}

// matches reports whether an event repeats the document. If only the number was kept, all do.
func (d *Document) matches(content uint64) bool { return d.Content == 0 || d.Content == content }

// recordMovement is recordDocument for outside events, of which one document may have several:
// an event is new unless an earlier one said the same.
func (tx *txn) recordMovement(content uint64, kind, document string, more ...string) bool {
	if tx.c.Level() < 4 || document == "" {
		return tx.recordDocument(kind, document, more...)
	}
	key := documentKey(kind, document, more...)
	return tx.recordContent(key, tx.o.documents.Stored(tx.c, key), content)
}

// recordContent records what an event of a document says. first is the document's row, or nil.
func (tx *txn) recordContent(key string, first *Document, content uint64) bool {
	further := key + hold.Number(content)
	if first != nil && first.matches(content) || tx.o.documents.Stored(tx.c, further) != nil {
		return false
	}
	if first != nil {
		key = further
	}
	tx.o.documents.Set(tx.c, key, Document{Time: tx.c.EventTime(), Content: content})
	return true
}

// recordCount is recordMovement for counts. They replace each other, so a newer recount may
// return to an earlier result.
func (tx *txn) recordCount(e *event.StockCounted) bool {
	const kind = "counted"
	if tx.c.Level() < 4 || e.Document == "" {
		return tx.recordDocument(kind, e.Document, e.Location, e.Pool)
	}
	key := documentKey(kind, e.Document, e.Location, e.Pool)
	newest := tx.o.documents.Stored(tx.c, key)
	if newest == nil {
		switch units, at, known := tx.findFirstCount(key); {
		case known && units == e.Quantity:
			return false
		case known:
			newest = &Document{Time: at, Content: hashMovement(units)}
			tx.o.documents.Put(tx.c, key, newest)
		case tx.addFirstCount(key, e.Quantity):
			return true
		}
	}
	content := hashMovement(e.Quantity)
	if newest == nil || newest.matches(content) || tx.c.EventTime() <= newest.Time {
		return tx.recordContent(key, newest, content)
	}
	tx.o.documents.Set(tx.c, key+hold.Number(newest.Content), *newest)
	tx.o.documents.Set(tx.c, key, Document{Time: tx.c.EventTime(), Content: content})
	return true
}

// recordTransfer records a consignment of transfer t. All go to one place, since receipts name
// only the number.
func (tx *txn) recordTransfer(t *Transfer, e *event.StockTransferred) error {
	const kind = "transferred"
	to := tx.o.resolvePlace(tx.c, e.To, e.ToPool)
	// An open transfer outlives the record of what its consignments said.
	forgotten := t.Known && tx.o.documents.Stored(tx.c, documentKey(kind, e.Document)) == nil
	if forgotten && (tx.c.Level() < 4 || e.Quantity == t.Sent) ||
		!tx.recordMovement(hashMovement(e.Quantity, e.Location, e.Pool, e.To, e.ToPool), kind, e.Document) {
		return operators.ErrDuplicate
	}
	if forgotten || t.Known && to != (hold.Place{Location: t.Location, Pool: t.Pool}) {
		return operators.Rejectf(CodeTransferReused, "transfer %s has sent %d to %s", e.Document, t.Sent, t.Location)
	}
	return nil
}
