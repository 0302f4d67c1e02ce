package coupon

import (
	"cmp"
	"crypto/sha256"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Coupon keeps one coupon. Its key is the coupon's id, where the redemptions of all channels meet.
//
// It is this stage that announces a grant, so that no code is known before it can be redeemed. The
// customer's id passes through to the record and is not stored.
type Coupon struct {
	Issued    operators.In[event.CouponGranted]       `name:"coupon.issued" call:"announceGrant" since:"feature.Coupons"`
	Extra     operators.In[event.CouponFlagged]       `name:"coupon.extra" call:"flagCoupon" since:"feature.Coupons"`
	Redeemed  operators.In[event.RedemptionRequested] `name:"redemption.forwarded" call:"redeemCoupon" since:"feature.Coupons"`
	Presented operators.In[event.RedemptionRequested] `name:"redemption.requested" call:"redeemCoupon" key:"e.Coupon" since:"feature.Coupons"` // by a till that waits

	Count operators.Out[Counted] `name:"coupons.counted"` // to the campaign

	Granted  operators.Out[event.CouponGranted] `name:"coupon.granted" topic:"alerts"`
	Flagged  operators.Out[event.CouponFlagged] `name:"coupon.flagged" topic:"alerts"`
	Accepted operators.Out[event.Redemption]    `name:"coupon.accepted" topic:"alerts"`
	Declined operators.Out[event.Redemption]    `name:"coupon.declined" topic:"alerts"`

	Policies operators.Broadcast[event.Policy]          `name:"policies"`
	Deleted  operators.Broadcast[event.DeletedCampaign] `name:"deleted_campaigns"`

	Campaigns operators.Broadcast[event.Campaign] `name:"coupon_campaigns"` // only for checks

	states  operators.Table[State]            `name:"states" rows:"1" lifetime:"couponsKept" opts:"inline"`
	answers operators.Table[event.Redemption] `name:"answers" lifetime:"couponsKept"` // row: see [answerRow]

	// With the orders; see uses.go.
	Changed  operators.In[event.CouponUse]     `name:"use.changed" call:"followOrder" since:"feature.CouponReturns"`
	Used     operators.Out[event.CouponUse]    `name:"coupon.used" since:"feature.CouponReturns"`
	Returned operators.Out[event.CouponMoved]  `name:"coupon.returned" topic:"alerts" since:"feature.CouponReturns"`
	Retaken  operators.Out[event.CouponMoved]  `name:"coupon.retaken" topic:"alerts" since:"feature.CouponReturns"`
	further  operators.Table[event.Redemption] `name:"further_uses" lifetime:"couponsKept"` // row: see [nameUse]
	void     operators.Table[event.Redemption] `name:"void_uses" lifetime:"couponsKept"`    // row: see [orderRow]

	couponQuery     operators.Query[operators.NoQuestion, State]      `name:"coupon" call:"queryCoupon" route:"/v1/coupons/{coupon}" help:"A coupon and its redemption, by the coupon's id"`
	redemptionQuery operators.Query[event.EventRef, event.Redemption] `name:"redemption" call:"queryRedemption"`
	checkQuery      operators.Query[CheckQuestion, CheckAnswer]       `name:"check" call:"queryCheck"`
}

const couponsKept = event.CouponsKept

// State is the row of a coupon.
type State struct {
	Campaign   string            `v:"campaign"` // empty while a flag has overtaken the grant
	Brand      string            `v:"brand"`
	Place      string            `v:"place"`       // where it was granted
	ValidUntil state.Time        `v:"valid_until"` // when the coupon expires
	Flagged    bool              `v:"flagged"`     // whether a merge has put the coupon above the person's limit
	Redemption *event.Redemption `v:"redemption"`  // the first of those that count

	Granted      state.Time `v:"granted" since:"feature.CouponReturns" rare:"true"`       // log time
	FollowsOrder bool       `v:"follows_order" since:"feature.CouponReturns" rare:"true"` // the order of Redemption knows of the coupon
	Retaken      bool       `v:"retaken" since:"feature.CouponReturns" rare:"true"`       // that order has taken it again, and has not presented it since
}

// Reasons for declining a redemption.
const (
	ReasonUnknown  = "unknown_code"
	ReasonRedeemed = "already_redeemed"
	ReasonExpired  = "expired"
	ReasonDeleted  = "campaign_deleted"
)

func (o *Coupon) announceGrant(c operators.Context, e *event.CouponGranted) error {
	s, _ := o.states.Get(c, "")
	if s.Campaign != "" { // repeated after a recovery
		return nil
	}
	s.Campaign, s.Brand, s.Place, s.ValidUntil = e.Campaign, e.Brand, cmp.Or(e.Location, e.District, e.Channel), e.ValidUntil
	if c.Level() >= feature.CouponReturns {
		s.Granted = c.LogTime()
	}
	o.states.Set(c, "", s)
	o.Granted.Emit(c, c.Key(), e)
	return nil
}

// flagCoupon flags a coupon once, though several wallets may have a copy of it.
func (o *Coupon) flagCoupon(c operators.Context, e *event.CouponFlagged) error {
	if s, _ := o.states.Get(c, ""); !s.Flagged {
		s.Flagged = true
		o.states.Set(c, "", s)
		o.Flagged.Emit(c, c.Key(), e)
		o.Count.Emit(c, e.Campaign, &Counted{Place: s.Place, Brand: s.Brand, Counts: Counts{Flagged: 1}})
	}
	return nil
}

// DeclineUnknown returns the answer to a request, made at a time, whose code leads to no coupon.
func DeclineUnknown(e *event.RedemptionRequested, at state.Time) *event.Redemption {
	return &event.Redemption{Reason: ReasonUnknown, Coupon: e.Coupon, Channel: e.Channel, Location: e.Location, Order: e.Order,
		Receipt: e.Receipt, Offline: e.Offline, Used: at, Request: event.EventRef{Source: e.Source, ID: e.ID}}
}

func (o *Coupon) redeemCoupon(c operators.Context, e *event.RedemptionRequested) error {
	answer := DeclineUnknown(e, c.EventTime())
	row := answerRow(&answer.Request)
	if o.answers.Stored(c, row) != nil { // a repeat, also one over another way
		return nil
	}
	if s, _ := o.states.Get(c, ""); s.Campaign != "" {
		o.followEarlierOrder(c, &s, e.VoidOrder)
		o.judgeRedemption(c, &s, answer)
	}
	o.answers.Put(c, row, answer)
	if answer.Accepted {
		o.Accepted.Emit(c, c.Key(), answer)
	} else {
		o.Declined.Emit(c, c.Key(), answer)
	}
	return nil
}

// judgeRedemption completes the answer for a known coupon, and counts it.
func (o *Coupon) judgeRedemption(c operators.Context, s *State, answer *event.Redemption) {
	answer.Campaign, answer.Brand = s.Campaign, s.Brand
	answer.Reason = o.findObstacle(c, s, answer.Order, answer.Used)
	answer.Accepted = answer.Reason == "" || answer.Offline && policy.Coupons(c, o.Policies).Coupons.Offline == event.OfflineAccept
	switch {
	case !answer.Accepted:
		o.countUse(c, answer, Counts{Declined: 1})
	case s.isRetakenBy(answer.Order): // it counts already
		s.Retaken = false
		o.states.Put(c, "", s)
	default:
		o.beginUse(c, s, answer)
		o.states.Put(c, "", s)
		o.countUse(c, answer, Counts{Redeemed: 1})
	}
}

// findObstacle returns why a known coupon cannot be used for an order at a time, or "".
func (o *Coupon) findObstacle(r operators.Reader, s *State, order string, at state.Time) string {
	switch {
	case s.isRetakenBy(order):
		return ""
	case s.Redemption != nil:
		return ReasonRedeemed
	case at >= s.ValidUntil:
		return ReasonExpired
	case operators.LevelOf(r) < feature.CouponReturns:
		return ""
	}
	deleted := o.Deleted.Get(r, s.Campaign)
	if deleted != nil && at >= deleted.Time && (!deleted.Revived || s.Granted < deleted.Logged) {
		return ReasonDeleted
	}
	return ""
}

func (o *Coupon) countUse(c operators.Context, use *event.Redemption, counts Counts) {
	o.Count.Emit(c, use.Campaign, &Counted{Place: cmp.Or(use.Location, use.Channel), Brand: use.Brand, Counts: counts})
}

// answerRow hashes a source and an id, which together may be longer than a row key.
func answerRow(request *event.EventRef) string {
	sum := sha256.Sum256([]byte(operators.RowKey(request.Source, request.ID)))
	return string(sum[:16])
}

func (o *Coupon) queryCoupon(r operators.Reader, _ *operators.NoQuestion) (*State, error) {
	if s, _ := o.states.Get(r, ""); s.Campaign != "" {
		return &s, nil
	}
	return nil, nil
}

func (o *Coupon) queryRedemption(r operators.Reader, request *event.EventRef) (*event.Redemption, error) {
	return o.answers.Stored(r, answerRow(request)), nil
}
