package couponuse

import (
	"slices"

	"anabranch.dev/internal/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// Book is a part of the stage of orders. It keeps what each of an order's coupons was last told.
type Book struct {
	Changed operators.Out[event.CouponUse] `name:"use.changed" since:"feature.CouponReturns"` // to the coupon

	uses operators.Table[event.CouponUse] `name:"coupon_uses" rows:"maxUses" lifetime:"event.CouponsKept"` // row: coupon, use
}

// Limit (orders): Redemptions of coupons that name one order.
// Beyond (forgets order_coupons): Further ones are accepted, but their coupons do not come back.
const maxUses = 64

// Fate answers whether an order has come to nothing.
type Fate struct {
	Void bool `v:"void"`
}

// HasUses reports whether any coupon follows the order.
func (b *Book) HasUses(r operators.Reader) bool { return b.uses.Count(r) > 0 }

// AddUse lets a coupon follow the order.
func (b *Book) AddUse(c operators.Context, e *event.CouponUse) {
	if b.uses.Count(c) >= maxUses {
		operators.CountForgotten(c, "order_coupons", 1)
		return
	}
	b.uses.Set(c, operators.RowKey(e.Coupon, e.Use), *e)
}

// ReportDecided tells the coupons of a decided order what they do not know yet.
func (b *Book) ReportDecided(c operators.Context, lines []*orderrow.Line, parking *intake.Parking) {
	hasShipped := slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Shipped > 0 })
	switch {
	case IsVoid(lines):
		b.reportFate(c, true)
	case planted.Is("coupon: one lost line gives the coupon back") && IsVoid(lines[:1]):
		b.reportFate(c, true)
	case !hasShipped && awaitsCancellation(c, parking): // it would take its coupons only to give them back
	case !planted.Is("coupon: a reopened order leaves its coupon free"):
		b.reportFate(c, false)
	}
}

// ReportUnplaced gives back the coupons of an order that is cancelled before it has come. After a failed payment it never will.
func (b *Book) ReportUnplaced(c operators.Context, parking *intake.Parking) {
	if awaitsCancellation(c, parking) {
		b.reportFate(c, true)
	}
}

func (b *Book) reportFate(c operators.Context, void bool) {
	for _, row := range b.uses.KeysWhere(c, func(use *event.CouponUse) bool { return use.Void != void }) {
		use, _ := b.uses.Get(c, row)
		use.Void = void
		b.uses.Set(c, row, use)
		b.Changed.Emit(c, use.Coupon, &use)
	}
}

// IsVoid reports whether all goods of an order have failed or been cancelled. Fees and services count only in an
// order without goods. Expired units keep an order alive, because not every shop reports its shipments.
func IsVoid(lines []*orderrow.Line) bool {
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
