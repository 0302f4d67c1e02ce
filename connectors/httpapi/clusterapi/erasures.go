package clusterapi

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// AddErasureRoutes adds the routes of erasures, for a feature whose operators erase persons.
// They report and hasten the removal of erased data from files.
func AddErasureRoutes(r *route.Router, cluster connectors.Cluster) {
	a := &adminAPI{cluster: cluster}
	route.Add(r, route.Route{Pattern: "GET /v1/erasures", Rule: access.OperatorsOnly,
		ID: "list-erasures", Summary: "Get each replica's progress in purging erased data from its files; " +
			"the rows themselves are deleted immediately"},
		func(ctx context.Context, _ *struct{}) (*route.Response[ErasuresBody], error) {
			return a.listErasures(ctx, false)
		})
	route.Add(r, route.Route{Pattern: "POST /v1/erasures", Rule: access.OperatorsOnly,
		ID: "finish-erasures", Summary: "Make every replica purge erased data from its files now, " +
			"and get the progress; safe to retry"},
		func(ctx context.Context, _ *struct{}) (*route.Response[ErasuresBody], error) {
			return a.listErasures(ctx, true)
		})
}

// ErasuresBody is each replica's progress with the latest erasure.
type ErasuresBody struct {
	Done     bool          `json:"done" doc:"whether every replica is reachable and has purged its files since the last erasure"`
	Replicas []erasureBody `json:"replicas"` // the progress of erasures on each replica
}

type erasureBody struct {
	Node    string `json:"node"`
	Group   int    `json:"group"`
	Replica string `json:"replica,omitempty" doc:"id of the node's replica"`
	State   string `json:"state" enum:"none,pending,undelivered,sweeping,done,unknown" doc:"undelivered: records or messages from before the erasure are not acknowledged yet, or the erasure has steps left"`
	Entry   uint64 `json:"entry,omitempty" doc:"index of the last erasure in the group's log"`
	Erased  string `json:"erased,omitempty" format:"date-time" doc:"log time of the last erasure"`
	Done    string `json:"done,omitempty" format:"date-time" doc:"when the files were purged"`
	Why     string `json:"why,omitempty" doc:"why the replica's state is unknown, or what is blocking the purge"`
}

func (a *adminAPI) listErasures(ctx context.Context, now bool) (*route.Response[ErasuresBody], error) {
	list, err := a.cluster.Erasures(ctx, now)
	if err != nil {
		return nil, problem.Of("erasures", err)
	}
	body := ErasuresBody{Done: true, Replicas: []erasureBody{}}
	for _, e := range list {
		b := erasureBody{Node: e.Node, Group: e.Group, Replica: e.Replica, State: e.State, Entry: e.Index,
			Erased: timeText(e.Erased), Done: timeText(e.Done), Why: e.Unreachable}
		body.Done = body.Done && (e.State == connectors.ErasureDone || e.State == connectors.ErasureNone)
		body.Replicas = append(body.Replicas, b)
	}
	return backend.RespondWithIndex(ctx, a.cluster, "status", body)
}
