package clusterapi

import (
	"context"
	"math"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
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
	StepSeconds int             `json:"step_seconds"` // the seconds between two data points
	Points      []activityPoint `json:"points" doc:"data points since the node started, oldest first"`

	Resources []resourcePoint `json:"resources,omitempty" doc:"this node's resource usage, oldest first; returned only if the token may read /v1/cluster"`
}

type resourcePoint struct {
	Time              time.Time `json:"time"` // the time of the data point
	BusyCores         float64   `json:"busy_cores" doc:"CPU time of the process, in seconds per second"`
	Cores             float64   `json:"cores" doc:"CPU cores that the process may use"`
	MemoryBytes       int64     `json:"memory_bytes,omitempty" doc:"resident memory; absent if the operating system does not report it"`
	MemoryLimitBytes  int64     `json:"memory_limit_bytes,omitempty" doc:"memory limit of the cgroup; absent if there is no limit"`
	DiskFreeBytes     int64     `json:"disk_free_bytes" doc:"free space on the file system of the data directory"`
	DiskSizeBytes     int64     `json:"disk_size_bytes,omitempty" doc:"size of that file system; absent if the operating system does not report it"`
	ArchiveLagSeconds *float64  `json:"archive_lag_seconds,omitempty" doc:"the longest archive lag of any group; absent without an archive"`
}

type activityPoint struct {
	Time        time.Time `json:"time" doc:"end of the interval"`
	Events      float64   `json:"events" doc:"input events per second, in the whole cluster"`
	Decisions   float64   `json:"decisions" doc:"order decisions per second"`
	Records     float64   `json:"records" doc:"output records of all types per second"`
	DeadLetters float64   `json:"dead_letters" doc:"dead letters per second"`
	ApplyP50US  int64     `json:"apply_p50_us,omitempty" doc:"median time from the arrival of a Kafka fetch or an API event until it is replicated and applied, in the groups that this node leads; absent if there was no input"`
	ApplyP99US  int64     `json:"apply_p99_us,omitempty" doc:"99th percentile of the latency that apply_p50_us measures"`
}

func (a *adminAPI) getActivity(ctx context.Context, in *activityInput) (*route.Response[activityBody], error) {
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
	if access.CallerOf(ctx).CheckRule("resources", access.OperatorsOnly) == nil {
		body.Resources = a.listResources(after)
	}
	return &route.Response[activityBody]{Index: backend.AppliedOf(s), Body: body}, nil
}

func (a *adminAPI) listResources(after state.Time) (points []resourcePoint) {
	reader, ok := a.cluster.(connectors.ResourceReader)
	if !ok {
		return nil
	}
	for _, s := range reader.ReadResources() {
		p := resourcePoint{Time: s.Time.UTC().Truncate(time.Millisecond), BusyCores: math.Round(s.BusyCores*1000) / 1000, Cores: s.Cores,
			MemoryBytes: s.MemoryBytes, MemoryLimitBytes: s.MemoryLimitBytes, DiskFreeBytes: s.DiskFreeBytes, DiskSizeBytes: s.DiskSizeBytes}
		if s.HasArchive {
			p.ArchiveLagSeconds = new(float64(s.ArchiveLag.Milliseconds()) / 1000)
		}
		if state.TimeOf(p.Time) > after {
			points = append(points, p)
		}
	}
	return points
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
