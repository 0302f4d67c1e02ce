package retailapi

import (
	"context"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/policy"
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
	stages := parts.Stages
	r.Switches.ReadOff = func(ctx context.Context) []string { return readOff(ctx, stages) }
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
