package monitor

import (
	"context"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/cluster"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/internal/lib/wait"
)

// Activity keeps the rates of the cluster and the latencies of this node, of the last hour. It only samples what is counted anyway.
type Activity struct {
	cfg       *config.Config
	suppliers *rpc.Suppliers
	summaries *ingest.Summaries
	readiness *cluster.Readiness

	mu    sync.Mutex // guards steps
	steps []connectors.Activity
}

// NewActivity returns an activity without samples. Nothing runs before [Activity.Run].
func NewActivity(cfg *config.Config, suppliers *rpc.Suppliers, summaries *ingest.Summaries, readiness *cluster.Readiness) *Activity {
	return &Activity{cfg: cfg, suppliers: suppliers, summaries: summaries, readiness: readiness}
}

type activitySample struct {
	metrics.Totals
	at     time.Time
	events int64
}

// Run begins when the node is first ready, because a replica that starts counts old events. It goes on
// whatever comes, since a follower under heavy load is often not ready.
func (a *Activity) Run(ctx context.Context) {
	if a.readiness.AwaitReady(ctx) != nil {
		return // only because ctx has ended
	}
	for {
		nodes := make([]string, a.cfg.Groups) // each node counts from its own start, so both samples ask the same
		for id := range nodes {
			nodes[id] = a.suppliers.ChooseNode(id)
		}
		before, ok := a.takeSample(ctx, nodes)
		if !wait.Sleep(ctx, connectors.ActivityStep) {
			return
		}
		if after, stillOK := a.takeSample(ctx, nodes); ok && stillOK {
			a.recordStep(before, after)
		}
	}
}

// takeSample asks a node for each group.
func (a *Activity) takeSample(ctx context.Context, nodes []string) (s activitySample, ok bool) {
	var err error
	if s.Totals, err = a.cfg.Metrics.ReadTotals(func(id int) bool { return nodes[id] == a.cfg.ID }); err != nil {
		a.cfg.Log.Warn("activity is not sampled", "err", err)
		return s, false
	}
	for id, node := range nodes {
		one, err := a.summaries.FetchCounts(ctx, node, id)
		if err != nil { // the replica is being replaced or has left, or its node is gone
			return s, false
		}
		s.events += one.Events
		for recordType, count := range one.Records {
			s.Records[recordType] += float64(count)
		}
		s.DeadLetters += float64(one.DeadLetters)
	}
	s.at = time.Now()
	return s, true
}

func (a *Activity) recordStep(before, after activitySample) {
	seconds := after.at.Sub(before.at).Seconds()
	step := connectors.Activity{End: after.at, Records: map[string]float64{},
		Events: float64(max(0, after.events-before.events)) / seconds, DeadLetters: max(0, after.DeadLetters-before.DeadLetters) / seconds,
		ApplyP50: after.EstimateLatency(before.Totals, 0.5), ApplyP99: after.EstimateLatency(before.Totals, 0.99)}
	for name, count := range after.Records {
		if count > before.Records[name] {
			step.Records[name] = (count - before.Records[name]) / seconds
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.steps = append(a.steps, step)
	for step.End.Sub(a.steps[0].End) >= time.Hour {
		a.steps = a.steps[1:]
	}
}

// ListSteps returns the steps of the last hour, the oldest first.
func (a *Activity) ListSteps() []connectors.Activity {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.steps)
}
