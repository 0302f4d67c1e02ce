package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
)

// choosePartitions returns the Kafka partitions that a group is to read. A topic that is new
// to this group may have been recreated, which only other groups can tell, so their leaders
// are asked when needed.
func (in *Inputs) choosePartitions(ctx context.Context, id int, g *group.Group) (list []group.Input, complete bool) {
	open := topicIDs{}
	for _, p := range g.Partitions() {
		open.add(p.Partition.Topic, p.Partition.TopicID)
	}
	list, complete = in.listPartitions(id, g, open, in.cfg.Groups == 1)
	if complete {
		return list, true
	}
	all, err := in.fetchOpenTopics(ctx)
	if err != nil {
		in.setGroupsFault(err)
		return list, false
	}
	return in.listPartitions(id, g, all, true)
}

// listPartitions returns the partitions of a group's shards. open holds the topics that this
// group has open or, if all is set, that any group has.
//
// Open partitions of a deleted topic stay listed, so that the gap is noticed or, with config.GapSkip,
// until they are idle. With config.GapStop, a recreated topic (open under another id only) is left
// out. So is a topic that is new to the group until all groups were asked; the list is then
// incomplete.
func (in *Inputs) listPartitions(id int, g *group.Group, open topicIDs, all bool) (list []group.Input, complete bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	stop, table, isOpen := in.cfg.OnGap == config.GapStop, in.topics.table.Load(), map[core.Partition]bool{}
	for _, p := range g.Partitions() {
		at, t := p.Partition, table.findAlias(p.Partition.Topic)
		var info connectors.TopicInfo
		isOpen[at] = true
		if t != nil {
			info, _ = in.findInfo(t)
		}
		if _, added := core.SplitAlias(at.Topic); t == nil && added != "" {
			list = append(list, group.Input{Partition: at, Removed: true})
		} else if info.TopicID != at.TopicID && (stop || !p.Idle) {
			list = append(list, in.newInput(at, 0))
		}
	}
	complete = true
	for _, t := range table.list {
		alias := t.alias
		info, ok := in.findInfo(t)
		if !ok {
			continue
		}
		var own []group.Input
		for n := range info.Partitions {
			p := core.Partition{Topic: alias, TopicID: info.TopicID, Partition: int64(n)}
			if in.placements.GroupOf(core.PartitionShard(p, in.cfg.Plan, in.placements.Sharding())) == id && (isOpen[p] || info.Starts[n] != startAhead) {
				own = append(own, in.newInput(p, max(info.Starts[n], connectors.UnknownStart)))
			}
		}
		switch first := stop && !open[alias][info.TopicID]; {
		case first && !all && len(own)+len(open[alias]) > 0:
			complete = false
		case first && len(open[alias]) > 0:
			in.recreated[alias] = true
		default:
			list = append(list, own...)
		}
	}
	return list, complete
}

func (in *Inputs) newInput(p core.Partition, start int64) group.Input {
	return group.Input{Partition: p, Start: start, ID: kafkaPartition(in.cfg, p)}
}

// setGroupsFault records why the other groups' open topics are not known, and logs each new
// reason.
func (in *Inputs) setGroupsFault(err error) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	in.mu.Lock()
	changed := in.groupsFault != text
	in.groupsFault = text
	in.mu.Unlock()
	if changed && err != nil {
		in.cfg.Log.Info("new topics cannot be read yet", "err", err)
	}
}

// topicIDs holds, by alias, the Kafka ids under which topics are open in the groups' logs.
type topicIDs map[string]map[string]bool

func (t topicIDs) add(alias, id string) {
	if t[alias] == nil {
		t[alias] = map[string]bool{}
	}
	t[alias][id] = true
}

const openedTimeout = time.Second

// errMovedMeanwhile means that a shard moved while the groups were asked, so its topics may be
// in none of the answers.
var errMovedMeanwhile = errors.New("a shard is moving")

// fetchOpenTopics asks every group's leader which topics it has open. Local replicas may lag
// or be missing.
func (in *Inputs) fetchOpenTopics(ctx context.Context) (topicIDs, error) {
	ctx, cancel := context.WithTimeout(ctx, openedTimeout)
	defer cancel()
	open := topicIDs{}
	var moved []replica.ShardPlace
	for id := range in.cfg.Groups {
		q := &rpc.GroupRequest{Group: uint64(id)}
		a, err := rpc.RouteToGroup(ctx, in.router, id, callOpened, rpc.Idempotent, q, in.serveOpenTopics)
		if err != nil {
			return nil, fmt.Errorf("what group %d reads is not known: %w", id, err)
		}
		if id > 0 && !slices.Equal(a.Moved, moved) {
			return nil, fmt.Errorf("what group %d reads is not known: %w", id, errMovedMeanwhile)
		}
		moved = a.Moved
		for _, t := range a.Topics {
			open.add(t.Alias, t.ID)
		}
	}
	return open, nil
}

func (in *Inputs) serveOpenTopics(ctx context.Context, q *rpc.GroupRequest) (*openedAnswer, error) {
	a := &openedAnswer{}
	return a, in.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		partitions, moved, err := g.ReadPartitions(ctx)
		if err != nil {
			return err
		}
		for _, p := range partitions {
			if t := (openTopic{Alias: p.Partition.Topic, ID: p.Partition.TopicID}); !slices.Contains(a.Topics, t) {
				a.Topics = append(a.Topics, t)
			}
		}
		for _, m := range moved {
			a.Moved = append(a.Moved, replica.ShardPlace{Shard: uint64(m.Shard), Group: uint64(m.Group), Version: m.Version})
		}
		return nil
	})
}

// openedAnswer lists a group's open topics, and the shards that it knows to have moved.
type openedAnswer struct {
	Topics []openTopic          `v:"topics"`
	Moved  []replica.ShardPlace `v:"moved"`
}

type openTopic struct {
	Alias string `v:"alias"`
	ID    string `v:"id"`
}
