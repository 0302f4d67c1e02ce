package httpapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/core"
)

// outcomeDismissed replaces the core's "applied", which would suggest that the event was applied.
const outcomeDismissed = "dismissed"

type dismissalBody struct {
	Outcome string `json:"outcome" enum:"dismissed,refused" doc:"whether the dead letter was dismissed"`
	Code    string `json:"code,omitempty" doc:"why the dismissal was rejected, such as dead_letter_unknown, erasure_unfinished, paused or feature_level_needed"`
	Detail  string `json:"detail,omitempty" doc:"human-readable explanation of the code"`
}

type dismissInput struct {
	Body struct {
		Code  string `json:"code" minLength:"1" doc:"the code of the dead letters to dismiss"`
		After string `json:"after,omitempty" doc:"cursor: the value of next from the previous response; omit it to start a new run"`
		Limit int    `json:"limit,omitempty" minimum:"1" maximum:"1000" default:"200" doc:"maximum page size; a page also ends after about two seconds"`
	}
}

type dismissPageBody struct {
	Outcomes []dismissCount `json:"outcomes" doc:"outcome counts for this page"`
	Total    int            `json:"total" doc:"dead letters in the whole run; a dead letter that is deleted before its turn gets no outcome"`
	Complete bool           `json:"complete" doc:"false if there were too many dead letters to count in time; the run then covers only the oldest"`
	Next     string         `json:"next,omitempty" doc:"cursor to pass as after; absent when the run has ended"`
}

type dismissCount struct {
	Outcome string `json:"outcome" enum:"dismissed,refused,unknown" doc:"unknown means that the cluster did not confirm the dismissal"`
	Code    string `json:"code,omitempty" doc:"why the dismissal was rejected"`
	Count   int    `json:"count" doc:"the number of dead letters with this outcome and code"`
}

// findDismissal returns the cluster's function that dismisses one dead letter.
func (a *deadLetterAPI) findDismissal() (letterAction, error) {
	dismisser, ok := a.Cluster.(connectors.Dismisser)
	if !ok {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused,
			"this cluster does not support dismissing dead letters")
	}
	return func(ctx context.Context, id string) (connectors.Reply, error) {
		reply, err := dismisser.DismissLetter(ctx, id)
		if reply.Outcome == core.OutcomeApplied {
			reply.Outcome = outcomeDismissed
		}
		return reply, err
	}, nil
}

func (a *deadLetterAPI) dismissLetter(ctx context.Context, in *deadLetterInput) (*route.Response[dismissalBody], error) {
	dismiss, err := a.findDismissal()
	if err != nil {
		return nil, err
	}
	reply, err := dismiss(ctx, in.ID)
	if err != nil {
		return nil, problem.OfCommand("dismiss "+in.ID, err)
	}
	body := dismissalBody{Outcome: reply.Outcome, Code: reply.Code, Detail: reply.Detail}
	return &route.Response[dismissalBody]{Index: reply.Index, Body: body}, nil
}

func (a *deadLetterAPI) dismissPage(ctx context.Context, in *dismissInput) (*route.Response[dismissPageBody], error) {
	dismiss, err := a.findDismissal()
	if err != nil {
		return nil, err
	}
	page, err := a.runPage(ctx, (*redriveInput)(in), dismiss)
	if err != nil {
		return nil, err
	}
	outcomes := route.MapBodies(page.Body.Outcomes, func(c redriveCount) dismissCount { return dismissCount(c) })
	body := dismissPageBody{Outcomes: outcomes, Total: page.Body.Total, Complete: page.Body.Complete, Next: page.Body.Next}
	return &route.Response[dismissPageBody]{Index: page.Index, Body: body}, nil
}
