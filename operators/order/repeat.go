package order

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
)

// HasTerms reports whether the order has the terms of an event, whoever its buyer is.
func (s *State) HasTerms(e *event.OrderPlaced) bool {
	known, sent := terms.Terms{Lines: ListOrdered(s.Lines)}, terms.Of(e)
	s.readTerms(&known)
	return known.Equal(&sent)
}
