package badday

import (
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/coupons"
)

const (
	campaign     = "autumn"
	couponBudget = 24 // fewer than the buyers, who all claim one
)

// couponBook has what customers have done with their coupons.
type couponBook struct {
	free []string
	uses []couponUse
}

type couponUse struct {
	coupon string
	order  *order
}

func (s *shop) claimCoupons() {
	for n := range buyers {
		s.send(retail.TopicInteractions, "coupon.claimed", &event.CouponClaimed{Campaign: campaign, Customer: identify(nameBuyer(n))})
	}
}

func (s *shop) followCoupons(rec *operators.Record) {
	switch e := rec.Payload.Value.(type) {
	case *event.CouponGranted:
		s.coupons.free = append(s.coupons.free, e.Coupon)
	case *event.CouponMoved:
		s.counts[rec.Type]++
		// A failed order may take its coupon again, so only that of a cancelled one is safe to use.
		o := s.byNumber[e.Order]
		if rec.Type == "coupon.returned" && len(o.listOpenGoods()) == 0 && !o.wasMoved {
			s.coupons.free = append(s.coupons.free, e.Coupon)
		}
	}
}

// presentCoupon reports whether the order's customer uses a coupon.
func (s *shop) presentCoupon(o *order) bool {
	b := &s.coupons
	if len(b.free) == 0 || s.oneIn(2) {
		return false
	}
	code := b.free[len(b.free)-1]
	b.free = b.free[:len(b.free)-1]
	if slices.ContainsFunc(b.uses, func(u couponUse) bool { return u.coupon == code }) {
		s.counts["coupon used again"]++
	}
	b.uses = append(b.uses, couponUse{code, o})
	s.send(retail.TopicInteractions, "coupon.redeemed", &event.CouponRedeemed{Code: code, Channel: "own_online", Order: o.number})
	return true
}

// keepsCoupon reports whether any goods have neither failed nor been cancelled. They may have expired.
func (o *order) keepsCoupon() bool {
	return o.hasGoods() || slices.ContainsFunc(o.listOpenGoods(), func(l *line) bool { return l.lack == riskExpired })
}

// checkCoupons wants a coupon spent exactly if its order keeps it, and the budget used up whatever has come back.
func (s *shop) checkCoupons(f *sim.Final) {
	want := coupon.Counts{Granted: couponBudget, Refused: buyers - couponBudget}
	for _, use := range s.coupons.uses {
		if use.order.keepsCoupon() {
			want.Redeemed++
		} else {
			want.Returned++
		}
		got := query[coupon.State](s, f, coupons.StageCoupon, "coupon", use.coupon, &operators.NoQuestion{})
		isSpent := got.Redemption != nil && got.Redemption.Order == use.order.number
		if isSpent != use.order.keepsCoupon() {
			s.failf("the coupon of %s is spent: %t; want %t%s", use.order.number, isSpent, !isSpent, use.order.story)
		}
	}
	got := query[coupon.CampaignAnswer](s, f, coupons.StageBudget, "campaign", campaign, &coupon.CampaignQuestion{})
	if got.Total != want || got.Left != 0 || got.Held != 0 {
		s.failf("the campaign has %+v, %d left and %d held; want %+v and none", got.Total, got.Left, got.Held, want)
	}
}
