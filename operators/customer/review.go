package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A review brings what is published about a customer up to date without an event of theirs. It follows a new policy, a
// move, or the loss of an identifier, and recurs while they may be in a live segment. See [segmentFollower.reviewSoon].

// reviewCustomer is the timer of a customer's review.
func (o *Operator) reviewCustomer(c operators.Context, id string) error {
	tx := o.beginTxn(c)
	if tx.backlog.isBusy() {
		o.segmentTimer.Set(c, id, c.LogTime()+state.Second)
	} else {
		tx.publisher.reviewCustomer(id)
	}
	tx.scheduler.finishCall()
	return nil
}

func (pb *publisher) reviewCustomer(id string) {
	list := pb.roster.relevantMembers(id)
	pb.segments.reviewSegments(id, list)
	if pb.policies.publishesStates {
		pb.states.reportChange(id, list)
	}
}

// reviewForWalk answers a [livesegment.Walker]. Without a consent nobody is followed, so a walk for segments has
// nothing to do in most homes.
func (o *Operator) reviewForWalk(c operators.Context, walk *event.SegmentWalk) error {
	if o.consents.Count(c) > 0 || walk.Outputs != 0 {
		tx := o.beginTxn(c)
		tx.segments.reviewHome()
		tx.scheduler.finishCall()
	}
	return nil
}
