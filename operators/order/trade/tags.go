package trade

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// ListReturnedTags lists a return's tags with their SKUs, because an edit of the order may
// renumber its lines.
func ListReturnedTags(c operators.Context, e *event.ReturnReceived) (tags []event.Tag) {
	for i := range e.Lines {
		for _, code := range LineEPCs(c, e.EPCs, i) {
			tags = append(tags, event.Tag{EPC: code, SKU: e.Lines[i].SKU})
		}
	}
	return tags
}

// ReturnedEPCs are the EPCs of a return that no line has taken yet, by SKU.
type ReturnedEPCs map[string][]string

// GroupEPCs returns nil if there are no tags.
func GroupEPCs(tags []event.Tag) ReturnedEPCs {
	if len(tags) == 0 {
		return nil
	}
	r := ReturnedEPCs{}
	for _, t := range tags {
		r[t.SKU] = append(r[t.SKU], t.EPC)
	}
	return r
}

// TakeEPCs takes one EPC for each unit of a line, as far as there are any.
func (r ReturnedEPCs) TakeEPCs(l *event.Line) []string {
	codes := r[l.SKU]
	n := min(int64(len(codes)), l.Quantity)
	if n > 0 {
		r[l.SKU] = codes[n:]
	}
	return codes[:n]
}
