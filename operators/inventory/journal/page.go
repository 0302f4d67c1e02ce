package journal

import (
	"encoding/binary"

	"anabranch.dev/operators"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Page has consecutive movements of all shelves of an SKU. They are packed, so that adding one looks at no other.
// A number is a varint, and a text follows its length. A movement is:
//
//	numbers: sequence | page of the shelf's movement before | kind | log time | log time less event time |
//	         quantity | change | on hand | deficit | change of the deficit | withheld | partition | offset
//	texts:   location | pool | document | detail | source | event id | topic
type Page struct {
	Number uint64 `v:"number"`
	Packed []byte `v:"packed"`
}

// pageBytes weighs the cost of a row for each page against that of storing the open page again with each movement.
const pageBytes = 1024

// MostBytes implements [operators.Sized].
func (p *Page) MostBytes() int { return len(p.Packed) + 32 }

func packMovement(packed []byte, c operators.Context, b *Booking, last Head) []byte {
	origin, now := c.Cause(), c.LogTime()
	numbers := [...]int64{
		int64(last.Sequence + 1), int64(last.Page), int64(b.Kind), int64(now), int64(now - b.Time),
		b.Quantity, b.After.OnHand - b.Before.OnHand, b.After.OnHand, b.After.Deficit, b.After.Deficit - b.Before.Deficit,
		b.After.Withheld, origin.Partition, origin.Offset,
	}
	for _, n := range &numbers {
		packed = binary.AppendVarint(packed, n)
	}
	texts := [...]string{b.Place.Location, b.Place.Pool, b.Document, b.Detail, origin.Source, origin.ID, origin.Topic}
	for _, text := range &texts {
		packed = binary.AppendVarint(packed, int64(len(text)))
		packed = append(packed, text...)
	}
	return packed
}

// entry is an unpacked movement.
type entry struct {
	Movement
	place        hold.Place
	previousPage uint64
	before       Balance
}

// findEntry returns a shelf's movement, and whether the page has it.
func (p *Page) findEntry(at hold.Place, sequence uint64) (entry, bool) {
	r := packing.NewOperatorReader(string(p.Packed)) // one copy, so that reading a text allocates nothing
	for r.HasMore() {
		if e := readEntry(&r); e.Sequence == sequence && e.place == at {
			return e, true
		}
	}
	return entry{}, false
}

func readEntry(r *packing.Reader) (e entry) {
	e.Sequence = uint64(r.ReadInt())
	e.previousPage = uint64(r.ReadInt())
	why := Cause{Kind: Kind(r.ReadInt())}
	e.Booked = state.Time(r.ReadInt())
	e.Time = e.Booked - state.Time(r.ReadInt())
	e.Quantity = r.ReadInt()
	e.Change = r.ReadInt()
	e.OnHand = r.ReadInt()
	e.Deficit = r.ReadInt()
	deficitChange := r.ReadInt()
	e.Withheld = r.ReadInt()
	e.Partition = r.ReadInt()
	e.Offset = r.ReadInt()

	e.place.Location = readText(r)
	e.place.Pool = readText(r)
	why.Document = readText(r)
	why.Detail = readText(r)
	e.Source = readText(r)
	e.EventID = readText(r)
	e.Topic = readText(r)

	e.Cause, e.Document, e.Detail = why.Kind.String(), why.showDocument(), why.Detail
	e.Note = chooseNote(why.Kind, &e.Movement, deficitChange)
	e.before = Balance{OnHand: e.OnHand - e.Change, Deficit: e.Deficit - deficitChange, Withheld: e.Withheld}
	if why.Kind == Withheld {
		e.before.Withheld -= e.Quantity
	}
	if why.Kind == Released {
		e.before.Withheld += e.Quantity
	}
	return e
}

// readText differs from [packing.Reader.ReadString] in that the length is signed.
func readText(r *packing.Reader) string { return r.ReadFixed(uint64(r.ReadInt())) }
