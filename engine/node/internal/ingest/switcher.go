package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
)

// Switcher moves the cluster to a mirror of its Kafka, on command. It first plans everything, then has the groups'
// leaders fill the gaps in the output topics, and then resumes the inputs.
//
// It stores nothing. Each step is skipped for the groups and partitions that have taken it, so an interrupted switch is
// finished by another command, on any node.
type Switcher struct {
	cfg       *config.Config
	dir       *datadir.Directory
	transport *rpc.Transport
	inputs    *InputMover
	outputs   *OutputMover

	queue chan *switchJob // to Run; it has room for the one job that is not done

	mu   sync.Mutex // guards last
	last *switchJob
}

// switchJob outlasts the requests that wait for it, because a switch may take longer than a request may.
type switchJob struct {
	request connectors.SwitchRequest
	done    chan struct{}
	report  connectors.SwitchReport // these are set before done is closed
	err     error
}

// NewSwitcher returns the switcher of a node. Nothing runs before [Switcher.Run].
func NewSwitcher(
	cfg *config.Config, dir *datadir.Directory, transport *rpc.Transport, inputs *InputMover, outputs *OutputMover,
) *Switcher {
	return &Switcher{cfg: cfg, dir: dir, transport: transport, inputs: inputs, outputs: outputs, queue: make(chan *switchJob, 1)}
}

const (
	switchTimeout = time.Hour
	// switchPatience is how long one request waits for the job.
	switchPatience = 5 * time.Second
	// mirrorSilence is how long a mirror must copy nothing to count as stopped.
	mirrorSilence = 2 * time.Second
)

// Run carries out switches, one at a time, until ctx ends.
func (sw *Switcher) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-sw.queue:
			bounded, cancel := context.WithTimeout(ctx, switchTimeout)
			job.report, job.err = sw.runSwitch(bounded, &job.request)
			cancel()
			close(job.done)
		}
	}
}

// SwitchKafka implements [connectors.KafkaSwitcher].
func (sw *Switcher) SwitchKafka(ctx context.Context, q connectors.SwitchRequest) (connectors.SwitchReport, error) {
	job, err := sw.findOrStartJob(q)
	if err != nil {
		return connectors.SwitchReport{}, err
	}
	patience := switchPatience
	if deadline, ok := ctx.Deadline(); ok {
		patience = min(patience, time.Until(deadline)/2)
	}
	select {
	case <-job.done:
		return job.report, job.err
	case <-time.After(patience):
		return connectors.SwitchReport{}, nil
	case <-ctx.Done():
		return connectors.SwitchReport{}, ctx.Err()
	}
}

func (sw *Switcher) findOrStartJob(q connectors.SwitchRequest) (*switchJob, error) {
	sw.mu.Lock()
	defer sw.mu.Unlock()
	if last := sw.last; last != nil {
		before := &last.request
		if before.ID == q.ID {
			if before.DryRun != q.DryRun || !slices.Equal(before.Resend, q.Resend) || !maps.Equal(before.Starts, q.Starts) {
				return nil, fmt.Errorf("the id %q was used for a different request", q.ID)
			}
			return last, nil
		}
		select {
		case <-last.done:
		default:
			return nil, fmt.Errorf("another switch is still running on node %s; try again when it has ended", sw.cfg.ID)
		}
	}
	sw.last = &switchJob{request: q, done: make(chan struct{})}
	sw.queue <- sw.last
	return sw.last, nil
}

func (sw *Switcher) runSwitch(ctx context.Context, q *connectors.SwitchRequest) (report connectors.SwitchReport, err error) {
	m, err := openMirror(sw.cfg)
	if err != nil {
		return report, err
	}
	defer m.close()
	if sw.inputs.replicas.HighestLevel() < feature.KafkaFailover {
		return report, errNeedsFailoverLevel
	}
	if report.Cluster, report.Warnings, err = sw.compareClusters(ctx); err != nil {
		return report, err
	}
	outputs, err := sw.outputs.planSwitch(ctx, m, q.Resend)
	if err != nil {
		return report, err
	}
	report.Groups = outputs.groups
	inputs, isWritten, err := sw.planInputs(ctx, m, outputs, q.Starts)
	switch {
	case err != nil:
		return report, err
	case isWritten && !q.DryRun:
		return report, errMirrorRuns
	case isWritten:
		report.Warnings = append(report.Warnings, errMirrorRuns.Error())
	}
	report.Inputs, report.Warnings = inputs.listInputs(), append(report.Warnings, inputs.warnings...)
	if len(report.Inputs) > 0 && len(outputs.groups) == 0 {
		report.Warnings = append(report.Warnings, "all groups already deliver to this Kafka, so no output was compared or resent")
	}
	answers, err := sw.outputs.switchGroups(ctx, outputs, q.DryRun, inputs.hasMoves)
	if err != nil {
		return report, err
	}
	report.Outputs = sw.outputs.sumAnswers(outputs, answers)
	report.Warnings = append(report.Warnings, outputs.describeOlderGaps(answers, report.Outputs)...)
	if !q.DryRun {
		sw.logInputs(report.Inputs)
		if err := sw.inputs.applyPlan(ctx, inputs); err != nil {
			return report, err
		}
	}
	report.Done = true
	return report, nil
}

// logInputs keeps what producers need to know, because the caller may be gone, and a repeated command has no report.
func (sw *Switcher) logInputs(inputs []connectors.ResumedInput) {
	var lines []string
	for _, in := range inputs {
		if in.CompleteThrough > 0 {
			lines = append(lines, fmt.Sprintf("%s/%d %s", in.Topic, in.Partition, in.CompleteThrough))
		}
	}
	if len(lines) > 0 {
		sw.cfg.Log.Warn("switching the inputs to a mirror; producers must resend later records", "complete_through", lines)
	}
}

var errMirrorRuns = errors.New("records are still being copied to this Kafka cluster: stop the mirror first, " +
	"because it could copy records that were resent or already applied")

// planInputs also reports whether the mirror is still running. It is if applied records still arrive in an input
// topic, or if an output topic grows although no group delivers to it.
func (sw *Switcher) planInputs(
	ctx context.Context, m *mirrorReader, outputs *outputPlan, starts map[string]string,
) (plan *inputPlan, isWritten bool, err error) {
	first, err := sw.inputs.planSwitch(ctx, m, starts)
	if err != nil {
		return nil, false, err
	}
	var watched []string
	if len(outputs.groups) == sw.cfg.Groups {
		watched = slices.Collect(maps.Keys(outputs.topics))
	}
	if len(watched) == 0 && !first.hasOpenEnds() {
		return first, false, nil
	}
	if isWritten, err = m.watchGrowth(ctx, watched, mirrorSilence); err != nil {
		return nil, false, err
	}
	if plan, err = sw.inputs.planSwitch(ctx, m, starts); err != nil {
		return nil, false, err
	}
	return plan, isWritten || !plan.hasSameOffsets(first), nil
}

// compareClusters returns the id of the Kafka cluster that all nodes reach. A node that still reads the old cluster
// would move the positions that the plan is made of.
func (sw *Switcher) compareClusters(ctx context.Context) (cluster string, warnings []string, err error) {
	own, err := sw.serveCluster(ctx, nil)
	if err != nil {
		return "", nil, err
	}
	for _, member := range sw.dir.Identity().Members {
		if member.ID == sw.cfg.ID {
			continue
		}
		bounded, cancel := context.WithTimeout(ctx, rpc.ContactTimeout)
		theirs, err := rpc.CallNode[clusterAnswer](bounded, sw.transport, member.ID, callKafkaCluster, &rpc.Empty{})
		cancel()
		switch {
		case err != nil:
			warnings = append(warnings, fmt.Sprintf("it is not known which Kafka node %s reaches (%v): "+
				"check its kafka.brokers", member.ID, err))
		case theirs.ID != own.ID:
			return "", nil, fmt.Errorf("node %s reaches the Kafka cluster %s, and node %s reaches %s: "+
				"set the same kafka.brokers on every node, and restart them",
				sw.cfg.ID, cmp.Or(own.ID, "without an id"), member.ID, cmp.Or(theirs.ID, "one without an id"))
		}
	}
	return own.ID, warnings, nil
}

func (sw *Switcher) serveCluster(ctx context.Context, _ *rpc.Empty) (*clusterAnswer, error) {
	m, err := openMirror(sw.cfg)
	if err != nil {
		return nil, err
	}
	defer m.close()
	a := &clusterAnswer{}
	if identifier, ok := m.fetcher.(connectors.ClusterIdentifier); ok {
		a.ID, err = identifier.IdentifyCluster(ctx)
	}
	return a, err
}

type clusterAnswer struct {
	ID string `v:"id"`
}
