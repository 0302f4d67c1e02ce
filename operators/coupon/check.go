package coupon

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// CheckQuestion ("check") asks whether a redemption would be accepted.
type CheckQuestion struct {
	Time      state.Time `v:"time"` // 0: now
	Order     string     `v:"order"`
	VoidOrder string     `v:"void_order"` // see [event.RedemptionRequested]
}

// CheckAnswer answers a [CheckQuestion].
type CheckAnswer struct {
	Check Check `v:"check"`
	// Unfollowed has the coupon and does not know it. If it is void, ask again and say so.
	Unfollowed string `v:"unfollowed"`
}

// Check is the answer that a redemption would get.
type Check struct {
	Accepted   bool       `v:"accepted"` // true if the code would be accepted
	Reason     string     `v:"reason"`   // why it would be declined
	Coupon     string     `v:"coupon"`
	Campaign   string     `v:"campaign"`
	Brand      string     `v:"brand"`
	ValidUntil state.Time `v:"valid_until"` // when the coupon expires
}

func (o *Coupon) queryCheck(r operators.Reader, q *CheckQuestion) (*CheckAnswer, error) {
	s, _ := o.states.Get(r, "")
	if s.Campaign == "" {
		return &CheckAnswer{Check: Check{Reason: ReasonUnknown, Coupon: r.Key()}}, nil
	}
	unfollowed := s.findUnfollowedOrder(operators.LevelOf(r))
	if unfollowed != "" && unfollowed == q.VoidOrder {
		s.Redemption = nil
	}
	reason := o.findObstacle(r, &s, q.Order, cmp.Or(q.Time, r.LogTime()))
	check := Check{Accepted: reason == "", Reason: reason, Coupon: r.Key(), Campaign: s.Campaign, Brand: s.Brand, ValidUntil: s.ValidUntil}
	return &CheckAnswer{Check: check, Unfollowed: unfollowed}, nil
}
