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
	pb.recipients.holdList()
	defer pb.recipients.releaseList()
	list := pb.roster.relevantMembers(id)
	pb.segments.reviewSegments(id, list)
	pb.refreshCustomer(id, list)
}

// refreshCustomer brings a customer's state, and the recipients of their reminders, up to date.
func (pb *publisher) refreshCustomer(id string, list []resident) {
	pb.recipients.holdList()
	defer pb.recipients.releaseList()
	// The action stage keeps nothing under an id that is not published.
	if i := founderIndex(list, id); i >= 0 && list[i].Published && pb.hasNewRecipients(&list[i].Member) {
		pb.publishCustomer(id, false, &event.Fact{Kind: kindRegrouped, Time: pb.c.EventTime()})
	} else if pb.policies.publishesStates {
		pb.states.reportChange(id, list)
	}
}

// needsReviews reports whether a founder has sent something that a review may have to correct.
func (m *Member) needsReviews() bool {
	return m.Following != nil || m.readOutputs().RecipientsHash != 0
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
