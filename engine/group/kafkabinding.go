package group

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// kafkaBinder records a leadership's Kafka cluster and resend window in the log, as soon as the feature level allows.
// It belongs to the leadership's steps.
type kafkaBinder struct {
	isBound bool            // the log has a cluster id, or one is pending
	pending []*core.Control // waiting for the feature level
}

// errKafkaSwitched ends a leadership, so that the next one reads its delivery state from the log.
var errKafkaSwitched = errors.New("delivery has switched to another Kafka cluster")

func newKafkaBinder(cfg *Config, c *core.Core) kafkaBinder {
	b := kafkaBinder{isBound: c.KafkaBinding().Cluster != ""}
	window := state.Time(cfg.ResendWindow.Microseconds())
	if cfg.Core.Clock == core.ClockReplay { // log time would not say how long ago a record was delivered
		window = 0
	}
	if window != c.ResendWindow() {
		b.pending = append(b.pending, &core.Control{Kind: core.ControlResend, To: int64(window)})
	}
	return b
}

// noteOpened takes the id of the cluster on which delivery has opened.
func (b *kafkaBinder) noteOpened(cluster string) {
	if !b.isBound && cluster != "" {
		b.isBound = true
		b.pending = append(b.pending, &core.Control{Kind: core.ControlBind, Kafka: &core.KafkaSwitch{Cluster: cluster}})
	}
}

func (b *kafkaBinder) queueControls(p *leader.Proposer) {
	if len(b.pending) == 0 || p.Level() < feature.KafkaFailover {
		return
	}
	for _, control := range b.pending {
		p.QueueControl(control)
	}
	b.pending = nil
}

// identifyCluster returns the id of the Kafka cluster that a sink reaches, or "" if the sink can't tell.
func identifyCluster(ctx context.Context, sink connectors.Sink) (string, error) {
	if identifier, ok := sink.(connectors.ClusterIdentifier); ok {
		return identifier.IdentifyCluster(ctx)
	}
	return "", nil
}

// checkCluster precedes every opening of the sink. A mirror has copies of the progress records, but they don't
// describe its output topics.
func (s *sinkWorker) checkCluster(ctx context.Context) error {
	found, err := identifyCluster(ctx, s.sink)
	switch {
	case err != nil:
		return err
	case s.cluster != "" && found != s.cluster:
		return fmt.Errorf("%w: the brokers have the cluster id %s, but earlier records were delivered to %s",
			connectors.ErrKafkaReplaced, found, s.cluster)
	}
	s.reached = found
	return nil
}
