package retailapi

import (
	"context"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// offTimeout is short, because the status of a cluster in trouble waits for it.
const offTimeout = 500 * time.Millisecond

// addSwitches lets answers say which features are off.
func addSwitches(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, "policy", "off") == nil || !hasStockAndOrders(parts.Plan) {
		return
	}
	for _, s := range policy.Switches {
		off := route.FeatureOff{Feature: s.Name, Effect: s.WhileOff, Command: s.Command(), Detail: s.Explain()}
		r.Switches.All = append(r.Switches.All, route.Switch{Off: off, Paths: s.Paths, Serves: s.Serves})
	}
	r.Switches.ReadOff = func(ctx context.Context) []string { return readOff(ctx, parts.Stages) }
	r.Switches.FindRefusal = func(ctx context.Context, e state.Visitable) string { return findRefusal(ctx, parts.Stages, e) }
}

// readOff reads stale, so that it needs no leader.
func readOff(ctx context.Context, stages *backend.Stages) []string {
	ctx, cancel := context.WithTimeout(ctx, offTimeout)
	defer cancel()
	answer, _, err := stages.Ask(ctx, "policy", "off", policy.NameReports, &operators.NoQuestion{}, connectors.Stale)
	off, isAnswered := answer.(*policy.OffAnswer)
	if err != nil || !isAnswered {
		return nil
	}
	return off.Names
}

// findRefusal tells a claim for one of our coupons from one that only reports what another system has granted.
func findRefusal(ctx context.Context, stages *backend.Stages, e state.Visitable) (code string) {
	claim, isClaim := e.(*event.CouponClaimed)
	if !isClaim || !stages.HasLevel(feature.OffAnswers) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, offTimeout)
	defer cancel()
	// Only a campaign that grants coupons, or did, is found. If the query fails, the answer still says that coupons are off.
	_, _, err := backend.Query[coupon.CampaignAnswer](ctx, stages, "budget", "campaign", claim.Campaign, &coupon.CampaignQuestion{Limit: 1}, connectors.Linearizable)
	if err != nil {
		return ""
	}
	return event.ReasonFeatureOff
}
