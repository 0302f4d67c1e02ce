package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// OpenPartitions asks the leaders of all groups which partitions they have open. Local replicas may lag or be
// missing. It has no state.
type OpenPartitions struct {
	cfg        *config.Config
	placements *replica.Placements
	replicas   *replica.Set
	router     *rpc.Router
}

// NewOpenPartitions returns the part of a node that asks for open partitions, and answers.
func NewOpenPartitions(
	cfg *config.Config, placements *replica.Placements, replicas *replica.Set, router *rpc.Router,
) *OpenPartitions {
	return &OpenPartitions{cfg: cfg, placements: placements, replicas: replicas, router: router}
}

// openSet is what all groups have open.
type openSet struct {
	topics map[string][]string // by alias, the Kafka ids under which a topic is open
	// Below feature.KafkaFailover, leaders report only their topics.
	hasPartitions bool
	partitions    []openPartition
	hasMoves      bool // some shard has changed groups
}

// findPartition returns nil unless the partition is open.
func (s *openSet) findPartition(p core.Partition) *openPartition {
	if i := slices.IndexFunc(s.partitions, func(o openPartition) bool { return o.Partition == p }); i >= 0 {
		return &s.partitions[i]
	}
	return nil
}

// listReplaced returns the partitions that are open under an earlier id of a topic, and have no open successor. A
// partition's successor has the same number. If the topic has fewer partitions now, all of them are the successors.
func (s *openSet) listReplaced(alias, id string, count int32) (list []openPartition) {
	isOpen := func(n int64) bool {
		return s.findPartition(core.Partition{Topic: alias, TopicID: id, Partition: n}) != nil
	}
	areAllOpen := true
	for n := range int64(count) {
		areAllOpen = areAllOpen && isOpen(n)
	}
	for _, old := range s.partitions {
		if p := old.Partition; p.Topic == alias && p.TopicID != id && !isOpen(p.Partition) && !areAllOpen {
			list = append(list, old)
		}
	}
	return list
}

const openedTimeout = time.Second

// errMovedMeanwhile means that a shard moved while the groups were asked, so its topics may be
// in none of the answers.
var errMovedMeanwhile = errors.New("a shard is moving")

func (op *OpenPartitions) fetchAll(ctx context.Context) (*openSet, error) {
	ctx, cancel := context.WithTimeout(ctx, openedTimeout)
	defer cancel()
	return op.askGroups(ctx)
}

func (op *OpenPartitions) askGroups(ctx context.Context) (*openSet, error) {
	open := &openSet{topics: map[string][]string{}, hasPartitions: op.replicas.HighestLevel() >= feature.KafkaFailover}
	var moved []replica.ShardPlace
	for id := range op.cfg.Groups {
		q := &rpc.GroupRequest{Group: uint64(id)}
		a, err := rpc.RouteToGroup(ctx, op.router, id, callOpened, rpc.Idempotent, q, op.serveOpened)
		if err != nil {
			return nil, fmt.Errorf("what group %d reads is not known: %w", id, err)
		}
		if id > 0 && !slices.Equal(a.Moved, moved) {
			return nil, fmt.Errorf("what group %d reads is not known: %w", id, errMovedMeanwhile)
		}
		moved = a.Moved
		for _, t := range a.Topics {
			if !slices.Contains(open.topics[t.Alias], t.ID) {
				open.topics[t.Alias] = append(open.topics[t.Alias], t.ID)
			}
		}
		if open.hasPartitions {
			open.partitions = append(open.partitions, a.Partitions...)
		}
	}
	open.hasMoves = len(moved) > 0
	return open, nil
}

// awaitAll is fetchAll for a command. It waits out an election.
func (op *OpenPartitions) awaitAll(ctx context.Context) (*openSet, error) {
	for began := time.Now(); ; {
		open, err := op.askGroups(ctx)
		if err == nil || time.Since(began) > rpc.LeaderTimeout || !wait.Sleep(ctx, kafkaRetryEvery) {
			return open, err
		}
	}
}

// fetchIDShift asks only the group that reads a partition.
func (op *OpenPartitions) fetchIDShift(ctx context.Context, p core.Partition) (int64, error) {
	id := op.placements.GroupOf(core.PartitionShard(p, op.cfg.Plan, op.placements.Sharding()))
	q := &rpc.GroupRequest{Group: uint64(id)}
	a, err := rpc.RouteToGroup(ctx, op.router, id, callOpened, rpc.Idempotent, q, op.serveOpened)
	if err != nil {
		return 0, err
	}
	if open := (&openSet{partitions: a.Partitions}).findPartition(p); open != nil {
		return open.Resume.IDShift, nil
	}
	return 0, nil
}

func (op *OpenPartitions) serveOpened(ctx context.Context, q *rpc.GroupRequest) (*openedAnswer, error) {
	a := &openedAnswer{}
	return a, op.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		partitions, moved, err := g.ReadPartitions(ctx)
		if err != nil {
			return err
		}
		for _, p := range partitions {
			if t := (openTopic{Alias: p.Partition.Topic, ID: p.Partition.TopicID}); !slices.Contains(a.Topics, t) {
				a.Topics = append(a.Topics, t)
			}
			a.Partitions = append(a.Partitions, openPartition(p))
		}
		for _, m := range moved {
			a.Moved = append(a.Moved, replica.ShardPlace{Shard: uint64(m.Shard), Group: uint64(m.Group), Version: m.Version})
		}
		return nil
	})
}

// openedAnswer lists a group's open topics, and the shards that it knows to have moved.
type openedAnswer struct {
	Topics     []openTopic          `v:"topics"`
	Moved      []replica.ShardPlace `v:"moved"`
	Partitions []openPartition      `v:"partitions" since:"feature.KafkaFailover"`
}

type openTopic struct {
	Alias string `v:"alias"`
	ID    string `v:"id"`
}

// openPartition is a [group.OpenPartition] on the wire.
type openPartition struct {
	Partition core.Partition `v:"partition"`
	Next      int64          `v:"next"`
	Resume    core.Resume    `v:"resume"`
}
