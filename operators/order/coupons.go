package order

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// This file tells the coupons that were redeemed for an order when it comes to nothing, and back to life.
//
// An order does not name its coupons. Each coupon introduces itself, before or after the order has come, and
// from then on hears of every change between void and not void. So the sequence of events does not matter, and an
// order without coupons stores and sends nothing.

// couponBook is a part of the stage of orders. It keeps what each of an order's coupons was last told.
type couponBook struct {
	Changed operators.Out[event.CouponUse] `name:"use.changed" since:"feature.CouponReturns" shared:"true"` // to the coupon

	uses operators.Table[event.CouponUse] `name:"coupon_uses" rows:"maxCouponUses" lifetime:"event.CouponsKept"` // row: coupon, use
}

// Limit (orders): Coupon redemptions tracked per order.
// Beyond (forgets order_coupons): Further redemptions succeed, but their coupons are not restored if the order fails or
// is cancelled.
const maxCouponUses = 64

// Fate answers whether an order has come to nothing.
type Fate struct {
	Void bool `v:"void"`
}

// hasUses reports whether any coupon follows the order.
func (b *couponBook) hasUses(r operators.Reader) bool { return b.uses.Count(r) > 0 }

// addUse lets a coupon follow the order.
func (b *couponBook) addUse(c operators.Context, e *event.CouponUse) {
	if b.uses.Count(c) >= maxCouponUses {
		operators.CountForgotten(c, "order_coupons", 1)
		return
	}
	b.uses.Set(c, operators.RowKey(e.Coupon, e.Use), *e)
}

// reportDecided tells the coupons of a decided order what they do not know yet.
func (b *couponBook) reportDecided(c operators.Context, lines []*orderrow.Line, parking *intake.Parking) {
	hasShipped := slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Shipped > 0 })
	switch {
	case isVoid(lines):
		b.reportFate(c, true)
	case planted.Is("coupon: one lost line gives the coupon back") && isVoid(lines[:1]):
		b.reportFate(c, true)
	case !hasShipped && awaitsCancellation(c, parking): // it would take its coupons only to give them back
	case !planted.Is("coupon: a reopened order leaves its coupon free"):
		b.reportFate(c, false)
	}
}

// reportUnplaced gives back the coupons of an order that is cancelled before it has come. After a failed payment it never will.
func (b *couponBook) reportUnplaced(c operators.Context, parking *intake.Parking) {
	if awaitsCancellation(c, parking) {
		b.reportFate(c, true)
	}
}

func (b *couponBook) reportFate(c operators.Context, void bool) {
	for _, row := range b.uses.KeysWhere(c, func(use *event.CouponUse) bool { return use.Void != void }) {
		use, _ := b.uses.Get(c, row)
		use.Void = void
		b.uses.Set(c, row, use)
		b.Changed.Emit(c, use.Coupon, &use)
	}
}

// isVoid reports whether all goods of an order have failed or been cancelled. Fees and services count only in an
// order without goods. Expired units keep an order alive, because not every shop reports its shipments.
func isVoid(lines []*orderrow.Line) bool {
	hasGoods := slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return !l.WithoutStock && l.Quantity > 0 })
	return !slices.ContainsFunc(lines, func(l *orderrow.Line) bool {
		counts := l.UnitPrice >= 0 && (!l.WithoutStock || !hasGoods)
		return counts && l.Quantity > l.Failed+l.Cancelled
	})
}

// awaitsCancellation reports whether a cancellation of the whole order is parked. One with if_open does not
// count, since shops also send those for orders that are not paid yet.
func awaitsCancellation(r operators.Reader, parking *intake.Parking) (found bool) {
	parking.ScanWaiting(r, func(_ string, p *intake.Parked) {
		found = found || p.Kind == intake.KindCancelled && len(p.Lines) == 0 && !p.IfOpen
	})
	return found
}

func (o *Allocation) addCoupon(c operators.Context, e *event.CouponUse) error {
	o.Coupons.addUse(c, e)
	order, known := o.openOrder(c)
	order.reportToCoupons(known)
	return nil
}

// reportToCoupons says nothing during an attempt, so an order that is sourced again keeps its coupons.
func (o *Order) reportToCoupons(known bool) {
	switch {
	case known && !o.head.IsDecided() || !o.coupons.hasUses(o.r):
	case known:
		o.coupons.reportDecided(o.c, o.rows.ListLines(nil), o.parking)
	default:
		o.coupons.reportUnplaced(o.c, o.parking)
	}
}

func (o *reader) answerFate(r operators.Reader, _ *operators.NoQuestion) (*Fate, error) {
	rows, known := o.readOrder(r)
	return &Fate{Void: known && isVoid(rows.ListLines(nil))}, nil
}
