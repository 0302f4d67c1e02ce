package clusterapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// addRepairRoutes adds the routes that resolve a halt, lost progress or a wrong clock, and pause the cluster.
func (a *adminAPI) addRepairRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/repair-progress", Rule: access.OperatorsOnly,
		ID: "repair-progress", Summary: "Re-create lost delivery progress records in Kafka"}, a.repairProgress)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/accept-clock", Rule: access.OperatorsOnly,
		ID: "accept-clock", Summary: "Move log time forward or back to the leaders' wall clocks"}, a.acceptClock)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/pause", Rule: access.OperatorsOnly,
		ID: "pause", Summary: "Pause processing and deliver pending output, or resume processing"}, a.pauseCluster)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/skip", Rule: access.OperatorsOnly,
		ID: "skip", Summary: "Skip the message that has halted a group"}, a.skipMessage)
}

type repairAnswerBody struct {
	Repaired []int `json:"repaired" doc:"groups whose lost delivery progress was re-created"`
}

type clockAnswerBody struct {
	Groups []clockChangeBody `json:"groups"` // the change in each Raft group
}

type clockChangeBody struct {
	Group int    `json:"group"`
	From  string `json:"from" format:"date-time" doc:"log time before the change"`
	To    string `json:"to" format:"date-time" doc:"the leader's wall clock"`
}

func (a *adminAPI) repairProgress(ctx context.Context, _ *struct{}) (*route.Response[repairAnswerBody], error) {
	return runRepair(ctx, a, "repair of progress", func(r connectors.Repairer) (repairAnswerBody, error) {
		repaired, err := r.RepairProgress(ctx)
		return repairAnswerBody{Repaired: append([]int{}, repaired...)}, err
	})
}

func (a *adminAPI) acceptClock(ctx context.Context, _ *struct{}) (*route.Response[clockAnswerBody], error) {
	return runRepair(ctx, a, "accepting the clock", func(r connectors.Repairer) (body clockAnswerBody, err error) {
		changes, err := r.AcceptClock(ctx)
		for _, c := range changes {
			body.Groups = append(body.Groups, clockChangeBody{c.Group, timeText(c.From), timeText(c.To)})
		}
		return body, err
	})
}

// runRepair calls repair, if the cluster is a [connectors.Repairer].
func runRepair[B any](ctx context.Context, a *adminAPI, what string, repair func(connectors.Repairer) (B, error)) (*route.Response[B], error) {
	r, ok := a.cluster.(connectors.Repairer)
	if !ok {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused, what+" is not supported by this cluster")
	}
	body, err := repair(r)
	if err != nil {
		return nil, problemOfAdmin(what, err)
	}
	return backend.RespondWithIndex(ctx, a.cluster, what+" is done, but the cluster status can't be read", body)
}

type skipInput struct {
	Body struct {
		Group   int    `json:"group" minimum:"0"`
		Index   uint64 `json:"index" minimum:"1" doc:"index of the entry that has halted the group"`
		Message uint64 `json:"message" doc:"position of the message in the entry, starting at 0"`
	}
}

type skipAnswerBody struct {
	Skipped bool `json:"skipped"` // whether the entry was skipped
}

func (a *adminAPI) skipMessage(ctx context.Context, in *skipInput) (*route.Response[skipAnswerBody], error) {
	if err := a.cluster.Skip(ctx, in.Body.Group, in.Body.Index, in.Body.Message); err != nil {
		return nil, problem.OfCommand("skip", err)
	}
	return backend.RespondWithIndex(ctx, a.cluster,
		"the message was skipped, but the cluster status can't be read", skipAnswerBody{Skipped: true})
}
