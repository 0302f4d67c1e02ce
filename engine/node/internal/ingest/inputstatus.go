package ingest

import (
	"cmp"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
)

// stateRecreated is the state of a topic whose new partitions wait for a command. The cluster's diagnosis matches it.
const stateRecreated = "stopped: the topic was re-created, or replaced by a mirror"

// stateReplaced is the state of a partition whose topic is now read under another id.
const stateReplaced = "replaced"

// DescribeInputs lists the input partitions for the node's status: those that the groups have open or have replaced,
// then those that are not read, with the reason.
// It takes the statuses of this node's replicas, and changes nothing.
func (in *Inputs) DescribeInputs(local []group.Status) (list []connectors.InputStatus) {
	groups := in.summaries.completeStatuses(local)
	index := map[core.Partition]int{} // into list
	add := func(p *core.PartitionState, state string) {
		index[p.Partition] = len(list)
		list = append(list, connectors.InputStatus{Topic: p.Partition.Topic, Name: kafkaName(in.cfg, p.Partition.Topic),
			Partition: int32(p.Partition.Partition), Next: p.Next, End: -1, Events: p.Events, State: state,
			TopicID: p.Partition.TopicID})
	}
	for _, s := range groups {
		state := "waiting"
		if s.Leader != "" && s.Leader != in.cfg.ID {
			state = "read by " + s.Leader
		}
		for _, p := range s.Partitions {
			if p.Gap != "" {
				add(&p, state+", after a gap "+p.Gap)
			} else {
				add(&p, state)
			}
		}
		for _, src := range s.Sources {
			if i, ok := index[src.Partition]; ok {
				list[i].End, list[i].State = src.End, src.State
			}
		}
	}
	for _, s := range groups { // after the open partitions, so that the first match of a client is the one being read
		for _, p := range s.Closed {
			if in.isReplaced(p.Partition) {
				add(&p, stateReplaced)
			}
		}
	}
	for p, i := range index {
		name := p.String()
		for _, s := range groups { // an event is counted by the group of its key
			if o, ok := s.Outcomes[name]; ok {
				list[i].Applied += o.Applied
				list[i].Duplicates += o.Duplicates
				list[i].Bad += o.DeadLetters
				list[i].Ignored += o.Ignored
			}
		}
	}
	fault, _ := in.kafka.currentFault()
	for i, status := range list {
		if fault != "" && (status.State == "reading" || status.State == "idle") {
			list[i].State = "waiting: " + fault
		}
	}
	slices.SortStableFunc(list, func(a, b connectors.InputStatus) int { // they came by group
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return append(list, in.describeUnread(index)...)
}

// isReplaced reports whether the topic of a closed partition is still an input, and has another id in Kafka.
func (in *Inputs) isReplaced(closed core.Partition) bool {
	t := in.topics.table.Load().findAlias(closed.Topic)
	if t == nil {
		return false
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	info, _ := in.findInfo(t)
	return info.TopicID != closed.TopicID
}

func (in *Inputs) describeUnread(open map[core.Partition]int) (list []connectors.InputStatus) {
	const wholeTopic = -1
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, t := range in.topics.table.Load().list {
		name, alias := t.Name, t.alias
		info, _ := in.findInfo(t)
		add := func(partition int, state string) {
			list = append(list, connectors.InputStatus{Topic: alias, Name: name, Partition: int32(partition), End: -1, State: state})
		}
		for p, start := range info.Starts {
			switch _, read := open[core.Partition{Topic: alias, TopicID: info.TopicID, Partition: int64(p)}]; {
			case read:
			case in.startFaults[alias] != nil:
				add(p, "waiting: cannot find the start offset: "+in.startFaults[alias].Error())
			case start == connectors.UnknownStart:
				add(p, "waiting: the partition has no leader in Kafka")
			case start == startAhead:
				add(p, "waiting: its start has not come yet")
			}
		}
		switch {
		case in.recreated[alias]:
			add(wholeTopic, stateRecreated)
		case slices.Contains(in.denied, name):
			add(wholeTopic, "waiting: "+describeDenial(name))
		case slices.Contains(in.missing, name):
			add(wholeTopic, "waiting: the topic doesn't exist")
		}
	}
	return list
}
