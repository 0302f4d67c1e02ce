package httpapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
)

// registerRepairs adds the routes that resolve a halt, lost progress or a wrong clock, and the pause.
func (a *api) registerRepairs() {
	addTypedRoute(a, http.MethodPost, "/v1/cluster/repair-progress", "repair-progress", "Begin the progress in Kafka anew where it is lost", a.repairProgress)
	addTypedRoute(a, http.MethodPost, "/v1/cluster/accept-clock", "accept-clock", "Have log time follow the leaders' wall clocks, forward or back", a.acceptClock)
	addTypedRoute(a, http.MethodPost, "/v1/cluster/pause", "pause", "Stop deciding and deliver what was decided, or go on", a.pauseCluster)
	addTypedRoute(a, http.MethodPost, "/v1/cluster/skip", "skip", "Step over the message that halts a group", a.skipMessage)
}

type repairAnswerBody struct {
	Repaired []int `json:"repaired" doc:"groups whose progress was lost and is begun anew"`
}

type clockAnswerBody struct {
	Groups []clockChangeBody `json:"groups"`
}

type clockChangeBody struct {
	Group int    `json:"group"`
	From  string `json:"from" format:"date-time" doc:"log time before"`
	To    string `json:"to" format:"date-time" doc:"the leader's wall clock"`
}

func (a *api) repairProgress(ctx context.Context, _ *struct{}) (*response[repairAnswerBody], error) {
	return runRepair(ctx, a, "repair of progress", func(r connectors.Repairer) (repairAnswerBody, error) {
		repaired, err := r.RepairProgress(ctx)
		return repairAnswerBody{Repaired: append([]int{}, repaired...)}, err
	})
}

func (a *api) acceptClock(ctx context.Context, _ *struct{}) (*response[clockAnswerBody], error) {
	return runRepair(ctx, a, "accepting the clock", func(r connectors.Repairer) (body clockAnswerBody, err error) {
		changes, err := r.AcceptClock(ctx)
		for _, c := range changes {
			body.Groups = append(body.Groups, clockChangeBody{c.Group, timeText(c.From), timeText(c.To)})
		}
		return body, err
	})
}

// runRepair calls repair, if the cluster is a [connectors.Repairer].
func runRepair[B any](ctx context.Context, a *api, what string, repair func(connectors.Repairer) (B, error)) (*response[B], error) {
	r, ok := a.cfg.Cluster.(connectors.Repairer)
	if !ok {
		return nil, newProblem(http.StatusConflict, codeRefused, what+" is not offered by this cluster")
	}
	body, err := repair(r)
	if err != nil {
		return nil, problemOfAdmin(what, err)
	}
	return respondWithIndex(ctx, a, what+" is done; status", body)
}

type skipInput struct {
	Body struct {
		Group   int    `json:"group" minimum:"0"`
		Index   uint64 `json:"index" minimum:"1" doc:"entry that halts the group"`
		Message uint64 `json:"message" doc:"message in the entry, from 0"`
	}
}

type skipAnswerBody struct {
	Skipped bool `json:"skipped"`
}

func (a *api) skipMessage(ctx context.Context, in *skipInput) (*response[skipAnswerBody], error) {
	if err := a.cfg.Cluster.Skip(ctx, in.Body.Group, in.Body.Index, in.Body.Message); err != nil {
		return nil, problemOfCommand("skip", err)
	}
	return respondWithIndex(ctx, a, "skip is done; status", skipAnswerBody{Skipped: true})
}
