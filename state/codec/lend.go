package codec

import "anabranch.dev/state"

// Borrower is a bulky row that is read by the hundred thousand. A [state.Browser] does not copy its byte strings, so
// they are valid only during the callback that gets the row. Copies would be most of the garbage that a report makes.
type Borrower interface{ BorrowsBytes() }

// Lending is [Unshared], except that the byte strings of a decoded [Borrower] are parts of the input.
func Lending(c state.Codec) state.Codec {
	if _, ok := c.(*Codec); ok {
		return new(lending)
	}
	return c
}

type lending struct{ unshared }

func (l *lending) Decode(b []byte, v state.Visitable) error {
	_, l.d.r.lends = v.(Borrower)
	return l.unshared.Decode(b, v)
}
