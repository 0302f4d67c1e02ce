package node

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/ingest"
)

// kafkaFailover is the part of a node's API that continues after Kafka, or some of its records, were lost.
type kafkaFailover struct {
	inputMover *ingest.InputMover
	switcher   *ingest.Switcher
}

var _ connectors.KafkaSwitcher = (*Node)(nil)

// SwitchKafka implements [connectors.KafkaSwitcher].
func (f *kafkaFailover) SwitchKafka(ctx context.Context, q connectors.SwitchRequest) (connectors.SwitchReport, error) {
	return f.switcher.SwitchKafka(ctx, q)
}

// AcceptGaps implements [connectors.KafkaSwitcher].
func (f *kafkaFailover) AcceptGaps(ctx context.Context, topics []string, dryRun bool) ([]connectors.Gap, error) {
	return f.inputMover.AcceptGaps(ctx, topics, dryRun)
}
