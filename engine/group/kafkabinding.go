package group

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// kafkaBinder records in the log what a later switch to a mirror needs, as soon as the feature level allows: the
// Kafka cluster, the resend window, and when partitions without a bookmark were at their end. It belongs to the
// leadership's steps.
type kafkaBinder struct {
	sink     *sinkWorker
	reached  string           // the id of the cluster on which delivery has opened, until that is recorded
	window   *core.Control    // nil unless the window has to be set
	unmarked []core.Partition // have neither a bookmark nor such a time
}

// errKafkaSwitched ends a leadership, so that the next one reads its delivery state from the log.
var errKafkaSwitched = errors.New("delivery has switched to another Kafka cluster")

func newKafkaBinder(cfg *Config, c *core.Core, sink *sinkWorker) kafkaBinder {
	b := kafkaBinder{sink: sink}
	if cluster := core.KafkaBindingOf(c).Cluster; cluster != "" {
		sink.cluster.Store(&cluster)
	}
	window := state.Time(cfg.ResendWindow.Microseconds())
	if cfg.Core.Clock == core.ClockReplay { // log time would not say how long ago a record was delivered
		window = 0
	}
	if window != core.ResendWindowOf(c) {
		b.window = &core.Control{Kind: core.ControlResend, To: int64(window)}
	}
	return b
}

// noteOpened takes the id of the cluster on which delivery has opened, or "".
func (b *kafkaBinder) noteOpened(cluster string) {
	if cluster != "" && b.sink.cluster.Load() == nil {
		b.reached = cluster
	}
}

// notePartitions takes the group's open partitions.
func (b *kafkaBinder) notePartitions(partitions []core.PartitionState) {
	b.unmarked = nil
	for _, p := range partitions {
		if p.Next > 0 && p.ReadAt == 0 {
			b.unmarked = append(b.unmarked, p.Partition)
		}
	}
}

func (b *kafkaBinder) queueControls(machines *leader.Leadership, now state.Time) {
	proposer := machines.Proposer
	if b.window == nil && b.reached == "" && len(b.unmarked) == 0 || proposer.Level() < feature.KafkaFailover {
		return
	}
	if b.window != nil {
		proposer.QueueControl(b.window)
	}
	if b.reached != "" {
		b.sink.cluster.Store(new(b.reached))
		proposer.QueueControl(&core.Control{Kind: core.ControlBind, Kafka: &core.KafkaSwitch{Cluster: b.reached}})
	}
	b.window, b.reached = nil, ""
	b.unmarked = slices.DeleteFunc(b.unmarked, func(p core.Partition) bool {
		s := machines.Intake.Source(p)
		if s == nil || !s.IsAtEndNow(now) {
			return false
		}
		proposer.QueueControl(&core.Control{Kind: core.ControlAtEnd, Partition: &p, From: s.NextOffset(), To: int64(now)})
		return true
	})
}

// identifyCluster returns the id of the Kafka cluster that a sink reaches, or "" if the sink can't tell.
func identifyCluster(ctx context.Context, sink connectors.Sink) (string, error) {
	if identifier, ok := sink.(connectors.ClusterIdentifier); ok {
		return identifier.IdentifyCluster(ctx)
	}
	return "", nil
}

// checkCluster returns the id of the Kafka cluster that the sink reaches, unless that is not the one that the group
// delivers to. A mirror has copies of the progress records, but they don't describe its output topics.
func (s *sinkWorker) checkCluster(ctx context.Context) (string, error) {
	found, err := identifyCluster(ctx, s.sink)
	if bound := s.cluster.Load(); err == nil && bound != nil && found != *bound {
		return "", fmt.Errorf("%w: the brokers have the cluster id %s, but earlier records were delivered to %s",
			connectors.ErrKafkaReplaced, found, *bound)
	}
	return found, err
}

// openSink checks the cluster while the sink opens, so that a new leader waits for no further connection. Opening
// writes no record.
func (s *sinkWorker) openSink(ctx context.Context, from int64, r *sinkResult) {
	var check sync.WaitGroup
	var cluster string
	var checkErr error
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	check.Go(func() {
		if cluster, checkErr = s.checkCluster(ctx); errors.Is(checkErr, connectors.ErrKafkaReplaced) {
			cancel() // a mirror's open transactions may hold the opening up
		}
	})
	r.progress, r.err = s.sink.Open(ctx, from)
	check.Wait()
	isReplaced := errors.Is(checkErr, connectors.ErrKafkaReplaced)
	switch {
	case checkErr == nil && r.err == nil:
		r.cluster = cluster
	case isReplaced, checkErr != nil && (r.err == nil || errors.Is(r.err, connectors.ErrProgressLost)):
		r.err = checkErr
		s.sink.Close()
	}
}
