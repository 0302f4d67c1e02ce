package clusterapi

import (
	"context"
	"math"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/state"
)

type activityInput struct {
	After string `query:"after" doc:"only points later than this time, in RFC 3339" example:"2026-11-20T18:30:00Z"`
}

type activityBody struct {
	Node        string          `json:"node"`
	StepSeconds int             `json:"step_seconds"`
	Points      []activityPoint `json:"points" doc:"oldest first; there are none from before the node was started"`
}

type activityPoint struct {
	Time        time.Time `json:"time" doc:"end of the step"`
	Events      float64   `json:"events" doc:"input events per second, in the whole cluster"`
	Decisions   float64   `json:"decisions" doc:"records that decide an order, per second"`
	Records     float64   `json:"records" doc:"output records of all types per second"`
	DeadLetters float64   `json:"dead_letters" doc:"per second"`
	ApplyP50US  int64     `json:"apply_p50_us,omitempty" doc:"median time from the arrival of a Kafka fetch or an API event until it is replicated and applied, in the groups that this node leads; absent if there was none"`
	ApplyP99US  int64     `json:"apply_p99_us,omitempty" doc:"99th percentile of the same"`
}

func (a *statusAPI) getActivity(ctx context.Context, in *activityInput) (*route.Response[activityBody], error) {
	var after state.Time
	if err := route.ReadTimeBound("after", in.After, &after); err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, err.Error())
	}
	s, err := a.cluster.Status(ctx)
	if err != nil {
		return nil, problem.Of("status", err)
	}
	body := activityBody{Node: s.Node, StepSeconds: int(connectors.ActivityStep / time.Second), Points: []activityPoint{}}
	if reader, ok := a.cluster.(connectors.ActivityReader); ok {
		for _, step := range reader.ReadActivity() {
			if p := pointOf(step); state.TimeOf(p.Time) > after {
				body.Points = append(body.Points, p)
			}
		}
	}
	return &route.Response[activityBody]{Index: backend.AppliedOf(s), Body: body}, nil
}

func pointOf(step connectors.Activity) activityPoint {
	round := func(rate float64) float64 { return math.Round(rate*100) / 100 }
	records := 0.0
	for _, rate := range step.Records {
		records += rate
	}
	return activityPoint{Time: step.End.UTC().Truncate(time.Millisecond), Events: round(step.Events), Records: round(records),
		Decisions: round(step.Records["allocation.decided"] + step.Records["allocation.failed"]), DeadLetters: round(step.DeadLetters),
		ApplyP50US: step.ApplyP50.Microseconds(), ApplyP99US: step.ApplyP99.Microseconds()}
}
