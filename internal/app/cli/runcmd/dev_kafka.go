package runcmd

import (
	"context"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/topology"
)

// openKafka starts the embedded broker, or creates the plan's topics on the Kafka that
// --kafka names.
func (d *devSystem) openKafka(ctx context.Context, plan *topology.Plan) (err error) {
	if d.flags.kafka != "" {
		d.brokers = []string{d.flags.kafka}
		return ensureTopics(ctx, d.brokers, kafka.Delivery(d.flags.delivery), assembly.KafkaTopics(plan))
	}
	d.broker, err = embedded.Start(embedded.Config{DataDir: d.dir.BrokerDir(), Port: d.flags.kafkaPort, Topics: assembly.BrokerTopics(plan)})
	if err != nil {
		return err
	}
	d.deferClose(d.broker.Close)
	if d.flags.exactPort && d.broker.PortTaken() {
		return fmt.Errorf("--kafka-port %d is in use or not permitted; specify another port, or 0 for any free port",
			d.flags.kafkaPort)
	}
	d.brokers = []string{d.broker.Addr()}
	return nil
}

func (d *devSystem) watchBroker(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-d.broker.Failed():
		return d.broker.Err()
	}
}

func ensureTopics(ctx context.Context, brokers []string, delivery kafka.Delivery, topics []kafka.Topic) error {
	admin, err := kafka.NewAdmin(kafka.Config{Brokers: brokers, Delivery: delivery})
	if err != nil {
		return ui.Usagef("--kafka: %w", err)
	}
	defer admin.Close()
	reached, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if err := admin.Ping(reached); err != nil {
		return fmt.Errorf("broker %s: not reachable: %w; check --kafka, or omit the flag to use the embedded broker",
			brokers[0], err)
	}
	// A broker that has just started is slow to create topics.
	ctx, cancel = context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := admin.CheckBrokers(ctx, topics); err != nil {
		return fmt.Errorf("broker %s: %w", brokers[0], err)
	}
	if err := adoptPartitionCounts(ctx, admin, topics); err != nil {
		return fmt.Errorf("broker %s: %w", brokers[0], err)
	}
	if err := admin.EnsureTopics(ctx, topics); err != nil {
		return fmt.Errorf("broker %s: %w", brokers[0], err)
	}
	return nil
}

// adoptPartitionCounts accepts the number of partitions of each topic that already exists.
func adoptPartitionCounts(ctx context.Context, admin *kafka.Admin, topics []kafka.Topic) error {
	names := make([]string, len(topics))
	for i, t := range topics {
		names[i] = t.Name
	}
	present, err := admin.DescribeTopics(ctx, names)
	if err != nil {
		return err
	}
	for _, info := range present {
		topics[slices.Index(names, info.Name)].Partitions = info.Partitions
	}
	return nil
}
