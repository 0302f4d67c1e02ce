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

	// The coupon's value as a percentage, or 0.
	DiscountPercent state.Decimal `v:"discount_percent" since:"feature.CouponValues" rare:"true"`
	// The coupon's value as an amount, or 0.
	DiscountAmount state.Decimal `v:"discount_amount" since:"feature.CouponValues" rare:"true"`
	// The currency of `discount_amount`.
	Currency string `v:"currency" since:"feature.CouponValues" rare:"true"`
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
	if k := o.Campaigns.Get(r, s.Campaign); k != nil {
		check.DiscountPercent, check.DiscountAmount, check.Currency = k.DiscountPercent, k.DiscountAmount, k.Currency
	}
	return &CheckAnswer{Check: check, Unfollowed: unfollowed}, nil
}
