package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// findDocument returns the row for an event, given that of its number, and whether it is used.
// From level 4 an event that says something else than the first is a fact of its own. It then adds
// a suffix to p's number, because SKUs and customers count each number once.
func (o *Allocation) findDocument(c operators.Context, row string, p *Parked) (string, bool) {
	first, used := o.documents.Get(c, row)
	if c.Level() < 4 {
		return row, used
	}
	content := hashDocument(p)
	suffix := "#" + hold.Number(content)
	repeated := o.documents.Stored(c, row+suffix) != nil || used && o.isSameParcel(c, row, p, content)
	if !repeated && (first.Content == 0 || first.Content == content || o.isCorrection(c, p)) {
		return row, used
	}
	p.Document += suffix
	return row + suffix, repeated
}

func (o *Allocation) recordDocument(c operators.Context, row string, p *Parked) {
	d := Document{Time: c.EventTime()}
	if c.Level() >= 4 {
		d.Content = hashDocument(p)
	}
	o.documents.Set(c, row, d)
}

// hashDocument hashes which goods an event moves and where, in any order of its lines.
func hashDocument(p *Parked) uint64 {
	var lines uint64
	for _, l := range p.Lines {
		if p.withoutOrder { // its line numbers refer to nothing
			l.Line = 0
		}
		lines += event.HashContent([]int64{l.Line, l.Quantity}, l.SKU)
	}
	goods := event.HashContent([]int64{int64(lines)}) | placeBits
	if p.Location == "" {
		return goods
	}
	return goods&^placeBits | event.HashContent(nil, p.Location, p.Pool)%placeBits
}

// placeBits of a document's hash stand for its place. All are set if it names none.
const placeBits = 1<<24 - 1

// isSameParcel reports whether a shipment has the number and lines of an earlier one, and only one
// of the two names a location, as when both the shop and the warehouse report it.
func (o *Allocation) isSameParcel(c operators.Context, row string, p *Parked, content uint64) bool {
	if p.Kind != kindShipped || len(p.Lines) == 0 || o.isCorrection(c, p) {
		return false
	}
	matches := func(d *Document) bool {
		return d.Content != content && (d.Content|placeBits == content || d.Content == content|placeBits)
	}
	found := matches(o.documents.Stored(c, row))
	o.documents.Scan(c, row+"#", func(key string, d *Document) bool {
		found = found || matches(d) && key == row+"#"+hold.Number(d.Content)
		return !found
	})
	return found
}

// isCorrection reports whether p has the number of a parked event that was tried and failed.
func (o *Allocation) isCorrection(c operators.Context, p *Parked) (found bool) {
	if head := o.heads.Stored(c, rowHead); head == nil || head.Expand().State != Decided || p.Document == "" {
		return false
	}
	o.parked.Scan(c, "", func(_ string, x *Parked) bool {
		found = x.Told && x.Kind == p.Kind && x.Document == p.Document
		return !found
	})
	return found
}
