package clusterapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

type pauseInput struct {
	Body struct {
		Undo bool `json:"undo,omitempty" doc:"resume processing"`
	}
}

// PauseAnswerBody is the response of POST /v1/cluster/pause.
type PauseAnswerBody struct {
	Groups []pauseProgressBody `json:"groups" doc:"progress by group; the pause is complete when two consecutive responses are equal and have no outbox records or lane messages"`
}

type pauseProgressBody struct {
	Group         int    `json:"group"`
	Applied       uint64 `json:"applied" doc:"index of the leader's last entry"`
	OutboxRecords int    `json:"outbox_records" doc:"output records that Kafka has not confirmed"`
	LaneMessages  int    `json:"lane_messages" doc:"messages that other groups have not confirmed"`
}

func (a *adminAPI) pauseCluster(ctx context.Context, in *pauseInput) (*route.Response[PauseAnswerBody], error) {
	p, ok := a.cluster.(connectors.Pauser)
	if !ok {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused, "this cluster does not support pausing")
	}
	groups, err := p.SetPaused(ctx, !in.Body.Undo)
	if err != nil {
		return nil, problemOfAdmin("pause", err)
	}
	var body PauseAnswerBody
	for _, g := range groups {
		body.Groups = append(body.Groups, pauseProgressBody(g))
	}
	return backend.RespondWithIndex(ctx, a.cluster, "the request was applied, but the cluster status can't be read", body)
}
