package inventory

import (
	"encoding/binary"
	"strconv"

	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// recordDocument records a document and reports whether it is new. Events without a number always are.
func (tx *txn) recordDocument(kind, document string, more ...string) bool {
	if document == "" {
		return true
	}
	key, few := documentKey(kind, document, more...), &tx.o.book.Tombstones
	if tx.hasDocument(key) {
		return false
	}
	if !few.Add(tx.c, key, DocumentsKept) {
		tx.o.documents.Set(tx.c, key, Document{Time: tx.c.EventTime()})
	}
	return true
}

func documentKey(kind, document string, more ...string) string {
	return operators.RowKey(append(append(make([]string, 0, 5), kind, document), more...)...)
}

func hashMovement(quantity int64, details ...string) uint64 {
	return event.HashContent([]int64{quantity}, details...)
}

// matches reports whether an event repeats the document. If only the number was kept, all do.
func (d *Document) matches(content uint64) bool { return d.Content == 0 || d.Content == content }

// recordMovement is recordDocument for outside events, of which one document may have several:
// an event is new unless an earlier one said the same.
func (tx *txn) recordMovement(content uint64, kind, document string, more ...string) bool {
	if document == "" {
		return true
	}
	key := documentKey(kind, document, more...)
	return tx.recordContent(key, tx.o.documents.Stored(tx.c, key), content, 0)
}

const kindReceived = "received"

// recordReceipt is recordMovement for a receipt, whose units are kept for its list.
func (tx *txn) recordReceipt(content uint64, e *event.StockReceived) bool {
	if e.Document == "" {
		return true
	}
	key := documentKey(kindReceived, e.Document, e.Location, e.Pool)
	return tx.recordContent(key, tx.o.documents.Stored(tx.c, key), content, e.Quantity)
}

// recordContent records what an event of a document says. first is the document's row, or nil.
func (tx *txn) recordContent(key string, first *Document, content uint64, units int64) bool {
	further := key + operators.RowNumber(content)
	if first != nil && first.matches(content) || tx.o.documents.Stored(tx.c, further) != nil {
		return false
	}
	if first != nil {
		key = further
	}
	d := Document{Time: tx.c.EventTime(), Content: content, Quantity: units}
	d.trimToLevel(tx.c.Level())
	tx.o.documents.Set(tx.c, key, d)
	return true
}

// recordCount is recordMovement for counts. They replace each other, so a newer recount may
// return to an earlier result.
func (tx *txn) recordCount(e *event.StockCounted) bool {
	const kind = "counted"
	if e.Document == "" {
		return true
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
		return tx.recordContent(key, newest, content, 0)
	}
	tx.o.documents.Set(tx.c, key+operators.RowNumber(newest.Content), *newest)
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
	if forgotten && (tx.c.Level() < feature.DocumentContent || e.Quantity == t.Sent) ||
		!tx.recordMovement(hashMovement(e.Quantity, e.Location, e.Pool, e.To, e.ToPool), kind, e.Document) {
		return operators.ErrDuplicate
	}
	if forgotten || t.Known && to != (hold.Place{Location: t.Location, Pool: t.Pool}) {
		return operators.Rejectf(CodeTransferReused,
			"transfer number %s was already used to send quantity %d to %s; use a new number",
			e.Document, t.Sent, t.Location)
	}
	return nil
}

// FirstCounts remembers in one row what an SKU's count documents said first, since few ever say
// anything else. One that does, or that doesn't fit, has a [Document], which overrules this row.
type FirstCounts struct {
	// Packed has the documents in the order of arrival, in little endian. Items of one size are searched without being
	// decoded, and the expired ones are cut off the front.
	//
	//	hash of its key (8 bytes) | event time (8) | units (4) | minute of log time at which it expires (4)
	Packed string `v:"packed"`
}

const (
	maxFirstCounts  = 64
	firstCountBytes = 8 + 8 + 4 + 4
	// firstCountsKept allows for an event that was stamped ahead of log time.
	firstCountsKept = DocumentsKept + state.Hour
)

// listFirstCounts returns the packed counts from the first that has not expired.
func (tx *txn) listFirstCounts() string {
	row, _ := tx.o.firstCounts.Get(tx.c, "")
	for row.Packed != "" && state.Time(binary.LittleEndian.Uint32([]byte(row.Packed[20:24])))*state.Minute <= tx.c.LogTime() {
		row.Packed = row.Packed[firstCountBytes:]
	}
	return row.Packed
}

func (tx *txn) findFirstCount(key string) (units int64, at state.Time, known bool) {
	le, hash := binary.LittleEndian, xxh3.HashString(key)
	for rest := tx.listFirstCounts(); rest != ""; rest = rest[firstCountBytes:] {
		if le.Uint64([]byte(rest[:8])) == hash {
			return int64(le.Uint32([]byte(rest[16:20]))), state.Time(le.Uint64([]byte(rest[8:16]))), true
		}
	}
	return 0, 0, false
}

// addFirstCount remembers the current event, and returns false if it can't.
func (tx *txn) addFirstCount(key string, units int64) bool {
	c, le, packed := tx.c, binary.LittleEndian, tx.listFirstCounts()
	if len(packed) >= limitsOf(c).firstCounts*firstCountBytes {
		return false
	}
	added := le.AppendUint64(le.AppendUint64(make([]byte, 0, firstCountBytes), xxh3.HashString(key)), uint64(c.EventTime()))
	added = le.AppendUint32(le.AppendUint32(added, uint32(units)), uint32((c.LogTime()+firstCountsKept)/state.Minute))
	tx.o.firstCounts.Set(c, "", FirstCounts{packed + string(added)})
	return true
}

// continuesReceipt reports whether one of a sale's last few lines had the same SKU, since a till may
// give each unit a line. Times can't tell that: a batch of receipts may share one.
func (tx *txn) continuesReceipt(e *event.GoodsMoved) bool {
	const linesBack = 4
	for line := e.Line - 1; line >= max(1, e.Line-linesBack); line-- {
		if tx.hasDocument(documentKey(e.Kind, e.Document, strconv.FormatInt(line, 10), e.Location)) {
			return true
		}
	}
	return false
}

func (tx *txn) hasDocument(key string) bool {
	return tx.o.book.Tombstones.Has(tx.c, key, DocumentsKept) || tx.o.documents.Stored(tx.c, key) != nil
}
