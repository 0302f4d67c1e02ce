package order

import (
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

// changeLines is how many lines a row of the history holds. A change of more takes several entries.
const changeLines = 24

// recordChange adds an entry to the order's history.
func (o *Order) recordChange(e event.OrderChanged) {
	e.Order, e.Document = o.c.Key(), trimDocument(e.Document)
	x := o.head.editExtras()
	for lines := e.Lines; ; {
		e.Lines, lines = lines[:min(len(lines), changeLines)], lines[min(len(lines), changeLines):]
		x.Changes++
		o.history.Set(o.c, lineRow(x.Changes), e)
		if len(lines) == 0 {
			return
		}
	}
}

// publishChange also tells the outside. Only what a new field, event type or policy has asked for is published,
// since a consumer may know no other types than those of decisions and releases.
func (o *Order) publishChange(e event.OrderChanged) {
	o.recordChange(e)
	if e.Order, e.Document = o.c.Key(), trimDocument(e.Document); !o.head.isReservation() {
		o.Changed.Emit(o.c, e.Order, &e)
	}
}

func (o *Order) listHistory() (entries []event.OrderChanged) {
	o.history.Each(o.r, "", func(_ string, e *event.OrderChanged) { entries = append(entries, *e) })
	return entries
}

// trimDocument returns a document's number as it was sent, without the suffixes of [Allocation.admitDocument].
func trimDocument(document string) string {
	const suffixBytes = 17
	for at := len(document) - suffixBytes; at >= 0 && document[at] == '#' && strings.Trim(document[at+1:], "0123456789abcdef") == ""; at -= suffixBytes {
		document = document[:at]
	}
	return document
}

// listChanged returns the batch's parts by line.
func (u *releaseBatch) listChanged() (lines []event.ChangedLine) {
	positions := map[int64]int{}
	for _, k := range u.claims {
		for _, p := range k.parts {
			at, known := positions[p.Line]
			if !known {
				at, positions[p.Line] = len(lines), len(lines)
				lines = append(lines, event.ChangedLine{Line: p.Line, SKU: k.sku})
			}
			lines[at].Quantity += p.Quantity
			lines[at].Parts = addPart(lines[at].Parts, event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
		}
	}
	slices.SortFunc(lines, func(a, b event.ChangedLine) int { return int(a.Line - b.Line) })
	return lines
}

// addPart adds a part's units to the one of the same place, or else appends it.
func addPart(parts []event.Part, p event.Part) []event.Part {
	if at := slices.IndexFunc(parts, func(q event.Part) bool { return q.Location == p.Location && q.Pool == p.Pool }); at >= 0 {
		parts[at].Quantity += p.Quantity
		return parts
	}
	return append(parts, p)
}
