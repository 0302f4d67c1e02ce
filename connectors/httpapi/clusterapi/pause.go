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
		Undo bool `json:"undo,omitempty" doc:"end the pause"`
	}
}

// PauseAnswerBody is the response of POST /v1/cluster/pause.
type PauseAnswerBody struct {
	Groups []pauseProgressBody `json:"groups" doc:"the cluster is at rest once two answers in a row are equal and count nothing"`
}

type pauseProgressBody struct {
	Group         int    `json:"group"`
	Applied       uint64 `json:"applied" doc:"index of the leader's last entry"`
	OutboxRecords int    `json:"outbox_records" doc:"not known to be in Kafka"`
	LaneMessages  int    `json:"lane_messages" doc:"not known to be applied by other groups"`
}

func (a *adminAPI) pauseCluster(ctx context.Context, in *pauseInput) (*route.Response[PauseAnswerBody], error) {
	p, ok := a.cluster.(connectors.Pauser)
	if !ok {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused, "a pause is not offered by this cluster")
	}
	groups, err := p.SetPaused(ctx, !in.Body.Undo)
	if err != nil {
		return nil, problemOfAdmin("pause", err)
	}
	var body PauseAnswerBody
	for _, g := range groups {
		body.Groups = append(body.Groups, pauseProgressBody(g))
	}
	return backend.RespondWithIndex(ctx, a.cluster, "pause is done; status", body)
}
