package backend

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/core"
)

// IsAccepted reports whether an event has taken effect, now or when it was sent before.
func IsAccepted(r connectors.Reply) bool {
	return r.Outcome == core.OutcomeApplied || r.Outcome == core.OutcomeDuplicate
}

// RespondWithIndex returns body with this node's applied index. If that can't be read, the problem
// begins with what, which should say if a command has taken effect.
func RespondWithIndex[B any](ctx context.Context, cluster connectors.Cluster, what string, body B) (*route.Response[B], error) {
	index, err := ReadAppliedIndex(ctx, cluster)
	if err != nil {
		return nil, problem.Of(what, err)
	}
	return &route.Response[B]{Index: index, Body: body}, nil
}

// ReadAppliedIndex returns an index that all later reads include.
func ReadAppliedIndex(ctx context.Context, cluster connectors.Cluster) (uint64, error) {
	s, err := cluster.Status(ctx)
	if err != nil {
		return 0, err
	}
	return AppliedOf(s), nil
}

// AppliedOf is the lowest applied index of the groups: whatever is read after
// the status includes at least that much.
func AppliedOf(s connectors.Status) uint64 {
	var low uint64
	for i, g := range s.Groups {
		if i == 0 || g.Applied < low {
			low = g.Applied
		}
	}
	return low
}
