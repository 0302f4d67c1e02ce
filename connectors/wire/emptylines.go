package wire

import (
	"slices"

	"anabranch.dev/operators/event"
)

// dropEmptyLines removes the lines of quantity 0 from a document about an order or a return, such as the lines that a
// warehouse could not pick. Access checks, imports and operators then all see the same goods. It must follow
// [reader.flushStrings], because it moves lines.
//
// A document that has no goods left is a fault, since one without lines means all of the order.
func (r *reader) dropEmptyLines(payload any) {
	var lines *[]event.Line
	var substitutes []event.Substitute
	switch e := payload.(type) {
	case *event.OrderShipped:
		lines, substitutes = &e.Lines, e.Substitutes
	case *event.OrderCollected:
		lines, substitutes = &e.Lines, e.Substitutes
	case *event.ShipmentVoided:
		lines = &e.Lines
	case *event.OrderCancelled:
		lines = &e.Lines
	case *event.OrderRejected:
		lines = &e.Lines
	case *event.ReturnReceived:
		lines, e.EPCs = &e.Lines, listKeptEPCs(e.Lines, e.EPCs)
	default:
		return
	}
	*lines = slices.DeleteFunc(*lines, func(l event.Line) bool { return l.Quantity == 0 })
	if len(*lines)+len(substitutes) == 0 {
		r.failField(CodeQuantityInvalid, "lines[0].quantity")
		r.hint = "every line has the quantity 0, so the event lists no goods"
	}
}

// listKeptEPCs returns the tags of the lines that have a quantity.
func listKeptEPCs(lines []event.Line, all event.LineEPCs) (kept event.LineEPCs) {
	for i, codes := range all {
		if lines[i].Quantity != 0 {
			kept = append(kept, codes)
		}
	}
	return kept
}
