package ingest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
)

// Inputs decides which Kafka partitions the groups that are led here read; the [Poller] reads
// them.
//
// It looks the topics up every few seconds. A partition is opened by an entry in the log of the
// group that has its shard, and is read from where that log says. The first topics, which hold
// the reference data for the others, are read in all groups before the rest, up to their end or to
// the start of an outage.
type Inputs struct {
	cfg         *config.Config
	changes     *wait.Notifier
	placements  *replica.Placements
	replicas    *replica.Set
	peers       *roster.Peers
	kafka       *KafkaHealth
	topics      *Topics
	summaries   *Summaries
	open        *OpenPartitions
	poller      *Poller
	sideFetcher *SideFetcher

	mu          sync.Mutex // guards what follows; taken before the locks of slots, groups and KafkaHealth
	described   bool       // the topics have been looked up
	infos       map[topicStart]connectors.TopicInfo
	missing     []string         // Kafka names of topics that don't exist
	denied      []string         // Kafka names of topics without any right
	recreated   map[string]bool  // aliases of topics that were deleted and created again
	startFaults map[string]error // by alias, why a topic's start was not found
	groupsFault string           // why the other groups' open topics are not known
	// By group, the id of the leadership that
	assigned  []uint64 // has its list of partitions (plus its count of shard changes),
	firstRead []uint64 // has read the first topics,
	opened    []uint64 // may read the rest.
}

// NewInputs returns inputs that have looked nothing up. Nothing runs before [Inputs.Run].
func NewInputs(
	cfg *config.Config, changes *wait.Notifier, placements *replica.Placements, replicas *replica.Set,
	peers *roster.Peers, open *OpenPartitions, kafka *KafkaHealth, topics *Topics, summaries *Summaries, poller *Poller,
	sideFetcher *SideFetcher,
) *Inputs {
	return &Inputs{cfg: cfg, changes: changes, placements: placements, replicas: replicas, peers: peers,
		open: open, kafka: kafka, topics: topics, summaries: summaries, poller: poller, sideFetcher: sideFetcher,
		recreated: map[string]bool{}, assigned: make([]uint64, cfg.Groups), firstRead: make([]uint64, cfg.Groups),
		opened: make([]uint64, cfg.Groups)}
}

// topicStart names what was looked up: a topic that is added again may start elsewhere.
type topicStart struct{ alias, from, topicID string }

// findInfo returns what Kafka has said of a topic. The caller holds mu.
func (in *Inputs) findInfo(t *inputTopic) (info connectors.TopicInfo, exists bool) {
	info, exists = in.infos[topicStart{t.alias, t.From, t.TopicID}]
	return info, exists
}

const (
	describeEvery   = 3 * time.Second
	describeTimeout = 10 * time.Second
)

// Run owns the connections to Kafka and the goroutines that use them, until ctx ends.
func (in *Inputs) Run(ctx context.Context) error {
	if in.cfg.NewFetcher == nil {
		<-ctx.Done()
		return nil
	}
	fetcher, err := in.cfg.NewFetcher()
	if err != nil {
		return fmt.Errorf("inputs: %w", err)
	}
	defer fetcher.Close()
	defer in.sideFetcher.close()
	var loops sync.WaitGroup
	loops.Go(func() { in.watchTopics(ctx, fetcher) })
	loops.Go(func() { in.sideFetcher.commitOffsets(ctx) })
	in.poller.run(ctx, fetcher)
	loops.Wait()
	return nil
}

// watchTopics keeps the groups' lists of partitions current until ctx ends.
func (in *Inputs) watchTopics(ctx context.Context, f connectors.Fetcher) {
	var last time.Time
	var table *topicTable
	for ctx.Err() == nil {
		change := in.changes.NextChange()
		_ = in.topics.adoptLocalList() // only a leader must know the list, and it asks again
		if current := in.topics.table.Load(); current != table {
			table, last = current, time.Time{}
		}
		if time.Since(last) >= describeEvery {
			err := in.describeTopics(ctx, f, table)
			if ctx.Err() != nil {
				return
			}
			in.kafka.recordResult(err)
			if err == nil {
				last = time.Now()
			}
		}
		// A new leader reads what was open before, even if Kafka can't be asked just now.
		if !in.assignPartitions(ctx) || time.Since(last) >= describeEvery {
			wait.Sleep(ctx, kafkaRetryEvery)
			continue
		}
		wait.SleepOrWake(ctx, time.Until(last.Add(describeEvery)), change)
	}
}

func (in *Inputs) describeTopics(ctx context.Context, f connectors.Fetcher, table *topicTable) error {
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	var names []string
	for _, t := range table.list {
		names = append(names, t.Name)
	}
	infos, err := f.Describe(ctx, names)
	denied, err := connectors.SplitDenied(err)
	if err != nil {
		return err
	}
	topics, missing, startFaults := map[topicStart]connectors.TopicInfo{}, []string(nil), map[string]error{}
	for _, t := range table.list {
		if i := slices.IndexFunc(infos, func(info connectors.TopicInfo) bool { return info.Name == t.Name }); i >= 0 {
			err := in.applyStart(ctx, f, t, &infos[i])
			startFaults[t.alias] = err
			if err != nil && t.alias == t.Input { // an added topic waits alone
				return fmt.Errorf("start of topic %s: %w", t.Name, err)
			}
			topics[topicStart{t.alias, t.From, t.TopicID}] = infos[i]
		} else if !slices.Contains(denied, t.Name) {
			missing = append(missing, t.Name)
		}
	}
	in.mu.Lock()
	changed := !slices.Equal(in.missing, missing)
	in.infos, in.missing, in.denied, in.startFaults, in.described = topics, missing, denied, startFaults, true
	clear(in.recreated)
	in.assigned = make([]uint64, in.cfg.Groups) // lists may have grown
	in.mu.Unlock()
	if changed && len(missing) > 0 {
		in.cfg.Log.Warn("input topics don't exist", "topics", missing)
	}
	return nil
}

// assignPartitions tells each group that is led here what to read, and opens the remaining
// topics once all groups have read the first ones. It returns false if it must be repeated
// soon, because the other groups' open topics are not known.
func (in *Inputs) assignPartitions(ctx context.Context) (complete bool) {
	in.mu.Lock()
	ready := in.described && (in.cfg.Clock != config.ClockReplay || len(in.missing)+len(in.denied) == 0)
	read := in.findBlockingDenial() == ""
	in.mu.Unlock()
	if !ready {
		return true
	}
	leaderships := make([]uint64, in.cfg.Groups)
	complete = true
	for id := range leaderships {
		g := in.replicas.Group(id)
		if g == nil {
			read = read && in.peers.HasReadFirstTopics(id)
			continue
		}
		var leads bool
		leaderships[id], leads = g.LeadershipID()
		if !leads {
			read = read && in.peers.HasReadFirstTopics(id)
			continue
		}
		if !in.assignToGroup(ctx, id, g, leaderships[id]) {
			complete, read = false, false
			continue
		}
		first, err := g.FirstTopicsRead(ctx)
		in.mu.Lock()
		if first && err == nil {
			in.firstRead[id] = leaderships[id]
		}
		in.mu.Unlock()
		read = read && first && err == nil
	}
	if complete {
		in.setGroupsFault(nil)
	}
	if !read {
		return complete
	}
	in.mu.Lock()
	changed := !slices.Equal(in.opened, leaderships)
	in.opened = leaderships
	in.mu.Unlock()
	if changed {
		for _, g := range in.replicas.All() {
			g.OpenInputs()
		}
		in.changes.NotifyAll()
	}
	return complete
}

// assignToGroup gives a leadership its partitions unless it has them already. It returns false
// if the list is incomplete.
func (in *Inputs) assignToGroup(ctx context.Context, id int, g *group.Group, leadership uint64) bool {
	key := leadership + g.ShardChanges() // an arriving shard brings its partitions
	in.mu.Lock()
	changed := in.assigned[id] != key
	in.assigned[id] = key
	in.mu.Unlock()
	if !changed {
		return true
	}
	complete := in.setPartitions(ctx, id, g)
	if !complete {
		in.mu.Lock()
		in.assigned[id] = 0
		in.mu.Unlock()
	}
	return complete
}

func (in *Inputs) setPartitions(ctx context.Context, id int, g *group.Group) (complete bool) {
	if err := in.topics.adoptNewestList(ctx); err != nil {
		in.setGroupsFault(err)
		return false
	}
	list, complete := in.choosePartitions(ctx, id, g)
	if complete || len(in.cfg.Plan.Ordered) == 0 { // windows would close without the missing partitions
		g.SetInputs(list)
	}
	return complete
}

// WhyNotReady returns what keeps the groups that are led here from reading, or "".
func (in *Inputs) WhyNotReady() string {
	if in.cfg.NewFetcher == nil {
		return ""
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	open := in.described && len(in.missing)+len(in.denied) == 0
	if in.cfg.Clock == config.ClockWall { // the replay clock orders topics by event time instead
		open = true
		for id, g := range in.replicas.All() {
			if leadership, leads := g.LeadershipID(); leads {
				open = open && in.opened[id] == leadership
			}
		}
	}
	switch fault, _ := in.kafka.currentFault(); {
	case open:
		return ""
	case fault != "":
		return "inputs: " + fault
	case in.groupsFault != "":
		return "inputs: " + in.groupsFault
	case in.findBlockingDenial() != "":
		return "inputs: " + describeDenial(in.findBlockingDenial()) + ", which must be read before the other topics"
	case !in.described:
		return "inputs: topics are being looked up"
	case in.cfg.Clock == config.ClockReplay && len(in.missing) > 0:
		return fmt.Sprintf("inputs: topics %v don't exist", in.missing)
	}
	return "inputs: topics that others refer to are being read"
}

// HasReadFirstTopics reports whether g is led here and has read the first topics under this leadership.
func (in *Inputs) HasReadFirstTopics(id int, g *group.Group) bool {
	leadership, leads := g.LeadershipID()
	in.mu.Lock()
	defer in.mu.Unlock()
	return leads && in.firstRead[id] == leadership
}

// findBlockingDenial returns a denied topic that the others must wait for, or "". Unlike a
// missing topic it may hold records, and a decision made without them can't be taken back. Once a
// first topic is open, its sources decide how long to wait. An added topic is not waited for: the others were
// read without it, and must not stop at the next change of leader. The caller holds mu.
func (in *Inputs) findBlockingDenial() string {
	for _, t := range in.topics.table.Load().list {
		if slices.Contains(in.denied, t.Name) && (in.cfg.Clock == config.ClockReplay || t.alias == t.Input && in.cfg.IsReadFirst(t.alias) && !in.isOpen(t.alias)) {
			return t.Name
		}
	}
	return ""
}

// isOpen reports whether a group has a partition of a topic open.
func (in *Inputs) isOpen(alias string) bool {
	return slices.ContainsFunc(in.summaries.listPartitions(), func(p core.Partition) bool { return p.Topic == alias })
}
