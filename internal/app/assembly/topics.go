package assembly

import (
	"maps"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/topology"
)

// Partitions is the number of partitions of a new topic.
const Partitions = 4

// ResolveTopicNames maps a plan's aliases to Kafka's names: PLAN.ALIAS unless overridden.
func ResolveTopicNames(p *topology.Plan, overrides map[string]string) map[string]string {
	names := map[string]string{}
	for _, t := range p.Topics {
		names[t.Alias] = p.Name + "." + t.Alias
	}
	maps.Copy(names, overrides)
	return names
}

// BrokerTopics are a plan's topics for an embedded broker.
func BrokerTopics(p *topology.Plan) []embedded.Topic {
	topics := make([]embedded.Topic, len(p.Topics))
	for i, t := range KafkaTopics(p) {
		topics[i] = embedded.Topic{Name: t.Name, Partitions: t.Partitions, Compacted: t.Compacted}
	}
	return topics
}

// KafkaTopics are a plan's topics for any Kafka. One that exists may have any
// number of partitions.
func KafkaTopics(p *topology.Plan) []kafka.Topic { return NamedTopics(p, ResolveTopicNames(p, nil)) }

// NamedTopics are all of a plan's topics, under the given names.
func NamedTopics(p *topology.Plan, names map[string]string) []kafka.Topic {
	topics := make([]kafka.Topic, len(p.Topics))
	for i, t := range p.Topics {
		topics[i] = kafkaTopic(t, names[t.Alias])
	}
	return topics
}

// OutputTopics are the topics that a plan only writes, under the given names.
func OutputTopics(p *topology.Plan, names map[string]string) (topics []kafka.Topic) {
	for _, t := range p.Topics {
		if !t.Input {
			topics = append(topics, kafkaTopic(t, names[t.Alias]))
		}
	}
	return topics
}

func kafkaTopic(t topology.Topic, name string) kafka.Topic {
	// Reference data, which is read first, must not expire.
	return kafka.Topic{Name: name, Partitions: Partitions, Compacted: t.Compacted || t.First, Optional: t.Optional}
}
