package retailapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// couponAPI checks and redeems coupons for a till.
type couponAPI struct{ backend.Parts }

func addCouponRoutes(r *route.Router, parts backend.Parts) {
	r.AllowLookup(route.Lookup{Path: "/v1/coupons/{coupon}", Rule: access.Allow(access.ScopeOwn, access.RoleOrders)})
	q := findShipped(parts.Plan, "coupon", "redemption")
	if q == nil {
		return
	}
	a := &couponAPI{parts}
	route.Add(r, route.Route{Pattern: "POST /v1/redemptions", Rule: access.Allow(access.ScopeOwn, access.RoleOrders).OrJob(access.RoleGuide),
		ID: "redeem-coupon", Summary: "Redeem a coupon code; the response says whether the code is accepted",
		Request: r.Schemas.DescribeEvent("coupon.redeemed"), Response: r.Schemas.DescribeAnswer(q, "Redemption")}, a.redeemCoupon)
	route.Add(r, route.Route{Pattern: "POST /v1/coupon-checks", Rule: access.Allow(access.ScopeAny, access.RoleOrders).OrJob(access.RoleGuide), ReadsOnly: true,
		ID: "check-coupon", Summary: "Check whether a coupon code would be accepted, without redeeming it",
		Request: r.Schemas.DescribeEvent("coupon.redeemed"), Response: r.Schemas.RegisterSchema("CouponCheck", r.Schemas.DescribeOutput(new(coupon.Check)))}, a.checkCoupon)
}

var couponEntries = []accessEntry{
	entryFor(func(e *event.CouponClaimed) eventAccess { return customerEventAt(e.Location, &e.Customer) }),
	entryFor(func(e *event.CouponRedeemed) eventAccess {
		return eventAccess{
			rule:     access.Allow(access.ScopeOwn, access.RoleOrders),
			job:      access.RoleGuide,
			location: e.Location,
			check: func(s sending) error {
				if e.Order == "" {
					return nil
				}
				return s.checkShare(s.ctx, e.Order, true) // the coupon follows that order, and is accepted for it again
			},
			guide: func(s sending) ([]string, error) { return s.limitGuideRedemption(e) },
			links: customerLinks(&e.Customer),
		}
	}),
	entryFor(func(r *event.CouponGranted) recordAccess { return customerRecordAt(r.Location) }),
	entryFor(func(r *event.CouponRefused) recordAccess { return customerRecordAt(r.Location) }),
	fixedEntry(recordAccess{namesCustomer: true}, &event.CouponFlagged{}, &event.CouponsBundled{}),
	fixedEntry(recordAccess{}, &event.CouponMoved{}),
	entryFor(func(r *event.Redemption) recordAccess { return recordAt(r.Location) }),
	entryFor(func(a *event.Redemption) answerAccess { return answerAt(a.Location) }),
	entryFor(func(a *coupon.State) answerAccess {
		return answerAccess{
			owners:       listCouponOwners(a),
			forLocations: func(r reading) (state.Visitable, error) { return r.narrowCoupon(*a), nil },
		}
	}),
}

// checkCoupon only reads. It is a POST so that the code stays out of URLs, which proxies log.
func (a *couponAPI) checkCoupon(ctx context.Context, in *quoteInput) (*route.RawResponse, error) {
	const what = "check"
	e, redeemed, err := decodeCommand[event.CouponRedeemed](a.Intake, in.RawBody, in.Headers, "coupon.redeemed")
	if err != nil {
		return nil, err
	}
	id := redeemed.Coupon()
	if id == "" {
		index, err := backend.ReadAppliedIndex(ctx, a.Cluster)
		return route.EncodeAnswer(what, &coupon.Check{Reason: coupon.ReasonUnknown}, index, err)
	}
	q := &coupon.CheckQuestion{Time: e.Time, Order: redeemed.Order, VoidOrder: a.findVoidOrder(ctx, id)}
	answer, index, err := backend.Query[coupon.CheckAnswer](ctx, a.Stages, "coupon", "check", id, q, in.Consistency)
	if err != nil {
		return nil, problem.Of(what, err)
	}
	return route.EncodeAnswer(what, &answer.Check, index, nil)
}

// findVoidOrder returns the [event.RedemptionRequested.VoidOrder] for a coupon. A failed query must not stop a
// till, and nodes of an older release fail both. The coupon then asks the order itself, for the next attempt.
func (a *couponAPI) findVoidOrder(ctx context.Context, id string) string {
	answer, _, err := backend.Query[coupon.CheckAnswer](ctx, a.Stages, "coupon", "check", id, &coupon.CheckQuestion{}, connectors.Stale)
	if err != nil || answer.Unfollowed == "" {
		return ""
	}
	fate, _, err := backend.Query[order.Fate](ctx, a.Stages, "allocation", "fate", answer.Unfollowed, &operators.NoQuestion{}, connectors.Linearizable)
	if err != nil || !fate.Void {
		return ""
	}
	return answer.Unfollowed
}

// redeemCoupon answers a till. The coupon keeps each answer under the event's source and id, so a
// repeated request gets the same one.
func (a *couponAPI) redeemCoupon(ctx context.Context, in *orderBody) (*route.RawResponse, error) {
	const eventType, what = "coupon.redeemed", "redemption"
	e, variants, err := a.Intake.DecodeEvent(in.RawBody, in.headers, backend.EnvelopeDefaults{ID: in.Key, Type: eventType})
	if err != nil {
		return nil, err
	}
	redeemed, ok := e.Payload.Value.(*event.CouponRedeemed)
	if !ok {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType,
			"the body's type is "+e.Type+", but this endpoint accepts only "+eventType)
	}
	if err := a.Intake.CheckRights(ctx, in.headers, append([]operators.Event{e}, variants...)); err != nil {
		return nil, err
	}
	request := redeemed.RequestRedemption(e.Source, e.ID)
	if request.Coupon == "" {
		index, err := backend.ReadAppliedIndex(ctx, a.Cluster)
		return route.EncodeAnswer(what, coupon.DeclineUnknown(request, e.Time), index, err)
	}
	request.VoidOrder = a.findVoidOrder(ctx, request.Coupon)
	// The request goes straight to the coupon, so that its answer is there once it is applied.
	direct := e
	direct.Type, direct.Payload = "redemption.requested", state.Nested{Value: request}
	return submitAndRead(ctx, a.Cluster, what, direct, func() (*route.RawResponse, error) {
		answer, index, err := backend.Query[event.Redemption](ctx, a.Stages, "coupon", "redemption", request.Coupon,
			&event.EventRef{Source: e.Source, ID: e.ID}, connectors.Linearizable)
		if err == nil { // a repeated source and id may be another shop's
			err = a.Answers.CheckOwner(ctx, what, answer)
		}
		if err != nil || !answer.Accepted || len(redeemed.Customer) == 0 {
			return route.EncodeAnswer(what, answer, index, err)
		}
		// The event itself adds the fact to the customer's profile. To the coupon it is a repeat. If it
		// becomes a dead letter, the coupon is used all the same.
		for _, fact := range append(variants, e) {
			if _, err := a.Cluster.Submit(ctx, fact, false); err != nil {
				return nil, problem.OfCommand(what, err)
			}
		}
		return route.EncodeAnswer(what, answer, index, nil)
	})
}
