package httpapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
)

const erasuresPath = "/v1/erasures"

type erasuresAnswer struct {
	Index uint64 `header:"Anabranch-Index" doc:"log index that the answer is good for"`
	Body  erasuresBody
}

type erasuresBody struct {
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
	Why     string `json:"why,omitempty" doc:"why nothing is known of the replica"`
}

func (a *api) registerErasures() {
	register(a, http.MethodGet, erasuresPath, "list-erasures", "How far every replica is with the last erasure: rows go at once, this is about the files they stood in",
		func(ctx context.Context, _ *struct{}) (*erasuresAnswer, error) { return a.erasures(ctx, false) })
	register(a, http.MethodPost, erasuresPath, "finish-erasures", "Have every replica sweep its files now if an erasure asks for it, and say how far it is; asking again changes nothing",
		func(ctx context.Context, _ *struct{}) (*erasuresAnswer, error) { return a.erasures(ctx, true) })
}

func (a *api) erasures(ctx context.Context, now bool) (*erasuresAnswer, error) {
	list, err := a.cfg.Cluster.Erasures(ctx, now)
	if err != nil {
		return nil, problemOf("erasures", err)
	}
	out := &erasuresAnswer{Body: erasuresBody{Done: true, Replicas: []erasureBody{}}}
	for _, e := range list {
		b := erasureBody{Node: e.Node, Group: e.Group, Replica: e.Replica, State: e.State, Entry: e.Index,
			Erased: timeText(e.Erased), Done: timeText(e.Done), Why: e.Unreachable}
		out.Body.Done = out.Body.Done && (e.State == connectors.ErasureDone || e.State == connectors.ErasureNone)
		out.Body.Replicas = append(out.Body.Replicas, b)
	}
	out.Index, err = a.applied(ctx)
	if err != nil {
		return nil, problemOf("status", err)
	}
	return out, nil
}
