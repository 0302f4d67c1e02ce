package httpapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// redeemCoupon answers a till. The coupon keeps each answer under the event's source and id, so a
// repeated request gets the same one.
func (a *api) redeemCoupon(ctx context.Context, in *orderBody) (*rawResponse, error) {
	const eventType, what = "coupon.redeemed", "redemption"
	e, variants, err := a.decodeEvent(in.RawBody, in.headers, envelopeDefaults{id: in.Key, eventType: eventType})
	if err != nil {
		return nil, err
	}
	redeemed, ok := e.Payload.Value.(*event.CouponRedeemed)
	if !ok {
		return nil, newProblem(http.StatusUnprocessableEntity, codeWrongType, "the body's type is "+e.Type+", want "+eventType)
	}
	if err := a.checkEvents(ctx, append([]operators.Event{e}, variants...)); err != nil {
		return nil, err
	}
	request := redeemed.RequestRedemption(e.Source, e.ID)
	if request.Coupon == "" {
		index, err := a.appliedIndex(ctx)
		return encodeAnswer(what, coupon.DeclineUnknown(request, e.Time), index, err)
	}
	// The request goes straight to the coupon, so that its answer is there once it is applied.
	direct := e
	direct.Type, direct.Payload = "redemption.requested", state.Nested{Value: request}
	return a.submitAndRead(ctx, what, direct, func() (*rawResponse, error) {
		answer, index, err := queryStage[event.Redemption](ctx, a, "coupon", "redemption", request.Coupon,
			&event.EventRef{Source: e.Source, ID: e.ID}, connectors.Linearizable)
		if err == nil { // a repeated source and id may be another shop's
			err = a.checkOwner(ctx, what, answer)
		}
		if err != nil || !answer.Accepted || len(redeemed.Customer) == 0 {
			return encodeAnswer(what, answer, index, err)
		}
		// The event itself adds the fact to the customer's profile. To the coupon it is a repeat. If it
		// becomes a dead letter, the coupon is used all the same.
		for _, fact := range append(variants, e) {
			if _, err := a.cfg.Cluster.Submit(ctx, fact, false); err != nil {
				return nil, problemOfCommand(what, err)
			}
		}
		return encodeAnswer(what, answer, index, nil)
	})
}
