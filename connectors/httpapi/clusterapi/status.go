package clusterapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
)

// addStatusRoutes adds the routes that show the cluster, and change nothing.
func (a *adminAPI) addStatusRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "GET /v1/cluster", Rule: access.OperatorsOnly,
		ID: "get-cluster", Summary: "Get the cluster status from this node, including each node's own status"}, a.getCluster)
	route.Add(r, route.Route{Pattern: "GET /v1/activity", Rule: access.AnyToken,
		ID: "get-activity", Summary: "Get the last hour's event rates, latency and resource usage"}, a.getActivity)
	route.Add(r, route.Route{Pattern: "GET /v1/groups/{g}", Rule: access.OperatorsOnly,
		ID: "get-group", Summary: "One group"}, a.getGroup)
	route.Add(r, route.Route{Pattern: "GET /v1/shards", Rule: access.OperatorsOnly,
		ID: "list-shards", Summary: "List every shard with the digest of its state"}, a.listShards)
	route.Add(r, route.Route{Pattern: "GET /healthz", Rule: access.Public,
		ID: "healthz", Summary: "Alive"},
		func(context.Context, *struct{}) (*healthAnswer, error) {
			return &healthAnswer{Status: http.StatusOK, Body: healthBody{Status: "alive"}}, nil
		})
	responses := route.Add(r, route.Route{Pattern: "GET /readyz", Rule: access.Public,
		ID: "readyz", Summary: "Check that the node has caught up, can process events and has no critical alarm"},
		a.getReadiness).Responses
	notReady := *responses[strconv.Itoa(http.StatusOK)]
	notReady.Description = "The node is not ready. The body gives the reason."
	responses[strconv.Itoa(http.StatusServiceUnavailable)] = &notReady
}

type groupInput struct {
	Group int `path:"g" minimum:"0"`
}

type shardsAnswerBody struct {
	Shards []ShardBody `json:"shards"` // the shards
}

type readyInput struct {
	Alarms string `query:"alarms" doc:"set to ignore to disregard alarms and check only whether the node can process events, as for a load balancer"`
}

type healthAnswer struct {
	Status int
	Index  uint64 `header:"Anabranch-Index" doc:"the log index that the response reflects"`
	Body   healthBody
}

type healthBody struct {
	Status string `json:"status" example:"ready"` // the result of the check
	Reason string `json:"reason,omitempty"`       // why the check failed
}

func (a *adminAPI) getCluster(ctx context.Context, _ *struct{}) (*route.Response[ClusterBody], error) {
	s, err := a.cluster.Status(ctx)
	if err != nil {
		return nil, problem.Of("status", err)
	}
	nodes, err := a.cluster.Nodes(ctx)
	body := clusterOf(s, nodes, err)
	body.Brokers = a.brokers
	body.Archive = describeArchive(a.cluster)
	if body.Ready && body.LevelInForce > feature.First { // a node that is starting would answer from an empty or old state
		body.Off = a.switches.ListOff(ctx)
	}
	return &route.Response[ClusterBody]{Index: backend.AppliedOf(s), Body: body}, nil
}

func (a *adminAPI) getGroup(ctx context.Context, in *groupInput) (*route.Response[GroupBody], error) {
	s, err := a.cluster.Status(ctx)
	if err != nil {
		return nil, problem.Of("status", err)
	}
	for _, g := range s.Groups {
		if g.Group == in.Group {
			return &route.Response[GroupBody]{Index: g.Applied, Body: groupOf(g)}, nil
		}
	}
	if s.Layout != nil && in.Group < len(s.Layout.Holders) {
		return a.getRemoteGroup(ctx, in.Group)
	}
	return nil, problem.New(http.StatusNotFound, problem.CodeNotFound, "there is no group "+strconv.Itoa(in.Group))
}

// getRemoteGroup describes a group that lives on other nodes, by the replica that has got furthest.
func (a *adminAPI) getRemoteGroup(ctx context.Context, id int) (*route.Response[GroupBody], error) {
	nodes, err := a.cluster.Nodes(ctx)
	if err != nil {
		return nil, problem.Of("status", err)
	}
	var best *route.Response[GroupBody]
	for _, n := range nodes {
		for _, g := range n.Groups {
			if g.Group == id && (best == nil || g.Role == "leader" || best.Body.Role != "leader" && g.Applied > best.Index) {
				best = &route.Response[GroupBody]{Index: g.Applied, Body: groupOf(g)}
			}
		}
	}
	if best == nil {
		return nil, problem.Of("status",
			fmt.Errorf("%w: no node with a replica of group %d is reachable", connectors.ErrUnavailable, id))
	}
	return best, nil
}

func (a *adminAPI) listShards(ctx context.Context, _ *struct{}) (*route.Response[shardsAnswerBody], error) {
	list, err := a.cluster.Shards(ctx)
	if err != nil {
		return nil, problem.Of("shards", err)
	}
	out := &route.Response[shardsAnswerBody]{}
	out.Body.Shards = make([]ShardBody, len(list))
	for i, s := range list {
		out.Body.Shards[i] = ShardBody(s)
		if out.Index == 0 || s.Index < out.Index {
			out.Index = s.Index
		}
	}
	return out, nil
}

func (a *adminAPI) getReadiness(ctx context.Context, in *readyInput) (*healthAnswer, error) {
	s, err := a.cluster.Status(ctx)
	if err != nil {
		return nil, problem.Of("status", err)
	}
	if !s.Ready && !(s.Deciding && in.Alarms == "ignore") {
		return &healthAnswer{Status: http.StatusServiceUnavailable, Index: backend.AppliedOf(s),
			Body: healthBody{Status: "not ready", Reason: s.NotReady}}, nil
	}
	return &healthAnswer{Status: http.StatusOK, Index: backend.AppliedOf(s), Body: healthBody{Status: "ready"}}, nil
}
