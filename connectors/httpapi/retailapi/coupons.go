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
	"anabranch.dev/state"
)

// couponAPI redeems coupons for a till.
type couponAPI struct {
	cluster connectors.Cluster
	intake  *backend.Intake
	stages  *backend.Stages
	answers *backend.Answers
}

func addCouponRoutes(r *route.Router, parts backend.Parts) {
	r.AllowLookup(route.Lookup{Path: "/v1/coupons/{coupon}", Rule: access.Allow(access.ScopeOwn, access.RoleOrders)})
	q := findShipped(parts.Plan, "coupon", "redemption")
	if q == nil {
		return
	}
	a := &couponAPI{cluster: parts.Cluster, intake: parts.Intake, stages: parts.Stages, answers: parts.Answers}
	route.Add(r, route.Route{Pattern: "POST /v1/redemptions", Rule: access.Allow(access.ScopeOwn, access.RoleOrders),
		ID: "redeem-coupon", Summary: "Redeem a coupon's code and learn whether it is accepted",
		Request: r.Schemas.DescribeEvent("coupon.redeemed"), Response: r.Schemas.DescribeAnswer(q, "Redemption")}, a.redeemCoupon)
}

// redeemCoupon answers a till. The coupon keeps each answer under the event's source and id, so a
// repeated request gets the same one.
func (a *couponAPI) redeemCoupon(ctx context.Context, in *orderBody) (*route.RawResponse, error) {
	const eventType, what = "coupon.redeemed", "redemption"
	e, variants, err := a.intake.DecodeEvent(in.RawBody, in.headers, backend.EnvelopeDefaults{ID: in.Key, Type: eventType})
	if err != nil {
		return nil, err
	}
	redeemed, ok := e.Payload.Value.(*event.CouponRedeemed)
	if !ok {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType, "the body's type is "+e.Type+", want "+eventType)
	}
	if err := a.intake.CheckRights(ctx, append([]operators.Event{e}, variants...)); err != nil {
		return nil, err
	}
	request := redeemed.RequestRedemption(e.Source, e.ID)
	if request.Coupon == "" {
		index, err := backend.ReadAppliedIndex(ctx, a.cluster)
		return route.EncodeAnswer(what, coupon.DeclineUnknown(request, e.Time), index, err)
	}
	// The request goes straight to the coupon, so that its answer is there once it is applied.
	direct := e
	direct.Type, direct.Payload = "redemption.requested", state.Nested{Value: request}
	return submitAndRead(ctx, a.cluster, what, direct, func() (*route.RawResponse, error) {
		answer, index, err := backend.Query[event.Redemption](ctx, a.stages, "coupon", "redemption", request.Coupon,
			&event.EventRef{Source: e.Source, ID: e.ID}, connectors.Linearizable)
		if err == nil { // a repeated source and id may be another shop's
			err = a.answers.CheckOwner(ctx, what, answer)
		}
		if err != nil || !answer.Accepted || len(redeemed.Customer) == 0 {
			return route.EncodeAnswer(what, answer, index, err)
		}
		// The event itself adds the fact to the customer's profile. To the coupon it is a repeat. If it
		// becomes a dead letter, the coupon is used all the same.
		for _, fact := range append(variants, e) {
			if _, err := a.cluster.Submit(ctx, fact, false); err != nil {
				return nil, problem.OfCommand(what, err)
			}
		}
		return route.EncodeAnswer(what, answer, index, nil)
	})
}
