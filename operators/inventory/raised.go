package inventory

import "anabranch.dev/state"

// FindRaisedLimit tells the core which limits of a call the claims of the largest orders need raised.
func (o *Operator) FindRaisedLimit(level uint8, code string, t *state.Table) int {
	return o.book.FindRaisedLimit(level, code, t)
}
