package core

import (
	"anabranch.dev/internal/lib/feature"
)

// kafkaBinding is the part that knows to which Kafka cluster the group delivers.
//
// Invariant: a switch changes the cluster id and the progress offset together. Otherwise a new leader could trust the
// progress records of a mirror, which may be ahead of the mirror's output topics.
type kafkaBinding struct {
	*txn
	outbox *outbox
}

var tabKafka = newTable[KafkaBinding](groupStageName, "kafka")

// KafkaBinding is what a group has recorded about its Kafka.
type KafkaBinding struct {
	// Cluster is the id of the Kafka cluster. It is empty until delivery has opened in this incarnation.
	Cluster  string `v:"cluster"`
	Switches uint64 `v:"switches"` // counts them
}

// KafkaSwitch is the content of a [ControlSwitch]. A [ControlBind] has only the cluster.
type KafkaSwitch struct {
	Cluster  string `v:"cluster"`
	Progress int64  `v:"progress"` // where to read progress in that cluster
	Number   uint64 `v:"number"`   // of this switch, from 1
}

// KafkaBindingOf returns what a group has recorded about its Kafka.
func KafkaBindingOf(c *Core) KafkaBinding { return c.kafka.readBinding() }

func (b *kafkaBinding) readBinding() KafkaBinding {
	return rowOr(b.openGroupCell(), tabKafka, "", KafkaBinding{})
}

func (b *kafkaBinding) storeCluster(id string, switches uint64) {
	b.groupCell.Set(tabKafka, "", &KafkaBinding{id, b.readBinding().Switches + switches}, 0)
}

// bindCluster records the first cluster. Only a switch replaces it.
func (b *kafkaBinding) bindCluster(k *KafkaSwitch) (code string) {
	if b.level < feature.KafkaFailover || k == nil {
		return "control_unknown"
	}
	if b.readBinding().Cluster == "" {
		b.storeCluster(k.Cluster, 0)
	}
	return ""
}

func (b *kafkaBinding) switchCluster(k *KafkaSwitch) (code string) {
	if b.level < feature.KafkaFailover || k == nil {
		return "control_unknown"
	}
	if k.Number != b.readBinding().Switches+1 { // its progress offset may be past records of the delivery that has resumed
		return "switched_meanwhile"
	}
	b.storeCluster(k.Cluster, 1)
	b.outbox.progress = max(b.outbox.progress, k.Progress)
	b.out.Switched = true
	return ""
}

// releaseCluster lets a restored cluster deliver to whichever Kafka it is configured for.
func (b *kafkaBinding) releaseCluster() {
	if b.readBinding().Cluster != "" {
		b.storeCluster("", 0)
	}
}
