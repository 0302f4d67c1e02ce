package journal

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Operator appends entries to pages. Its key is an hour of log time, whenever the entries have happened. So live
// events, late ones and imports all fill the same page, and earlier hours can leave memory.
type Operator struct {
	Counted operators.In[Batch] `name:"trade.counted" call:"appendBatch" since:"feature.TradeJournal"`

	pages operators.Table[Page] `name:"pages" lifetime:"DaysKept*state.Day" opts:"piecemeal"` // by number
	tails operators.Table[Tail] `name:"tail" rows:"1" lifetime:"DaysKept*state.Day"`
}

// DaysKept lets the last whole year be compared with the one before, on any day of this year.
//
// Limit (retention, days): The lines from which trade and fulfilment are reported.
// Beyond: Reports leave them out.
const DaysKept = 1_100

// Sizes in bytes.
const (
	// No limit: another page follows. A larger page is read faster, but each batch writes its page anew.
	pageBytes = 2 << 10
	// No limit: another batch follows.
	batchBytes = 16 << 10
	// No limit: further lines go into another entry. With one more line and the head, it still fits into a row.
	entryBytes = 32 << 10
)

// Page holds entries; pack.go has the format.
type Page struct {
	Packed []byte `v:"packed"`
}

// Tail names the page that is being filled. The first needs none.
type Tail struct {
	Page uint64 `v:"page"`
}

func nameKey(hour int64) string { return strconv.FormatInt(hour, 10) }

// IsWrittenBefore reports whether all pages of a key were written before a log time.
func IsWrittenBefore(key string, t state.Time) bool {
	hour, err := strconv.ParseInt(key, 10, 64)
	return err == nil && hour < int64(t/state.Hour)
}

func (o *Operator) appendBatch(c operators.Context, b *Batch) error {
	tail, _ := o.tails.Get(c, "")
	row := operators.RowNumber(tail.Page)
	page := o.pages.Stored(c, row)
	switch {
	case page == nil:
		o.pages.Set(c, row, Page{b.Packed})
	case len(page.Packed)+len(b.Packed) <= pageBytes:
		o.pages.Set(c, row, Page{slices.Concat(page.Packed, b.Packed)})
	default:
		tail.Page++
		o.tails.Set(c, "", tail)
		o.pages.Set(c, operators.RowNumber(tail.Page), Page{b.Packed})
	}
	return nil
}

// Batch ("trade.counted", → the hour) is a sequence of entries, of which the first has a head.
type Batch struct {
	Packed []byte

	// Where the last head stands in Packed. Only a sum knows that, and only while the engine adds to it.
	headFrom, headUntil int32
}

// Visit implements [state.Visitable].
func (b *Batch) Visit(v state.Visitor) { v.Bytes("packed", &b.Packed) }

// AddsUpWith implements [operators.Summable].
func (b *Batch) AddsUpWith(state.Visitable) bool { return true }

// HasRoomFor implements [operators.BoundedSum].
func (b *Batch) HasRoomFor(other state.Visitable) bool {
	return len(b.Packed)+len(other.(*Batch).Packed) <= batchBytes
}

// Add implements [operators.Summable]. It leaves out a head that repeats the last, which halves most entries.
func (b *Batch) Add(other state.Visitable) {
	for rest := other.(*Batch).Packed; len(rest) > 0; {
		headEnd := measureText(rest)
		end := headEnd + measureText(rest[headEnd:])
		if head := rest[:headEnd]; head[0] == 0 || bytes.Equal(head, b.Packed[b.headFrom:b.headUntil]) {
			b.Packed = append(append(b.Packed, 0), rest[headEnd:end]...)
		} else {
			b.headFrom, b.headUntil = int32(len(b.Packed)), int32(len(b.Packed)+headEnd)
			b.Packed = append(b.Packed, rest[:end]...)
		}
		rest = rest[end:]
	}
}

// measureText returns the size of the text that some bytes begin with, including its length.
func measureText(b []byte) int {
	length, lengthBytes := binary.Uvarint(b)
	return lengthBytes + int(length)
}
