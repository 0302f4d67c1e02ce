package reference

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Deletion tells a deleted location, which serves no order, from one that was never described, which does.
type Deletion struct {
	Time state.Time `v:"time"` // event time
}

// markDeletion follows a new version of a location.
func (o *Operator) markDeletion(c operators.Context, e *event.Location) {
	switch {
	case e.Deleted:
		o.Deletions.Publish(c, e.Location, Deletion{Time: c.EventTime()})
	case o.Deletions.Get(c, e.Location) != nil:
		o.Deletions.Withdraw(c, e.Location)
	}
}
