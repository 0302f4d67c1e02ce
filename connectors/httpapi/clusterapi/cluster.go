package clusterapi

import (
	"context"
	"time"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/wait"
)

// addPlacementRoutes adds the routes that form and upgrade a cluster, and move shards and leaders.
func (a *adminAPI) addPlacementRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/move", Rule: access.OperatorsOnly,
		ID: "move-shard", Summary: "Move a shard to another group"}, a.moveShard)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/init", Rule: access.OperatorsOnly,
		ID: "init-cluster", Summary: "Create a cluster from the nodes in this node's join list"}, a.initCluster)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/transfer", Rule: access.OperatorsOnly,
		ID: "transfer", Summary: "Transfer a group's leadership to another node"}, a.transferLeadership)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/upgrade", Rule: access.OperatorsOnly,
		ID: "upgrade-cluster", Summary: "Activate the highest feature level that all nodes support; " +
			"this cannot be undone"}, a.upgradeCluster)
}

type initAnswerBody struct {
	Formed bool `json:"formed"` // whether the cluster was formed
}

type transferInput struct {
	Body struct {
		Group int    `json:"group" minimum:"0"`
		To    string `json:"to,omitempty" doc:"id of the new leader; default: any other node that has caught up"`
	}
}

// TransferAnswerBody is the response of POST /v1/cluster/transfer.
type TransferAnswerBody struct {
	Group  int    `json:"group"`
	From   string `json:"from" doc:"the previous leader"`
	Leader string `json:"leader" doc:"the new leader"`
	TookUS int64  `json:"took_us" doc:"duration of the transfer, in microseconds"`
}

type moveInput struct {
	Body struct {
		Shard int `json:"shard" minimum:"0"`
		Group int `json:"group" minimum:"0" doc:"the destination group"`
	}
}

// MoveAnswerBody is the response of POST /v1/cluster/move.
type MoveAnswerBody struct {
	Shard  int   `json:"shard"`
	Group  int   `json:"group" doc:"the group that now owns the shard"`
	TookUS int64 `json:"took_us" doc:"duration of the move, in microseconds"`
}

func (a *adminAPI) initCluster(ctx context.Context, _ *struct{}) (*route.Response[initAnswerBody], error) {
	if err := a.cluster.Init(ctx); err != nil {
		return nil, problemOfAdmin("create cluster", err)
	}
	return backend.RespondWithIndex(ctx, a.cluster,
		"the cluster was created, but its status can't be read", initAnswerBody{Formed: true})
}

func (a *adminAPI) transferLeadership(ctx context.Context, in *transferInput) (*route.Response[TransferAnswerBody], error) {
	out := &route.Response[TransferAnswerBody]{}
	out.Body.Group = in.Body.Group
	var err error
	if out.Body.From, _, err = a.leaderOf(ctx, in.Body.Group); err != nil {
		return nil, err
	}
	start := time.Now()
	if err := a.cluster.Transfer(ctx, in.Body.Group, in.Body.To); err != nil {
		return nil, problemOfAdmin("transfer", err)
	}
	out.Body.TookUS = time.Since(start).Microseconds()
	for {
		// The old leader steps down before this node learns of the new one.
		if out.Body.Leader, out.Index, err = a.leaderOf(ctx, in.Body.Group); err != nil {
			return nil, err
		}
		if out.Body.Leader != "" && (out.Body.Leader != out.Body.From || in.Body.To == out.Body.From) {
			return out, nil
		}
		if !wait.Sleep(ctx, 5*time.Millisecond) {
			return nil, problem.OfCommand("leadership was transferred, but the new leader is not known yet", ctx.Err())
		}
	}
}

func (a *adminAPI) moveShard(ctx context.Context, in *moveInput) (*route.Response[MoveAnswerBody], error) {
	start := time.Now()
	if err := a.cluster.Move(ctx, in.Body.Shard, in.Body.Group); err != nil {
		return nil, problemOfAdmin("move", err)
	}
	return backend.RespondWithIndex(ctx, a.cluster, "the shard has moved, but the cluster status can't be read",
		MoveAnswerBody{Shard: in.Body.Shard, Group: in.Body.Group, TookUS: time.Since(start).Microseconds()})
}

// leaderOf returns a group's leader and this node's applied index.
func (a *adminAPI) leaderOf(ctx context.Context, group int) (leader string, applied uint64, err error) {
	g, err := a.getGroup(ctx, &groupInput{Group: group})
	if err != nil {
		return "", 0, err
	}
	return g.Body.Leader, g.Body.Applied, nil
}

type upgradeAnswerBody struct {
	Before int `json:"before" doc:"the lowest active feature level of any group before the upgrade"`
	Level  int `json:"level" doc:"the active feature level"`
}

func (a *adminAPI) upgradeCluster(ctx context.Context, _ *struct{}) (*route.Response[upgradeAnswerBody], error) {
	u, err := a.cluster.Upgrade(ctx)
	if err != nil {
		return nil, problemOfAdmin("upgrade", err)
	}
	return backend.RespondWithIndex(ctx, a.cluster,
		"the upgrade is done, but the cluster status can't be read", upgradeAnswerBody(u))
}
