package shelf

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// reportFound tells the gates that a tag which had left is inside. Before its start, a session does not know where.
func (o *Session) reportFound(c operators.Context, e *event.TagFound) {
	if e.Location == "" {
		o.earlyFinds.Set(c, e.Tag.EPC, *e)
		return
	}
	o.Found.Emit(c, e.Tag.EPC, e)
}

// sendEarlyFinds reports one step of the tags that were found before the session's start arrived.
func (o *Session) sendEarlyFinds(c operators.Context, _ string) (operators.Progress, error) {
	location := o.loadCount(c).Location
	page, next := o.earlyFinds.Page(c, "", "", o.findSteps.Limit(c))
	for _, found := range page {
		o.earlyFinds.Delete(c, found.Tag.EPC)
		found.Location = location
		o.Found.Emit(c, found.Tag.EPC, &found)
	}
	return operators.MoreIf(next != "", ""), nil
}
