package sim

import (
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// topic is the current version of a simulated input topic.
type topic struct {
	alias      string
	id         string
	first      bool         // read before the others
	partitions []*partition // deleted ones remain only in kafka.inputs
	declared   int          // partitions that the workload knows
	recreated  bool         // it replaced a topic of the same name
	accepted   bool         // an administrator has accepted the recreated topic
}

// createTopic creates a topic under a new id.
func (k *kafka) createTopic(t *topic, partitions int) {
	k.ids++
	t.id, t.partitions, t.accepted = fmt.Sprintf("%032x", k.ids), nil, false
	for range partitions {
		k.addPartition(t)
	}
}

func (k *kafka) addPartition(t *topic) {
	n := len(t.partitions)
	p := &partition{
		partition: core.Partition{Topic: t.alias, TopicID: t.id, Partition: int64(n)},
		id:        connectors.PartitionID{Topic: "topic." + t.alias, TopicID: t.id, Partition: int32(n)},
		recreated: t.recreated,
	}
	t.partitions = append(t.partitions, p)
	k.inputs = append(k.inputs, p)
}

func (k *kafka) findTopic(alias string) *topic {
	for _, t := range k.topics {
		if t.alias == alias {
			return t
		}
	}
	return nil
}

// mayReadRecreated reports whether a recreated topic needs no further approval.
func (k *kafka) mayReadRecreated(t *topic) bool { return t.accepted || k.gap == leader.GapSkip }

// recreateTopic deletes a topic and creates another of the same name. Unread records are lost.
func (k *kafka) recreateTopic(t *topic) {
	k.w.countPath("topic made anew")
	k.w.tracef("topic %s is made anew", t.alias)
	for _, p := range t.partitions {
		p.gone = true
	}
	t.recreated = true
	k.createTopic(t, t.declared)
}

// expandTopic adds a partition, which receives some of the later input.
func (k *kafka) expandTopic(t *topic) {
	k.w.countPath("partition added")
	k.w.tracef("topic %s gets partition %d", t.alias, len(t.partitions))
	k.addPartition(t)
}

// pollTopics refreshes the inputs periodically, as a node does.
func (l *leadership) pollTopics() {
	if !l.alive || l.r.g.leader != l && l.w.healed != 0 {
		return
	}
	l.refreshInputs()
	l.w.runAfter(l.w.randomTime(200*state.Millisecond, 3*state.Second), l.pollTopics)
}

func (l *leadership) refreshInputs() {
	if l.isActive() {
		l.setInputs()
		l.driveMachines()
	}
}

// setInputs updates the partitions that the group reads. New ones are first opened by an entry.
func (l *leadership) setInputs() {
	l.inputs, l.added = l.listInputs(), false
	clear(l.opening) // an open may have been refused while its shard was moving
	l.addInputs()
}

// listInputs returns the partitions of the group's shards, and open ones whose topic is
// gone, so that the deletion is noticed. A recreated topic is included only if it may be
// read.
func (l *leadership) listInputs() (list []*partition) {
	k := l.w.kafka
	for _, t := range k.topics {
		open := map[string]bool{} // topic ids, in any group
		for _, g := range l.w.groups {
			c := l.r.core
			if g != l.r.g {
				c = g.liveCore()
			}
			if c == nil {
				continue
			}
			for _, s := range c.Partitions() {
				at := s.Partition
				if at.Topic != t.alias {
					continue
				}
				open[at.TopicID] = true
				if c == l.r.core && at.TopicID != t.id && (!k.mayReadRecreated(t) || !s.Idle) {
					list = append(list, k.findPartition(at))
				}
			}
		}
		if len(open) > 0 && !open[t.id] && !k.mayReadRecreated(t) {
			continue
		}
		for _, p := range t.partitions {
			if l.w.groupOf(core.PartitionShard(p.partition, l.w.plan, l.w.sharding)) == l.r.g.id {
				list = append(list, p)
			}
		}
	}
	return list
}

// servesPartition is false while the partition's shard is moving or elsewhere.
func (l *leadership) servesPartition(p *partition) bool {
	return l.r.core.ServesShard(core.PartitionShard(p.partition, l.w.plan, l.w.sharding))
}

// addInputs starts the sources once all partitions are open.
func (l *leadership) addInputs() {
	c := l.r.core
	idle := map[core.Partition]bool{}
	for _, s := range c.Partitions() {
		idle[s.Partition] = s.Idle
	}
	closed := 0
	for _, p := range l.inputs {
		if !l.servesPartition(p) {
			continue
		}
		if _, open := c.NextOffset(p.partition); open {
			delete(l.opening, p.partition)
			continue
		}
		closed++
		if !l.opening[p.partition] {
			l.opening[p.partition] = true
			l.machines.Proposer.QueueControl(&core.Control{Kind: core.ControlOpen, Partition: &p.partition, From: p.start})
		}
	}
	if closed > 0 {
		return
	}
	for _, p := range l.inputs {
		if !l.servesPartition(p) {
			continue
		}
		if p.recreated && l.machines.Intake.Source(p.partition) == nil {
			l.w.countPath("topic made anew is read")
		}
		next, _ := c.NextOffset(p.partition)
		l.machines.Intake.AddSource(p.partition, p.id, next, idle[p.partition])
	}
	l.added = true
	l.machines.Intake.MarkStarted()
}

// appliedOffset is a partition's position on the most advanced replica.
func (k *kafka) appliedOffset(p *partition) (next int64, open bool) {
	for _, g := range k.w.groups {
		for _, r := range g.replicas {
			if r.up {
				n, known := r.core.NextOffset(p.partition)
				next, open = max(next, n), open || known
			}
		}
	}
	return next, open
}

// deleteRecords deletes the records of an input partition below an offset.
func (k *kafka) deleteRecords(p *partition, start int64) {
	k.w.tracef("%s: records below %d are gone", p.partition.String(), start)
	p.start = start
}
