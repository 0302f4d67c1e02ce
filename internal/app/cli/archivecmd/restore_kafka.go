package archivecmd

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/restore"
)

// kafkaCheck compares a restore with the Kafka of the configuration.
type kafkaCheck struct {
	*restoreRun
	config  kafka.Config
	lineage *kafka.Lineage
}

// openKafka comes before the replay, so that a wrong archive or an absent Kafka shows at once.
func (r *restoreRun) openKafka(ctx context.Context) (k *kafkaCheck, err error) {
	k = &kafkaCheck{restoreRun: r, config: r.file.KafkaConfig(nil)}
	k.config.Cluster, k.config.Origin = r.request.Snapshot.Cluster, r.request.Snapshot.Origin
	k.lineage, err = kafka.ReadLineage(ctx, k.config)
	if err != nil {
		return nil, explainKafkaError(err)
	}
	// A cluster without an origin may get one when it is restored.
	for _, archived := range r.catalog.Ranges {
		delete(k.lineage.Others, archived.Snapshots[0].Origin)
	}
	if k.lineage.Incarnation == 0 && len(k.lineage.Others) > 0 && k.config.Delivery != kafka.AtLeastOnce {
		return nil, refuseOtherCluster(fmt.Sprintf("the archived cluster %s has the origin (unique id) %q, "+
			"but the clusters of that name in this Kafka have the origins %q",
			k.config.Cluster, k.config.Origin, slices.Sorted(maps.Keys(k.lineage.Others))))
	}
	if known := k.lineage.Incarnation; known > r.catalog.HighestIncarnation() {
		r.warnf("incarnation %d has written to Kafka but is missing from the archive: its API commands, "+
			"including erasures, are lost", known)
	}
	return k, nil
}

func explainKafkaError(err error) error {
	return fmt.Errorf("query Kafka: %w; fix the connection or the ACLs, "+
		"or add --no-kafka to restore without listing already published records", err)
}

func refuseOtherCluster(evidence string) error {
	return fmt.Errorf("%w: %s; check archive.url and kafka.brokers, or add --no-kafka if Kafka was replaced", archive.ErrOtherCluster, evidence)
}

func (k *kafkaCheck) compareCut(ctx context.Context, cut *restore.CutState) error {
	topics, err := k.describeInputs(ctx, cut.Inputs)
	if err != nil {
		return explainKafkaError(err)
	}
	if err := k.checkInputs(cut.Inputs, topics); err != nil {
		return err
	}
	for _, origin := range slices.Sorted(maps.Keys(k.lineage.Others)) {
		if last := k.lineage.Others[origin]; last > cut.Time {
			k.warnf("another cluster named %s (origin %q) wrote to this Kafka until %s: "+
				"check that this is the right archive, and stop the other cluster, because a restore does not fence it",
				k.config.Cluster, origin, last)
		}
	}
	return k.writeToldFile(ctx, cut)
}

func (k *kafkaCheck) describeInputs(ctx context.Context, inputs []restore.Input) ([]connectors.TopicInfo, error) {
	names := map[string]bool{}
	for _, input := range inputs {
		names[input.Topic] = true
	}
	delete(names, "") // The plan no longer has that input.
	admin, err := kafka.NewAdmin(k.config)
	if err != nil {
		return nil, err
	}
	defer admin.Close()
	return admin.DescribeTopics(ctx, slices.Sorted(maps.Keys(names)))
}

// checkInputs warns of the topics that can't be read on from the cut. Their ids also tell
// whose Kafka this is, where no origin does.
func (k *kafkaCheck) checkInputs(inputs []restore.Input, topics []connectors.TopicInfo) error {
	isOurs := len(inputs) == 0 || k.config.Origin != "" && k.lineage.Incarnation > 0
	lacking := map[string]bool{}
	for _, input := range inputs {
		at := slices.IndexFunc(topics, func(t connectors.TopicInfo) bool { return t.TopicID == input.TopicID })
		isOurs = isOurs || at >= 0
		if at < 0 || input.Partition >= len(topics[at].Starts) || topics[at].Starts[input.Partition] > input.Next {
			lacking[input.Topic] = true
		}
	}
	if !isOurs {
		return refuseOtherCluster("this Kafka has none of the topics that the archived cluster consumed " +
			"(compared by topic id)")
	}
	if len(lacking) > 0 {
		k.warnf("Kafka no longer has all records of %q after the restore point, "+
			"so the restored cluster will report input gaps; see docs/operate/on-call.md#gaps",
			slices.Sorted(maps.Keys(lacking)))
	}
	return nil
}
