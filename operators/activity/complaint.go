package activity

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// kindComplaint is the kind of a contact, a post or feedback that counts against a place's service score.
const kindComplaint = "complaint"

// reportComplaint sends a complaint to its order, which knows who served it, or else to its location. It counts
// once for its subject, which is a case or a post. scope says among which that number is unique.
func (o *Interactions) reportComplaint(c operators.Context, kind, order, location, scope, subject string) {
	switch {
	case !event.IsSameWord(c.Level(), kind, kindComplaint) || !policy.Scores(c, o.Policies).Scores.Enabled:
	case order != "":
		o.OrderComplained.Emit(c, order, &event.OrderComplained{Location: location})
	case location != "" && subject != "":
		o.PlaceObserved.Emit(c, location, event.ObserveFault(event.ObservedComplaint, scope, subject))
	case location != "":
		o.PlaceObserved.Emit(c, location, event.ObserveFault(event.ObservedComplaint))
	}
}
