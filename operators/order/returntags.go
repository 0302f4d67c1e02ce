package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
)

// listReturnedTags lists a return's tags with their SKUs, because an edit of the order may
// renumber its lines.
func listReturnedTags(c operators.Context, e *event.ReturnReceived) (tags []event.Tag) {
	for i := range e.Lines {
		for _, code := range trade.LineEPCs(c, e.EPCs, i) {
			tags = append(tags, event.Tag{EPC: code, SKU: e.Lines[i].SKU})
		}
	}
	return tags
}

// returnedEPCs are the EPCs of a return that no line has taken yet, by SKU.
type returnedEPCs map[string][]string

// groupEPCs returns nil if there are no tags.
func groupEPCs(tags []event.Tag) returnedEPCs {
	if len(tags) == 0 {
		return nil
	}
	r := returnedEPCs{}
	for _, t := range tags {
		r[t.SKU] = append(r[t.SKU], t.EPC)
	}
	return r
}

// takeEPCs takes one EPC for each unit of a line, as far as there are any.
func (r returnedEPCs) takeEPCs(l *event.Line) []string {
	codes := r[l.SKU]
	n := min(int64(len(codes)), l.Quantity)
	if n > 0 {
		r[l.SKU] = codes[n:]
	}
	return codes[:n]
}
