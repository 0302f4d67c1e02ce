package activity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// requestCoupon passes a claim on to the customer's wallet, if its campaign grants coupons or did so until it was deleted.
func (o *Interactions) requestCoupon(c operators.Context, e *event.CouponClaimed) {
	if o.CouponCampaigns.Get(c, e.Campaign) == nil && !o.hadCoupons(c, e.Campaign) {
		return
	}
	r := &event.CustomerRequest{Claim: &event.CouponClaim{Campaign: e.Campaign, Brand: e.Brand,
		Channel: e.Channel, Location: e.Location, District: e.District}}
	switch {
	case policy.Coupons(c, o.Policies).Coupons.Enabled:
		o.emitRequest(c, e.Customer, r)
	case c.Level() >= feature.OffAnswers: // the refusal is the same for everybody, so no customer is looked for
		r.Source, r.ID, r.Time = c.Cause().Source, c.Cause().ID, c.EventTime()
		o.Requests.DeliverUnnamed(c, r, event.ReasonFeatureOff)
	}
}

func (o *Interactions) hadCoupons(c operators.Context, campaign string) bool {
	if c.Level() < feature.OffAnswers {
		return false
	}
	deleted := o.DeletedCampaigns.Get(c, campaign)
	return deleted != nil && deleted.HadCoupons && !deleted.Revived
}

// requestRedemption passes the use of one of the cluster's own codes on to its coupon. It does so even
// while the policy is off, or the code could be used again once it is on.
func (o *Interactions) requestRedemption(c operators.Context, e *event.CouponRedeemed) {
	if coupon := e.Coupon(); coupon != "" {
		o.Redeem.Emit(c, coupon, e.RequestRedemption(c.Cause().Source, c.Cause().ID))
	}
}
