package topology

import "anabranch.dev/operators"

// StateTopic is a compacted output topic that the engine can republish; see [operators.StatePublisher].
type StateTopic struct {
	operators.StateTopic
	Topic string // alias
	Stage *Stage
}

// OwnerOf returns the key of the stage that emits a record key.
func (t *StateTopic) OwnerOf(recordKey string) string {
	if t.FindOwner == nil {
		return recordKey
	}
	return t.FindOwner(recordKey)
}

// StateTopic finds the state topic with an alias, or nil.
func (p *Plan) StateTopic(alias string) *StateTopic {
	for _, t := range p.StateTopics {
		if t.Topic == alias {
			return t
		}
	}
	return nil
}

func (b *Builder) collectStateTopics() {
	for _, s := range b.plan.Stages {
		publisher, ok := s.Operator.(operators.StatePublisher)
		if !ok {
			continue
		}
		described := publisher.DescribeStateTopic()
		if described.Deleted == nil || described.HasRecord == nil || described.Republish == nil {
			b.faultf("stage %q: its state topic needs Deleted, HasRecord and Republish", s.Name)
			continue
		}
		sink := b.plan.sinks[described.Deleted]
		if sink == nil {
			continue // a test has cut the topic off
		}
		if other := b.plan.StateTopic(sink.Topic); other != nil {
			b.faultf("topic %q: is the state topic of both %q and %q", sink.Topic, other.Stage.Name, s.Name)
		}
		if sink.Conflated {
			b.faultf("port %s>%s: emits tombstones, so it must not be conflated", s.Name, sink.Port.Name)
		}
		b.topics[sink.Topic].Compacted = true
		b.plan.StateTopics = append(b.plan.StateTopics, &StateTopic{described, sink.Topic, s})
	}
}
