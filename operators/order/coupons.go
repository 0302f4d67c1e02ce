package order

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/couponuse"
)

func (o *Allocation) addCoupon(c operators.Context, e *event.CouponUse) error {
	o.Coupons.AddUse(c, e)
	order, known := o.openOrder(c)
	order.reportToCoupons(known)
	return nil
}

// reportToCoupons says nothing during an attempt, so an order that is sourced again keeps its coupons.
func (o *Order) reportToCoupons(known bool) {
	switch {
	case o.level < feature.CouponReturns || known && o.head.State != Decided || !o.coupons.HasUses(o.r):
	case known:
		o.coupons.ReportDecided(o.c, o.rows.ListLines(nil), o.parking)
	default:
		o.coupons.ReportUnplaced(o.c, o.parking)
	}
}

func (o *reader) answerFate(r operators.Reader, _ *operators.NoQuestion) (*couponuse.Fate, error) {
	rows, known := o.readOrder(r)
	return &couponuse.Fate{Void: known && couponuse.IsVoid(rows.ListLines(nil))}, nil
}
