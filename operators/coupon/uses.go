package coupon

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A use is an accepted redemption. One that names an order counts for as long as that order is not void. Each is in
// one place, so that a repeated or outdated message from its order finds nothing to move:
//
//   - State.Redemption has the first use that counts. Without one the coupon is free.
//   - The table further has the others that count: of offline tills, and of orders that came back to life too late.
//   - The table void has each order's last use that does not count.

func nameUse(use *event.Redemption) string {
	return hex.EncodeToString([]byte(answerRow(&use.Request)))
}

// orderRow hashes an order's number, which may be longer than a row key.
func orderRow(order string) string {
	sum := sha256.Sum256([]byte(order))
	return string(sum[:16])
}

// isRetakenBy lets a shop that reopens an order present its code again, after the reopening as well as before it.
func (s *State) isRetakenBy(order string) bool { return s.Retaken && s.Redemption.Order == order }

// findUnfollowedOrder returns the order of a use from below feature.CouponReturns, or "".
func (s *State) findUnfollowedOrder(level uint8) string {
	if level < feature.CouponReturns || s.Redemption == nil || s.FollowsOrder {
		return ""
	}
	return s.Redemption.Order
}

// beginUse adds a new use, and asks its order to report. The caller stores the state.
func (o *Coupon) beginUse(c operators.Context, s *State, use *event.Redemption) {
	if c.Level() < feature.CouponReturns {
		s.Redemption = cmp.Or(s.Redemption, use)
		return
	}
	o.addUse(c, s, use)
	if use.Order != "" {
		o.void.Delete(c, orderRow(use.Order)) // or a reopened order would have the coupon twice
		o.Used.Emit(c, use.Order, &event.CouponUse{Coupon: c.Key(), Order: use.Order, Use: nameUse(use)})
	}
}

func (o *Coupon) addUse(c operators.Context, s *State, use *event.Redemption) {
	if s.Redemption != nil {
		o.further.Set(c, nameUse(use), *use)
		return
	}
	s.Redemption, s.FollowsOrder = use, use.Order != ""
}

// removeUse removes and returns a use that counts, or nil. A further use takes the place of the first.
func (o *Coupon) removeUse(c operators.Context, s *State, name string) *event.Redemption {
	first := s.Redemption
	if first == nil || nameUse(first) != name {
		return o.takeFurther(c, name)
	}
	s.Redemption, s.FollowsOrder, s.Retaken = nil, false, false
	for _, next := range o.further.FirstKeys(c, "", 1) {
		o.addUse(c, s, o.takeFurther(c, next))
	}
	return first
}

func (o *Coupon) takeFurther(c operators.Context, name string) *event.Redemption {
	use, known := o.further.Get(c, name)
	if !known {
		return nil
	}
	o.further.Delete(c, name)
	return &use
}

// followOrder takes an order's report that it has come to nothing, or back to life.
func (o *Coupon) followOrder(c operators.Context, e *event.CouponUse) error {
	s, known := o.states.Get(c, "")
	if !known {
		return nil
	}
	if e.Void {
		o.returnUse(c, &s, e.Use)
	} else {
		o.retakeUse(c, &s, e)
	}
	o.states.Set(c, "", s)
	return nil
}

func (o *Coupon) returnUse(c operators.Context, s *State, name string) {
	use := o.removeUse(c, s, name)
	if use == nil {
		return
	}
	o.void.Set(c, orderRow(use.Order), *use)
	o.countUse(c, use, Counts{Redeemed: -1, Returned: 1})
	o.Returned.Emit(c, c.Key(), o.describeMove(c, s, use))
}

// retakeUse lets a use count again even if the coupon is spent or over by now, because the order has its discount.
func (o *Coupon) retakeUse(c operators.Context, s *State, e *event.CouponUse) {
	use, known := o.void.Get(c, orderRow(e.Order))
	if !known || nameUse(&use) != e.Use {
		return
	}
	o.void.Delete(c, orderRow(e.Order))
	if s.Redemption == nil {
		s.Retaken = true
	}
	o.addUse(c, s, &use)
	o.countUse(c, &use, Counts{Redeemed: 1, Returned: -1})
	o.Retaken.Emit(c, c.Key(), o.describeMove(c, s, &use))
}

func (o *Coupon) describeMove(c operators.Context, s *State, use *event.Redemption) *event.CouponMoved {
	e := &event.CouponMoved{Coupon: c.Key(), Campaign: s.Campaign, Order: use.Order, ValidUntil: s.ValidUntil, Request: use.Request}
	if s.Redemption != nil {
		e.Uses = 1 + int64(o.further.Count(c))
	}
	return e
}

// followEarlierOrder introduces a use from below feature.CouponReturns to its order, and stores the state. A till
// cannot wait for the order's report, so its request says if that order is void.
func (o *Coupon) followEarlierOrder(c operators.Context, s *State, voidOrder string) {
	order := s.findUnfollowedOrder(c.Level())
	if order == "" {
		return
	}
	e := &event.CouponUse{Coupon: c.Key(), Order: order, Use: nameUse(s.Redemption), Void: order == voidOrder}
	s.FollowsOrder = true
	if e.Void {
		o.returnUse(c, s, e.Use)
	}
	o.Used.Emit(c, order, e)
	o.states.Set(c, "", *s)
}
