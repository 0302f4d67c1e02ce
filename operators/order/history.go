package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// How many lines a row of the history holds, and how much they may weigh. A change of more takes several entries.
const (
	changeLines = 24
	changeRoom  = 48 << 10
)

// changeLog writes the order's history, and publishes those of its entries that the outside has asked for.
type changeLog struct {
	*call

	Changed       operators.Out[event.OrderChanged]
	history       operators.Table[event.OrderChanged]
	parcelEntries operators.Table[HistoryEntry]

	entries operators.Slab[event.OrderChanged] // memory that calls reuse
}

// recordChange adds an entry to the order's history.
func (cl *changeLog) recordChange(e event.OrderChanged) {
	e.Order, e.Document = cl.c.Key(), intake.TrimDocument(e.Document)
	x := cl.head.EditExtras()
	if e.Change == event.ChangeVoided && x.IndexedFrom != 0 { // what came before it is of no more use
		cl.parcelEntries.DeletePrefix(cl.c, operators.RowKey(e.Document))
	}
	for lines := e.Lines; ; {
		n, _ := countFitting(lines[:min(len(lines), changeLines)], cl.limits().changeRoom, weighChanged)
		e.Lines, lines = lines[:n], lines[n:]
		x.Changes++
		entry := cl.entries.New()
		*entry = e
		cl.history.Put(cl.c, orderrow.LineRow(x.Changes), entry)
		cl.indexEntry(&e, x)
		if len(lines) == 0 {
			return
		}
	}
}

// HistoryEntry names an entry of the history.
type HistoryEntry struct {
	Number int64 `v:"number"`
}

// maxUnindexed is how many entries a void may search. Few orders have more, so few pay for an index.
const maxUnindexed = 64

// indexEntry lets a void find the newest entry by its document, if that is about a parcel.
//
// Invariant: from [orderrow.Extras.IndexedFrom] on, the index has every such entry since the last void of its document.
func (cl *changeLog) indexEntry(e *event.OrderChanged, x *orderrow.Extras) {
	isOfParcel := e.Change == event.ChangeShipped || e.Change == event.ChangeSubstituted || e.Change == event.ChangeVoided || e.Change == event.ChangeSentToStore
	if x.Changes <= cl.limits().unindexedChanges {
		return
	}
	x.IndexedFrom = cmp.Or(x.IndexedFrom, x.Changes)
	if isOfParcel {
		cl.parcelEntries.Set(cl.c, operators.RowKey(e.Document)+orderrow.LineRow(x.Changes), HistoryEntry{x.Changes})
	}
}

// listEntries returns the entries with a document, oldest first. It may leave out those that a void has no use for.
func (cl *changeLog) listEntries(document string) (entries []*event.OrderChanged) {
	indexed := cl.head.ReadExtras().IndexedFrom
	end := orderrow.LineRow(indexed)
	cl.history.Scan(cl.c, "", func(row string, e *event.OrderChanged) bool {
		if indexed != 0 && row >= end {
			return false
		}
		if e.Document == document {
			entries = append(entries, e)
		}
		return true
	})
	cl.parcelEntries.Each(cl.c, operators.RowKey(document), func(_ string, at *HistoryEntry) {
		if e := cl.history.Stored(cl.c, orderrow.LineRow(at.Number)); e != nil {
			entries = append(entries, e)
		}
	})
	return entries
}

// publishChange also tells the outside. Only what a new field, event type or policy has asked for is published,
// since a consumer may know no other types than those of decisions and releases.
func (cl *changeLog) publishChange(e event.OrderChanged) {
	cl.recordChange(e)
	e.Order, e.Document = cl.c.Key(), intake.TrimDocument(e.Document)
	if cl.head.IsReservation() {
		return
	}
	for rest := e.Lines; ; {
		record := cl.entries.New()
		*record = e
		n, _ := countFitting(rest, cl.limits().recordRoom, weighChanged)
		record.Lines, rest = rest[:n], rest[n:]
		cl.Changed.Emit(cl.c, e.Order, record)
		if len(rest) == 0 {
			return
		}
	}
}
