package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// reviewDelay lets a new description join its customer before a review names that customer.
// It is below the second by which a replay outlasts its last event.
const reviewDelay = 900 * state.Millisecond

// Review is an uncertain match that is yet to be reported.
type Review struct {
	Due  state.Time `v:"due"`  // log time
	Name string     `v:"name"` // customer id derived from the partner
}

// requestReview reports the first uncertain match with a partner.
func (tx *txn) requestReview(other, name string, m *Match) {
	if tx.c.Level() < feature.CustomerReviews {
		tx.sendToHome(&event.MemberUpdated{Likeness: &event.Likeness{Other: other, Name: name}})
		return
	}
	m.Review = &Review{Due: tx.c.LogTime() + reviewDelay, Name: name}
	tx.o.reviewTimer.Set(tx.c, m.Review.Due.String(), m.Review.Due)
}

// pendingReview returns the review that the first match carries, or nil.
func (p *Partner) pendingReview() *Review {
	if len(p.Matches) == 0 {
		return nil
	}
	return p.Matches[0].Review
}

// sendReviews reports the due matches, unless they were linked or split meanwhile.
func (o *Operator) sendReviews(c operators.Context, due string) error {
	tx := o.beginTxn(c)
	for _, other := range o.partners.Keys(c, "") {
		p, _ := o.partners.Get(c, other)
		r := p.pendingReview()
		if r == nil || r.Due.String() != due {
			continue
		}
		p.Matches = slices.Clone(p.Matches)
		p.Matches[0].Review = nil
		o.partners.Set(c, other, p)
		if tx.status.Excluded == "" && !p.isLinked() && p.Matches[0].Evidence.Time > p.withdrawnUntil(RuleMatched) {
			tx.sendToHome(&event.MemberUpdated{Likeness: &event.Likeness{Other: other, Name: r.Name}})
		}
	}
	return tx.finishCall()
}
