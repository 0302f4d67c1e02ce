package bench

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// topics are the Kafka topics of one run. They have unique names and are deleted afterwards.
type topics struct {
	run      string // names the run, and its cluster
	names    map[string]string
	broker   string
	embedded *embedded.Broker // nil: a real Kafka, or another process
	admin    *kafka.Admin

	compression kafka.Compression
}

// adminTimeout is how long making or deleting topics may take.
const adminTimeout = 30 * time.Second

// openTopics creates the topics. If broker is empty, it starts an embedded one in dir.
func openTopics(ctx context.Context, dir, broker string, partitions int32) (*topics, error) {
	t := &topics{run: fmt.Sprintf("bench-%d", time.Now().UnixMilli()), broker: broker, names: map[string]string{}}
	if err := t.createTopics(ctx, dir, partitions); err != nil {
		return nil, errors.Join(err, t.close())
	}
	return t, nil
}

func (t *topics) createTopics(ctx context.Context, dir string, partitions int32) (err error) {
	if t.broker == "" {
		if t.embedded, err = embedded.Start(embedded.Config{DataDir: filepath.Join(dir, "kafka")}); err != nil {
			return err
		}
		t.broker = t.embedded.Addr()
	}
	plan, err := retail.Plan()
	if err != nil {
		return err
	}
	if t.admin, err = kafka.NewAdmin(t.clientConfig()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	if err := t.admin.EnsureTopics(ctx, t.nameTopics(plan, partitions)); err != nil {
		return fmt.Errorf("broker %s: %w", t.broker, err)
	}
	return nil
}

// nameTopics returns the plan's topics under the run's names, and records those.
func (t *topics) nameTopics(plan *topology.Plan, partitions int32) []kafka.Topic {
	list := assembly.KafkaTopics(plan)
	for i := range list {
		name := t.run + "." + plan.Topics[i].Alias
		t.names[plan.Topics[i].Alias] = name
		list[i].Name, list[i].Partitions = name, partitions
	}
	return list
}

func (t *topics) clientConfig() kafka.Config {
	return kafka.Config{Brokers: []string{t.broker}, Group: t.run, Compression: t.compression}
}

// close deletes the topics and stops an embedded broker.
func (t *topics) close() error {
	var faults []error
	if t.admin != nil {
		ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
		defer cancel()
		names := append(slices.Sorted(maps.Values(t.names)), kafka.ProgressTopic(t.run))
		if t.embedded == nil { // the embedded broker's data goes with its directory
			faults = append(faults, t.admin.DeleteTopicsAndGroup(ctx, names, t.run))
		}
		t.admin.Close()
	}
	if t.embedded != nil {
		faults = append(faults, t.embedded.Close())
	}
	return errors.Join(faults...)
}
