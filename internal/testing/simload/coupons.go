package simload

import (
	"math/rand/v2"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// couponCampaigns are the campaigns of [Coupons]. The first runs out, and the last never does.
var couponCampaigns = []event.Campaign{
	{Campaign: "scarce", Budget: 5, PerPerson: 1, Brands: []string{"A"}},
	{Campaign: "twice", Budget: 20, PerPerson: 2, Brands: []string{"A", "B"}},
	{Campaign: "ample", Budget: 1_000, PerPerson: 1},
}

// couponsOpen is how long ago the campaigns began. A probe is claimed before, so that it is refused.
const couponsOpen = state.Day

// Coupons is a workload in which people claim and redeem coupons, while their identifiers are linked,
// split and erased, and their orders fail, are cancelled and are reopened.
type Coupons struct {
	crowd
	claims      map[string]event.Identifier // by event id
	redemptions map[string]bool             // event ids
	orders      map[string]*couponOrder     // by number
}

// RunCoupons runs a seed with the given number of random actions.
func RunCoupons(cfg sim.Config, actions int) (*sim.Report, error) {
	w := &Coupons{claims: map[string]event.Identifier{}, redemptions: map[string]bool{}, orders: map[string]*couponOrder{}}
	return w.runWorkload(cfg, actions, w)
}

// Produce implements sim.Workload.
func (w *Coupons) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	rules := event.DefaultCouponsPolicy()
	rules.Enabled = true
	if !w.awaitPolicy(now, emit, &event.PolicyPublished{Name: policy.NameCoupons, Coupons: rules}, func() { w.openCampaigns(now, emit) }) {
		return true
	}
	if r.IntN(12) > 0 { // the pauses leave time for coupons to come back and be used again
		return true
	}
	return w.sendActions(r, now, emit, func(who event.Identifier) {
		k := &couponCampaigns[r.IntN(len(couponCampaigns))]
		claim := &event.CouponClaimed{Campaign: k.Campaign, Customer: []event.Identifier{who}, Location: locationName(r.IntN(places)), Brand: []string{"", "A", "B"}[r.IntN(3)]}
		w.sendEvent(emit, retail.TopicInteractions, "coupon.claimed", now, claim, randomDelay(r))
		w.claims[w.lastSent().ID] = who
	})
}

// openCampaigns sends the campaigns and their probes.
func (w *Coupons) openCampaigns(now state.Time, emit func(sim.Input)) {
	w.stockCouponGoods(now, emit)
	for _, k := range couponCampaigns {
		k.Coupons, k.From = true, now-couponsOpen
		w.sendEvent(emit, retail.TopicReference, "campaign", now, &k, 0)
		w.sendProbes(k.Campaign, func(who event.Identifier) {
			w.sendEvent(emit, retail.TopicInteractions, "coupon.claimed", now-2*couponsOpen, &event.CouponClaimed{Campaign: k.Campaign, Customer: []event.Identifier{who}}, 0)
		})
	}
}

// Delivered implements sim.Workload. Most coupons are redeemed for an order, and some at a till at the same time.
func (w *Coupons) Delivered(rec *operators.Record, r *rand.Rand, now state.Time, emit func(sim.Input)) {
	switch e := rec.Payload.Value.(type) {
	case *event.CouponRefused:
		w.noteAnswer(e.Claim.ID)
	case *event.CouponMoved:
		if rec.Type == "coupon.returned" && w.left > 0 {
			w.orderWithCoupon(r, now, emit, e.Coupon)
		}
	case *event.AllocationReleased:
		if o := w.orders[e.Order]; o.cancelled && !o.reopened && w.left > 0 && r.IntN(3) > 0 {
			w.reopenOrder(r, now, emit, o)
		}
	case *event.CouponGranted:
		if r.IntN(4) == 0 || w.left == 0 { // a run does not wait for what is sent after its last action
			return
		}
		w.orderWithCoupon(r, now, emit, e.Coupon)
		if r.IntN(3) > 0 {
			return
		}
		w.n++
		till := w.newEvent("redemption.requested", now, nil)
		till.Payload.Value = &event.RedemptionRequested{Coupon: e.Coupon, Source: till.Source, ID: till.ID, Location: locationName(1)}
		emit(sim.Input{Key: e.Coupon, Command: &till, After: randomDelay(r)})
	}
}
