package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	"anabranch.dev/connectors"
)

// registerStatus adds the read-only routes for status and health.
func (a *api) registerStatus() {
	addTypedRoute(a, http.MethodGet, "/v1/cluster", "get-cluster", "The cluster as this node sees it, and what every node says of itself", a.getCluster)
	addTypedRoute(a, http.MethodGet, "/v1/activity", "get-activity", "Rates and latency over the last hour", a.getActivity)
	addTypedRoute(a, http.MethodGet, "/v1/groups/{g}", "get-group", "One group", a.getGroup)
	addTypedRoute(a, http.MethodGet, "/v1/shards", "list-shards", "Every shard with its digest", a.listShards)
	addTypedRoute(a, http.MethodGet, "/healthz", "healthz", "Alive",
		func(context.Context, *struct{}) (*healthAnswer, error) {
			return &healthAnswer{Status: http.StatusOK, Body: healthBody{Status: "alive"}}, nil
		})
	addTypedRoute(a, http.MethodGet, "/readyz", "readyz", "Caught up, able to decide, and without a critical alarm", a.getReadiness)
	responses := a.huma.OpenAPI().Paths["/readyz"].Get.Responses
	notReady := *responses[strconv.Itoa(http.StatusOK)]
	notReady.Description = "Not able to decide now, with the reason."
	responses[strconv.Itoa(http.StatusServiceUnavailable)] = &notReady
}

type groupInput struct {
	Group int `path:"g" minimum:"0"`
}

type shardsAnswerBody struct {
	Shards []ShardBody `json:"shards"`
}

type readyInput struct {
	Alarms string `query:"alarms" doc:"ignore: ask only whether the node can decide, as a load balancer would"`
}

type healthAnswer struct {
	Status int
	Index  uint64 `header:"Anabranch-Index" doc:"log index that the answer is good for"`
	Body   healthBody
}

type healthBody struct {
	Status string `json:"status" example:"ready"`
	Reason string `json:"reason,omitempty"`
}

func (a *api) getCluster(ctx context.Context, _ *struct{}) (*response[ClusterBody], error) {
	s, err := a.cfg.Cluster.Status(ctx)
	if err != nil {
		return nil, problemOf("status", err)
	}
	nodes, err := a.cfg.Cluster.Nodes(ctx)
	body := clusterOf(s, nodes, err)
	body.Brokers = a.cfg.Brokers
	return &response[ClusterBody]{Index: appliedOf(s), Body: body}, nil
}

func (a *api) getGroup(ctx context.Context, in *groupInput) (*response[GroupBody], error) {
	s, err := a.cfg.Cluster.Status(ctx)
	if err != nil {
		return nil, problemOf("status", err)
	}
	for _, g := range s.Groups {
		if g.Group == in.Group {
			return &response[GroupBody]{Index: g.Applied, Body: groupOf(g)}, nil
		}
	}
	if s.Layout != nil && in.Group < len(s.Layout.Holders) {
		return a.getRemoteGroup(ctx, in.Group)
	}
	return nil, newProblem(http.StatusNotFound, codeNotFound, "there is no group "+strconv.Itoa(in.Group))
}

// getRemoteGroup describes a group that lives on other nodes, by the replica that has got furthest.
func (a *api) getRemoteGroup(ctx context.Context, id int) (*response[GroupBody], error) {
	nodes, err := a.cfg.Cluster.Nodes(ctx)
	if err != nil {
		return nil, problemOf("status", err)
	}
	var best *response[GroupBody]
	for _, n := range nodes {
		for _, g := range n.Groups {
			if g.Group == id && (best == nil || g.Role == "leader" || best.Body.Role != "leader" && g.Applied > best.Index) {
				best = &response[GroupBody]{Index: g.Applied, Body: groupOf(g)}
			}
		}
	}
	if best == nil {
		return nil, problemOf("status", fmt.Errorf("%w: no node that holds group %d answers", connectors.ErrUnavailable, id))
	}
	return best, nil
}

func (a *api) listShards(ctx context.Context, _ *struct{}) (*response[shardsAnswerBody], error) {
	list, err := a.cfg.Cluster.Shards(ctx)
	if err != nil {
		return nil, problemOf("shards", err)
	}
	out := &response[shardsAnswerBody]{}
	out.Body.Shards = make([]ShardBody, len(list))
	for i, s := range list {
		out.Body.Shards[i] = ShardBody(s)
		if out.Index == 0 || s.Index < out.Index {
			out.Index = s.Index
		}
	}
	return out, nil
}

func (a *api) getReadiness(ctx context.Context, in *readyInput) (*healthAnswer, error) {
	s, err := a.cfg.Cluster.Status(ctx)
	if err != nil {
		return nil, problemOf("status", err)
	}
	if !s.Ready && !(s.Deciding && in.Alarms == "ignore") {
		return &healthAnswer{Status: http.StatusServiceUnavailable, Index: appliedOf(s),
			Body: healthBody{Status: "not ready", Reason: s.NotReady}}, nil
	}
	return &healthAnswer{Status: http.StatusOK, Index: appliedOf(s), Body: healthBody{Status: "ready"}}, nil
}
