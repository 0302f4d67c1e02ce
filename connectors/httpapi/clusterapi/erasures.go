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
		ID: "list-erasures", Summary: "How far every replica is with the last erasure: rows go at once, this is about the files they stood in"},
		func(ctx context.Context, _ *struct{}) (*route.Response[ErasuresBody], error) {
			return a.listErasures(ctx, false)
		})
	route.Add(r, route.Route{Pattern: "POST /v1/erasures", Rule: access.OperatorsOnly,
		ID: "finish-erasures", Summary: "Have every replica sweep its files now if an erasure asks for it, and say how far it is; asking again changes nothing"},
		func(ctx context.Context, _ *struct{}) (*route.Response[ErasuresBody], error) {
			return a.listErasures(ctx, true)
		})
}

// ErasuresBody is each replica's progress with the latest erasure.
type ErasuresBody struct {
	Done     bool          `json:"done" doc:"whether every replica has swept its files since the last erasure, and all answer"`
	Replicas []erasureBody `json:"replicas"`
}

type erasureBody struct {
	Node    string `json:"node"`
	Group   int    `json:"group"`
	Replica string `json:"replica,omitempty" doc:"id of the node's replica"`
	State   string `json:"state" enum:"none,pending,undelivered,sweeping,done,unknown" doc:"undelivered: records or messages from before it are not acknowledged yet, or it has steps left"`
	Entry   uint64 `json:"entry,omitempty" doc:"of the group's log, that the last erasure came with"`
	Erased  string `json:"erased,omitempty" format:"date-time" doc:"log time of that entry"`
	Done    string `json:"done,omitempty" format:"date-time" doc:"when the files were swept"`
	Why     string `json:"why,omitempty" doc:"why nothing is known of the replica, or what its sweep waits for"`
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
