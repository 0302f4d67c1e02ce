package journal

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Operator appends entries to pages; key.go says under which keys.
type Operator struct {
	Counted operators.In[Batch] `name:"trade.counted" call:"appendBatch" since:"feature.TradeJournal"`

	pages operators.Table[Page] `name:"pages" lifetime:"DaysKept*state.Day" opts:"piecemeal"` // by number
	tails operators.Table[Tail] `name:"tail" rows:"1" lifetime:"DaysKept*state.Day"`
}

// DaysKept lets the last whole year be compared with the one before, on any day of this year.
//
// Limit (retention, days): Line-level data for sales and fulfilment reports.
// Beyond: Reports omit the lines.
const DaysKept = 1_100

// Sizes in bytes.
const (
	// No limit: another page follows. A larger page is read faster, but each batch writes its page anew.
	pageBytes = 4 << 10
	// No limit: another batch follows.
	batchBytes = 128 << 10
	// No limit: further lines go into another entry. With one more line and the head, it still fits into a row.
	entryBytes = 32 << 10
)

// Page holds entries; pack.go has the format.
type Page struct {
	Packed   []byte `v:"packed"`
	LastHead uint64 `v:"last_head"` // where the last head that is not empty begins
}

// BorrowsBytes implements codec.Borrower: a report may keep no part of a page.
func (*Page) BorrowsBytes() {}

// Tail names the page that is being filled. The first needs none.
type Tail struct {
	Page uint64 `v:"page"`
}

// appendBatch goes entry by entry, so that the pages are the same however the engine has joined the batches.
func (o *Operator) appendBatch(c operators.Context, b *Batch) error {
	tail, _ := o.tails.Get(c, "")
	first := tail.Page
	page, _ := o.pages.Get(c, operators.RowNumber(tail.Page))
	for rest := b.Packed; ; tail.Page++ {
		page, rest = fillPage(page, rest)
		o.pages.Set(c, operators.RowNumber(tail.Page), page)
		if len(rest) == 0 {
			break
		}
		page = Page{}
	}
	if tail.Page != first {
		o.tails.Set(c, "", tail)
	}
	return nil
}

// fillPage returns a copy of a page with as many of a batch's entries as fit, and the others. An empty page takes one
// of any size. It leaves out a head that repeats the last, which halves most entries.
func fillPage(stored Page, batch []byte) (filled Page, rest []byte) {
	page := append(make([]byte, 0, min(pageBytes, len(stored.Packed)+len(batch))), stored.Packed...)
	var last []byte // the last head, with its length
	lastAt := int(stored.LastHead)
	if len(page) > 0 {
		last = page[lastAt:skipText(page, lastAt)]
	}
	for len(batch) > 0 {
		if last != nil {
			page, batch = appendRepeats(page, batch, last)
		}
		if len(batch) == 0 {
			break
		}
		headEnd := skipText(batch, 0)
		at, end := len(page), skipText(batch, headEnd)
		if at > 0 && at+end > pageBytes { // so also if it is a repeat that did not fit
			break
		}
		page = append(page, batch[:end]...)
		last, lastAt, batch = batch[:headEnd], at, batch[end:]
	}
	return Page{Packed: page, LastHead: uint64(lastAt)}, batch
}

// appendRepeats moves entries from a batch to a page for as long as they have the page's last head, and fit.
func appendRepeats(page, batch, head []byte) (filled, rest []byte) {
	at, next := len(page), 0
	page = page[:min(cap(page), max(at, pageBytes))]
	for next+len(head) < len(batch) && string(batch[next:next+len(head)]) == string(head) {
		bodyAt := next + len(head)
		end := skipText(batch, bodyAt)
		if at+1+end-bodyAt > len(page) {
			break
		}
		page[at] = 0 // the length of an empty head
		copy(page[at+1:], batch[bodyAt:end])
		at, next = at+1+end-bodyAt, end
	}
	return page[:at], batch[next:]
}

// skipText returns the end of the text that begins at a position.
func skipText(b []byte, at int) int {
	length, at := packing.UintAt(b, at)
	return at + int(length)
}

// Batch ("trade.counted", → the hour and the sender) is a sequence of entries, each with its head.
//
// The order of a sum's parts shows in the pages, though in no report. It does not depend on how the log is cut into
// entries, since a key has one sender, and a batch that has once been full takes nothing more. The exception is an entry
// with more sums than the engine keeps pending. Replicas agree then too, because they apply the same entries.
type Batch struct {
	Packed []byte
}

// Visit implements [state.Visitable].
func (b *Batch) Visit(v state.Visitor) { v.Bytes("packed", &b.Packed) }

// AddsUpWith implements [operators.Summable].
func (b *Batch) AddsUpWith(state.Visitable) bool { return true }

// HasRoomFor implements [operators.BoundedSum].
func (b *Batch) HasRoomFor(state.Visitable) bool { return len(b.Packed) < batchBytes }

// Add implements [operators.Summable].
func (b *Batch) Add(other state.Visitable) {
	more := other.(*Batch).Packed
	if size := len(b.Packed) + len(more); size > cap(b.Packed) { // append would grow it in many small steps
		b.Packed = append(make([]byte, 0, 4*size), b.Packed...)
	}
	b.Packed = append(b.Packed, more...)
}
