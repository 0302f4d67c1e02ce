package activity

import (
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Asker is the name by which SKUs know a person who asks for them. An SKU counts each person once a day, and no
// erasure reaches it. The name is not derived from the person, so it leads to nobody once this row is erased.
type Asker struct {
	Name string `v:"name"`
}

// askerRetention is the age limit of events.
const askerRetention = 31 * state.Day

// hideAsker returns an enquiry with the person's [Asker] in place of their identifiers.
func (o *Interactions) hideAsker(c operators.Context, e *event.StockAsked) *event.StockAsked {
	if len(e.Customer) == 0 || c.Level() < feature.HiddenAskers {
		return e
	}
	e = new(*e)
	if e.Customer = nil; o.isErased(c, c.EventTime()) {
		return e
	}
	asker, known := o.askers.Get(c, "")
	if !known {
		asker.Name = strconv.FormatUint(event.HashContent([]int64{int64(c.EventTime())}, c.Cause().Source, c.Cause().ID), 36)
	}
	o.askers.Set(c, "", asker)
	e.Customer = []event.Identifier{{Type: "asker", Value: asker.Name}}
	return e
}
