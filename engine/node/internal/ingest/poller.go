package ingest

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Poller fetches from Kafka for all groups that are led here, over one connection and on one
// goroutine, decodes the records and hands them to the group that has the partition.
//
// A partition belongs to the leadership that assigned it last. Actions of earlier readers are
// ignored, so that they can't pause or remove a partition whose shard has moved on.
type Poller struct {
	cfg        *config.Config
	placements *replica.Placements
	replicas   *replica.Set
	kafka      *KafkaHealth
	topics     *Topics

	mu       sync.Mutex // guards what follows
	actions  []fetchAction
	prepared []prepareResult
	wake     context.CancelFunc // interrupts the current poll

	// Used only by run's goroutine.
	readers map[connectors.PartitionID]uint64 // the leadership that reads each partition
	failing map[connectors.PartitionID]bool   // partitions whose fetches fail
	routes  map[connectors.PartitionID]route  // of the partitions that were assigned
	shifts  map[connectors.PartitionID]int64  // their [leader.Action.IDShift], unless it is 0
	fed     []*group.Group                    // by the current poll
	pollCtx context.Context                   // of all polls until one is interrupted
	routed  *topicTable                       // that routes follow from

	// The same, for poller_prepare.go.
	paused    map[connectors.PartitionID]bool // by their readers
	preparing map[connectors.PartitionID]*preparation
	preparers sync.WaitGroup
}

// NewPoller returns a poller without partitions. [Inputs.Run] runs it.
func NewPoller(cfg *config.Config, placements *replica.Placements, replicas *replica.Set, kafka *KafkaHealth, topics *Topics) *Poller {
	return &Poller{cfg: cfg, placements: placements, replicas: replicas, kafka: kafka, topics: topics,
		readers: map[connectors.PartitionID]uint64{}, failing: map[connectors.PartitionID]bool{},
		routes: map[connectors.PartitionID]route{}, paused: map[connectors.PartitionID]bool{},
		preparing: map[connectors.PartitionID]*preparation{}, shifts: map[connectors.PartitionID]int64{}}
}

// route says where a partition's records go.
type route struct {
	*inputTopic
	shard state.Shard
}

// fetchAction is a leadership's instruction to the fetcher.
type fetchAction struct {
	leader.Action
	group      int
	leadership uint64
}

// kafkaRetryEvery is the pause after a failed poll or look-up.
const kafkaRetryEvery = 100 * time.Millisecond

// EnqueueActions queues a leadership's instructions and interrupts the poll. It never blocks.
func (po *Poller) EnqueueActions(group int, leadership uint64, actions []leader.Action) {
	po.mu.Lock()
	defer po.mu.Unlock()
	for _, a := range actions {
		po.actions = append(po.actions, fetchAction{a, group, leadership})
	}
	if po.wake != nil {
		po.wake()
	}
}

func (po *Poller) run(ctx context.Context, f connectors.Fetcher) {
	defer po.preparers.Wait()
	recycler, _ := f.(connectors.Recycler)
	for ctx.Err() == nil {
		fetches, err := po.pollOnce(ctx, f)
		for i := range fetches {
			records := fetches[i].Records
			po.deliverFetch(ctx, f, &fetches[i])
			if recycler != nil {
				recycler.RecycleRecords(records)
			}
		}
		for _, g := range po.fed {
			g.ProposeFetched()
		}
		clear(po.fed)
		po.fed = po.fed[:0]
		if err != nil {
			po.kafka.recordResult(err)
			wait.Sleep(ctx, kafkaRetryEvery)
		}
	}
}

// pollOnce applies the queued actions, then polls until records or new actions arrive.
func (po *Poller) pollOnce(ctx context.Context, f connectors.Fetcher) ([]connectors.Fetch, error) {
	po.mu.Lock()
	actions, prepared := po.actions, po.prepared
	po.actions, po.prepared = nil, nil
	if po.pollCtx == nil || po.pollCtx.Err() != nil {
		po.pollCtx, po.wake = context.WithCancel(ctx)
	}
	po.mu.Unlock()
	for i := range actions {
		po.applyAction(f, &actions[i])
	}
	if failed := po.resumePrepared(f, prepared); failed != nil {
		return failed, nil
	}
	fetches, err := f.Poll(po.pollCtx)
	if err != nil && po.pollCtx.Err() != nil {
		err = nil // interrupted by new actions, or by the stop
	}
	return fetches, err
}

func (po *Poller) applyAction(f connectors.Fetcher, action *fetchAction) {
	p := action.Partition
	if action.Kind == leader.Assign {
		if to, known := po.findRoute(p); known && po.placements.GroupOf(to.shard) != action.group {
			return // the group does not know yet that the shard has left
		}
		po.readers[p], po.paused[p] = action.leadership, false
		if action.IDShift != 0 {
			po.shifts[p] = action.IDShift
		}
		po.endPreparation(p)
		f.Assign(p, action.Offset)
		return
	}
	if po.readers[p] != action.leadership {
		return
	}
	po.paused[p] = action.Kind == leader.Pause
	switch action.Kind {
	case leader.Pause:
		f.Pause(p)
	case leader.Resume:
		f.Resume(p)
	case leader.Remove:
		delete(po.readers, p)
		delete(po.paused, p)
		delete(po.shifts, p)
		po.endPreparation(p)
		f.Remove(p)
	}
}

func (po *Poller) deliverFetch(ctx context.Context, fetcher connectors.Fetcher, f *connectors.Fetch) {
	to, ok := po.findRoute(f.Partition)
	if !ok {
		return
	}
	if po.preparing[f.Partition] != nil && f.Err == nil { // it was fetched before the wait began
		return
	}
	po.trackFailures(f)
	if to.Mapping != "" {
		po.cutUnprepared(ctx, fetcher, to.decoder, f)
	}
	if g := po.replicas.Group(po.placements.GroupOf(to.shard)); g != nil {
		g.HandleFetch(shiftDecoder(to.decoder, po.shifts[f.Partition]), to.alias, f)
		if !slices.Contains(po.fed, g) {
			po.fed = append(po.fed, g)
		}
	}
}

// trackFailures logs when fetches start and stop failing. Permanent failures are reported by
// the group.
func (po *Poller) trackFailures(f *connectors.Fetch) {
	switch {
	case errors.Is(f.Err, connectors.ErrUnprepared): // Kafka is well; an alarm tells of it
	case f.Err != nil && !f.Final():
		po.failing[f.Partition] = true
		po.kafka.logOutage(f.Err)
	case po.failing[f.Partition]:
		delete(po.failing, f.Partition)
		if len(po.failing) == 0 {
			po.kafka.logRecovery()
		}
	}
}

// findRoute translates Kafka's name of a partition to the log's.
func (po *Poller) findRoute(id connectors.PartitionID) (to route, known bool) {
	if table := po.topics.table.Load(); table != po.routed {
		po.routed = table
		clear(po.routes)
	}
	to, known = po.routes[id]
	if known {
		return to, true
	}
	to.inputTopic = po.routed.findTopic(id.Topic)
	known = to.inputTopic != nil
	if known {
		to.shard = core.PartitionShard(core.Partition{Topic: to.alias, TopicID: id.TopicID, Partition: int64(id.Partition)}, po.cfg.Plan, po.placements.Sharding())
		po.routes[id] = to
	}
	return to, known
}
