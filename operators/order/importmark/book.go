package importmark

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Mark says that something was imported.
type Mark struct {
	Time    state.Time `v:"time"`
	Content uint64     `v:"content" since:"feature.DocumentContent"` // a hash of its lines

	Details *Details `v:"details" since:"feature.ImportDetails" rare:"true"`

	IsRecounted bool `v:"recounted" since:"feature.HistoryCounts" rare:"true"` // see recount.go
}

// Book is the part of a stage that keeps the marks of one order or receipt number. A method that marks something returns
// [operators.ErrDuplicate] if it is known, and a rejection if it contradicts a mark.
type Book struct {
	Rows operators.Table[Mark]         `name:"imported" rows:"maxMarks" erase:"by_handler"`
	Kept operators.Out[event.MarkKept] `name:"mark.kept" since:"feature.ImportDetails" shared:"true"` // to each identifier of a buyer
	Left operators.In[event.MarkLeft]  `name:"mark.left" call:"forgetBuyer" since:"feature.ImportDetails" shared:"true"`
}

// Limit (orders): Imported documents, such as shipments and returns, per order or receipt number.
// Beyond (refusal): The row is rejected with `too_many_rows`.
const maxMarks = 1 << 16

// storeMark also tells the buyer's identifiers where their hashes are.
func (b *Book) storeMark(c operators.Context, ref event.MarkKept, m Mark, buyer []event.Identifier) {
	if c.Level() < feature.ImportDetails {
		m.Details, buyer = nil, nil
	}
	b.Rows.Set(c, ref.Row, m)
	ref.Key = c.Key()
	for _, id := range buyer {
		b.Kept.Emit(c, event.IdentifierKey(id), &ref)
	}
}

// forgetBuyer takes all out of a mark that it holds of a person.
func (b *Book) forgetBuyer(c operators.Context, e *event.MarkLeft) error {
	m, _ := b.Rows.Get(c, e.Row)
	if m.Details == nil {
		return nil
	}
	m.Details = new(*m.Details)
	m.Details.Buyer, m.Details.Destination, m.Details.IsBuyerForgotten = nil, 0, true
	b.Rows.Set(c, e.Row, m)
	return nil
}
