package node

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
)

// summaries knows what the groups that are not read on this node have made of their inputs, and brings the list of topics
// from the first. It asks as often as the prober does, so that a status needs no call. Like a replica that is cut
// off, it keeps what it last knew.
type summaries struct {
	cfg       *Config
	suppliers *suppliers
	topics    *topics

	latest []atomic.Pointer[summary] // by group; nil while it is read here
}

func (sm *summaries) run(ctx context.Context) {
	for {
		var calls sync.WaitGroup
		for id := range sm.latest {
			if sm.suppliers.isLocal(id) {
				sm.latest[id].Store(nil)
			} else {
				calls.Go(func() { sm.refreshGroup(ctx, id) })
			}
		}
		if calls.Wait(); !sleep(ctx, probeEvery) {
			return
		}
	}
}

func (sm *summaries) refreshGroup(ctx context.Context, id int) {
	q := &summaryRequest{Group: uint64(id), TopicsVersion: sm.topics.table.Load().version}
	for _, node := range sm.suppliers.listNodes(id) {
		if s, err := sm.fetchSummary(ctx, node, q); err == nil { // the status tells of nodes and groups that are down
			if sm.latest[id].Store(s); s.Topics != nil {
				sm.topics.adoptList(s.Topics)
			}
			return
		}
	}
}

func (sm *summaries) fetchSummary(ctx context.Context, node string, q *summaryRequest) (*summary, error) {
	if node != sm.cfg.ID {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, statusTimeout)
		defer cancel()
	}
	return callSupplier(ctx, sm.suppliers, node, callSummary, q, sm.serveSummary)
}

// listPartitions returns the open partitions of all groups.
func (sm *summaries) listPartitions() (list []core.Partition) {
	for id := range sm.latest {
		if s := sm.latest[id].Load(); s != nil {
			for _, p := range s.Partitions {
				list = append(list, p.Partition)
			}
		} else if g := sm.suppliers.replicas.group(id); g != nil {
			for _, p := range g.Partitions() {
				list = append(list, p.Partition)
			}
		}
	}
	return list
}

// completeStatuses takes the statuses of this node's replicas, and returns the inputs of all groups in that form.
func (sm *summaries) completeStatuses(local []group.Status) (all []group.Status) {
	for id := range sm.latest {
		at := slices.IndexFunc(local, func(s group.Status) bool { return s.Group == id })
		if s := sm.latest[id].Load(); s != nil && !sm.suppliers.isLocal(id) {
			all = append(all, s.toStatus(sm.suppliers.router.leaderOf(id)))
		} else if at >= 0 {
			all = append(all, local[at])
		}
	}
	return all
}

func (sm *summaries) serveSummary(ctx context.Context, q *summaryRequest) (*summary, error) {
	g, err := sm.suppliers.requireLocal(q.Group)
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
	s := &summary{}
	for _, p := range status.Partitions {
		s.Partitions = append(s.Partitions, partitionSummary{p.Partition, p.Next, p.Events, p.Gap})
	}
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
}

type partitionSummary struct {
	Partition core.Partition `v:"partition"`
	Next      int64          `v:"next"`
	Events    int64          `v:"events"`
	Gap       string         `v:"gap"`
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
	for _, p := range s.Partitions {
		status.Partitions = append(status.Partitions, core.PartitionState{Partition: p.Partition, Next: p.Next, Events: p.Events, Gap: p.Gap})
	}
	for _, o := range s.Outcomes {
		status.Outcomes[o.Origin] = group.Outcomes{Applied: o.Applied, Duplicates: o.Duplicates, DeadLetters: o.DeadLetters, Ignored: o.Ignored}
	}
	return status
}
