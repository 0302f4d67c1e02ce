package ingest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
)

// Summaries knows what the groups that are not read on this node have made of their inputs, and brings the list of topics
// from the first. It asks as often as the prober does, so that a status needs no call. Like a replica that is cut
// off, it keeps what it last knew.
type Summaries struct {
	cfg       *config.Config
	replicas  *replica.Set
	router    *rpc.Router
	suppliers *rpc.Suppliers
	topics    *Topics

	latest []atomic.Pointer[summary] // by group; nil while it is read here
}

// NewSummaries returns empty summaries. Nothing runs before [Summaries.Run].
func NewSummaries(cfg *config.Config, replicas *replica.Set, router *rpc.Router, suppliers *rpc.Suppliers, topics *Topics) *Summaries {
	return &Summaries{cfg: cfg, replicas: replicas, router: router, suppliers: suppliers, topics: topics,
		latest: make([]atomic.Pointer[summary], cfg.Groups)}
}

// Run keeps the summaries current until ctx ends.
func (sm *Summaries) Run(ctx context.Context) {
	for {
		var calls sync.WaitGroup
		for id := range sm.latest {
			if sm.suppliers.IsLocal(id) {
				sm.latest[id].Store(nil)
			} else {
				calls.Go(func() { sm.refreshGroup(ctx, id) })
			}
		}
		calls.Wait()
		if !wait.Sleep(ctx, roster.ProbeEvery) {
			return
		}
	}
}

func (sm *Summaries) refreshGroup(ctx context.Context, id int) {
	q := &summaryRequest{Group: uint64(id), TopicsVersion: sm.topics.table.Load().version}
	for _, node := range sm.suppliers.ListNodes(id) {
		if s, err := sm.fetchSummary(ctx, node, q); err == nil { // the status tells of nodes and groups that are down
			sm.latest[id].Store(s)
			if s.Topics != nil {
				sm.topics.adoptList(s.Topics)
			}
			return
		}
	}
}

func (sm *Summaries) fetchSummary(ctx context.Context, node string, q *summaryRequest) (*summary, error) {
	if node != sm.cfg.ID {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, rpc.StatusTimeout)
		defer cancel()
	}
	return rpc.CallSupplier(ctx, sm.suppliers, node, callSummary, q, sm.serveSummary)
}

// Counts is what a group has processed.
type Counts struct {
	Events int64 // of all origins, whatever their outcome

	// These count from the start of the node that answers. They are empty if that is this node, which has them in its metrics.
	Records     map[string]int64 // by type
	DeadLetters int64
}

// FetchCounts asks a node, which may be this one, for the counts of its replica of a group.
func (sm *Summaries) FetchCounts(ctx context.Context, node string, id int) (Counts, error) {
	s, err := sm.fetchSummary(ctx, node, &summaryRequest{Group: uint64(id), Counts: node != sm.cfg.ID})
	if err != nil {
		return Counts{}, err
	}
	counts := Counts{Records: map[string]int64{}, DeadLetters: s.DeadLetters}
	for _, o := range s.Outcomes {
		counts.Events += o.Applied + o.Duplicates + o.DeadLetters + o.Ignored
	}
	for _, r := range s.Records {
		counts.Records[r.Type] += r.Count
	}
	return counts, nil
}

// listPartitions returns the open partitions of all groups.
func (sm *Summaries) listPartitions() (list []core.Partition) {
	for id := range sm.latest {
		if s := sm.latest[id].Load(); s != nil {
			for _, p := range s.Partitions {
				list = append(list, p.Partition)
			}
		} else if g := sm.replicas.Group(id); g != nil {
			for _, p := range g.Partitions() {
				list = append(list, p.Partition)
			}
		}
	}
	return list
}

// completeStatuses takes the statuses of this node's replicas, and returns the inputs of all groups in that form.
func (sm *Summaries) completeStatuses(local []group.Status) (all []group.Status) {
	for id := range sm.latest {
		at := slices.IndexFunc(local, func(s group.Status) bool { return s.Group == id })
		if s := sm.latest[id].Load(); s != nil && !sm.suppliers.IsLocal(id) {
			all = append(all, s.toStatus(sm.router.LeaderOf(id)))
		} else if at >= 0 {
			all = append(all, local[at])
		}
	}
	return all
}

func (sm *Summaries) serveSummary(ctx context.Context, q *summaryRequest) (*summary, error) {
	g, err := sm.suppliers.RequireLocal(q.Group)
	if err != nil {
		return nil, err
	}
	status, err := g.Status(ctx)
	if err != nil {
		return nil, err
	}
	if status.Outcomes == nil || !g.IsVoter() {
		return nil, fmt.Errorf("%w: group %d is being stopped or replaced on node %s", connectors.ErrUnavailable, q.Group, sm.cfg.ID)
	}
	s := &summary{Partitions: summarisePartitions(status.Partitions), Closed: summarisePartitions(status.Closed)}
	for origin, o := range status.Outcomes {
		s.Outcomes = append(s.Outcomes, originSummary{origin, o.Applied, o.Duplicates, o.DeadLetters, o.Ignored})
	}
	if q.Counts {
		totals, err := sm.cfg.Metrics.ReadTotals(func(id int) bool { return id == int(q.Group) })
		for eventType, count := range totals.Records {
			s.Records = append(s.Records, recordCount{eventType, int64(count)})
		}
		s.DeadLetters = int64(totals.DeadLetters)
		return s, err
	}
	if q.Group == 0 {
		list, err := g.Topics()
		if list.Version > q.TopicsVersion {
			s.Topics = &list
		}
		return s, err
	}
	return s, nil
}

// summaryRequest asks for a summary with counts, or else with the list of topics.
type summaryRequest struct {
	Group         uint64 `v:"group"`
	Counts        bool   `v:"counts"`
	TopicsVersion uint64 `v:"topics_version"` // that the caller has
}

type summary struct {
	Partitions []partitionSummary `v:"partitions"`
	Outcomes   []originSummary    `v:"outcomes"`
	Topics     *core.Topics       `v:"topics"` // of the first group, if the caller's are older

	// Counted since the start of the node that answers.
	Records     []recordCount `v:"records"`
	DeadLetters int64         `v:"dead_letters"`

	Closed []partitionSummary `v:"closed" since:"feature.KafkaFailover"`
}

type partitionSummary struct {
	Partition core.Partition `v:"partition"`
	Next      int64          `v:"next"`
	Events    int64          `v:"events"`
	Gap       string         `v:"gap"`
}

func summarisePartitions(states []core.PartitionState) (list []partitionSummary) {
	for _, p := range states {
		list = append(list, partitionSummary{p.Partition, p.Next, p.Events, p.Gap})
	}
	return list
}

func expandSummaries(list []partitionSummary) (states []core.PartitionState) {
	for _, p := range list {
		states = append(states, core.PartitionState{Partition: p.Partition, Next: p.Next, Events: p.Events, Gap: p.Gap})
	}
	return states
}

type originSummary struct {
	Origin      string `v:"origin"`
	Applied     int64  `v:"applied"`
	Duplicates  int64  `v:"duplicates"`
	DeadLetters int64  `v:"dead_letters"`
	Ignored     int64  `v:"ignored"`
}

type recordCount struct {
	Type  string `v:"type"`
	Count int64  `v:"count"`
}

func (s *summary) toStatus(leader string) group.Status {
	status := group.Status{Outcomes: map[string]group.Outcomes{}}
	status.Leader = leader
	status.Partitions, status.Closed = expandSummaries(s.Partitions), expandSummaries(s.Closed)
	for _, o := range s.Outcomes {
		status.Outcomes[o.Origin] = group.Outcomes{Applied: o.Applied, Duplicates: o.Duplicates, DeadLetters: o.DeadLetters, Ignored: o.Ignored}
	}
	return status
}
