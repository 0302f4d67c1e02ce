package node

import (
	"context"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/metrics"
)

// activity keeps the rates and latencies of the last hour. It only samples what is counted anyway.
type activity struct {
	cfg       *Config
	replicas  *replicas
	readiness *readiness

	mu    sync.Mutex // guards steps
	steps []connectors.Activity
}

type activitySample struct {
	metrics.Totals
	at     time.Time
	events int64
}

// run begins when the node is first ready, because a replica that starts counts old events. It goes on
// whatever comes, since a follower under heavy load is often not ready.
func (a *activity) run(ctx context.Context) {
	if a.readiness.awaitReady(ctx) != nil {
		return // only because ctx has ended
	}
	for {
		before, ok := a.takeSample(ctx)
		if !sleep(ctx, connectors.ActivityStep) {
			return
		}
		if after, stillOK := a.takeSample(ctx); ok && stillOK {
			a.recordStep(before, after)
		}
	}
}

func (a *activity) takeSample(ctx context.Context) (s activitySample, ok bool) {
	for _, slot := range a.replicas.slots {
		g := slot.group()
		if g == nil || !g.IsVoter() { // it is being replaced
			return s, false
		}
		status, err := g.Status(ctx)
		if err != nil || status.Outcomes == nil { // the node or the replica is stopping
			return s, false
		}
		for _, o := range status.Outcomes {
			s.events += o.Applied + o.Duplicates + o.DeadLetters + o.Ignored
		}
	}
	var err error
	if s.Totals, err = a.cfg.Metrics.ReadTotals(); err != nil {
		a.cfg.Log.Warn("activity is not sampled", "err", err)
	}
	s.at = time.Now()
	return s, err == nil
}

func (a *activity) recordStep(before, after activitySample) {
	seconds := after.at.Sub(before.at).Seconds()
	step := connectors.Activity{End: after.at, Records: map[string]float64{},
		Events: float64(max(0, after.events-before.events)) / seconds, DeadLetters: (after.DeadLetters - before.DeadLetters) / seconds,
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

func (a *activity) listSteps() []connectors.Activity {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.steps)
}
