package leader

import (
	"cmp"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Intake holds a group's sources. Under the wall clock it merges their records by when they came
// (backlog.go), under the replay clock strictly by event time (merge.go).
type Intake struct {
	limits   Limits
	plan     *topology.Plan
	sharding state.Sharding
	clock    core.Clock
	policy   GapPolicy
	first    func(topic string) bool
	open     bool // first topics have been read to their end
	sources  []*Source
	removed  []Action
	merge    merge

	logClock logClock

	// Under the wall clock.
	logTime     state.Time // of the last entry proposed
	limit       state.Time // latest arrival that may pass; see [pace]
	resumed     state.Time // log time when the leadership began
	factsBefore state.Time // see [Intake.hasEarlierFacts]
	started     bool       // all sources have been added
	startWait   patience
	readThrough state.Time // arrival of the last record offered
	turns       uint64     // counts ranges
	returned    bool       // a source that was given up on has answered
}

// ActionKind says what to tell the fetcher.
type ActionKind uint8

const (
	Assign ActionKind = iota // start, or start again, at Offset
	Pause
	Resume
	Remove
)

// Action is an instruction for the fetcher.
type Action struct {
	Kind      ActionKind
	Partition connectors.PartitionID
	Offset    int64
	IDShift   int64 // with Assign; see [core.PartitionState]
}

// AddSource starts reading a partition that is open in the core. id is its name in Kafka; next
// and idle come from the core.
func (in *Intake) AddSource(p core.Partition, id connectors.PartitionID, next int64, idle bool) *Source {
	if s := in.Source(p); s != nil {
		return s
	}
	s := &Source{partition: p, id: id, limits: &in.limits, policy: in.policy,
		next: next, read: next, tail: next, stable: -1, assign: true, reportedIdle: idle, arrivals: arrivals{resumed: in.resumed}}
	at, _ := in.findSource(p)
	in.sources = slices.Insert(in.sources, at, s)
	return s
}

// MarkStarted says that all partitions that are known have their source.
func (in *Intake) MarkStarted() {
	in.returned = in.returned || !in.started && in.startWait.ended
	in.started = true
}

// RemoveSource stops reading a partition.
func (in *Intake) RemoveSource(p core.Partition) {
	if at, found := in.findSource(p); found {
		in.removed = append(in.removed, Action{Kind: Remove, Partition: in.sources[at].id})
		in.sources = slices.Delete(in.sources, at, at+1)
	}
}

// Source finds the source of a partition, or nil.
func (in *Intake) Source(p core.Partition) *Source {
	at, ok := in.findSource(p)
	if !ok {
		return nil
	}
	return in.sources[at]
}

// Sources returns the sources, ordered by topic, topic id and partition.
func (in *Intake) Sources() []*Source { return in.sources }

// AddBatch hands a batch to its source, or drops it if the partition is no longer read.
func (in *Intake) AddBatch(b *Batch, now state.Time) {
	for i := range b.records {
		in.logClock.observeTimestamp(b.records[i].produced, now)
	}
	for _, s := range in.sources {
		if s.id == b.Partition || planted.Is("leader: topic made anew read for the old one") && s.id.Topic == b.Partition.Topic && s.id.Partition == b.Partition.Partition {
			wasSilent := s.wait.ended
			if s.addBatch(b, in.logTime, now); wasSilent && !s.wait.ended {
				in.returned = true
				in.renewPatience()
			}
			return
		}
	}
}

// TakeActions returns the pending instructions for the fetcher, each once, in order.
func (in *Intake) TakeActions(now state.Time) []Action {
	do := in.removed
	in.removed = nil
	for _, s := range in.sources {
		if s.assign && s.stopped == "" {
			if s.paused {
				do = append(do, Action{Kind: Resume, Partition: s.id})
			}
			do = append(do, Action{Kind: Assign, Partition: s.id, Offset: s.read, IDShift: s.idShift})
			s.assign, s.paused = false, false
		}
		switch {
		case !s.paused && s.bytes > in.limits.BufferBytes:
			s.paused = true
			do = append(do, Action{Kind: Pause, Partition: s.id})
		case s.paused && s.bytes <= in.limits.BufferBytes/2:
			s.paused = false
			do = append(do, Action{Kind: Resume, Partition: s.id})
		}
	}
	return do
}

// firstRead reports whether this group has applied every first topic it reads up to the end, or
// up to a record that came during an outage, which is merged with the others. A silent one is
// waited for without end only while the group has never read anything.
func (in *Intake) firstRead() bool {
	for _, s := range in.sources {
		// Behind an open gate every record is merged, and may have to wait for a group whose gate is shut.
		merged := s.offered == 0 && s.hasPending() && in.clock != core.ClockReplay && (in.open || !in.hasEarlierFacts(s))
		givenUp := s.wait.ended && slices.ContainsFunc(in.sources, func(s *Source) bool { return s.next > 0 })
		if in.first(s.partition.Topic) && !s.AtEnd() && s.stopped == "" && !merged && !givenUp {
			return false
		}
	}
	return true
}

// OpenAll admits the topics that, at the start of every leadership, wait for the first
// topics. The replay clock needs no such gate: there event time decides the order.
func (in *Intake) OpenAll() { in.open = true }

// pendingBytes returns the size of the records that are not offered yet, unless the next has to wait.
func (in *Intake) pendingBytes() (bytes int) {
	for _, s := range in.sources {
		bytes += s.pendingBytes()
	}
	if bytes > 0 && in.clock != core.ClockReplay {
		if next, _ := in.nextArrival(); next == nil {
			return 0
		}
	}
	return bytes
}

// takeRanges fills a budget with merged ranges. A record larger than the budget
// is taken only if it is alone in the entry.
func (in *Intake) takeRanges(budget int, alone bool, emit func(*core.Range)) (bytes int) {
	if in.clock == core.ClockReplay {
		return in.merge.takeRanges(in.sources, budget, alone, emit)
	}
	return in.takeArrivals(budget, alone, emit)
}

// findSource searches the sources, whose order also breaks ties in the merge.
func (in *Intake) findSource(p core.Partition) (at int, found bool) {
	return slices.BinarySearchFunc(in.sources, p, func(s *Source, p core.Partition) int {
		q := &s.partition
		return cmp.Or(cmp.Compare(q.Topic, p.Topic), cmp.Compare(q.TopicID, p.TopicID), cmp.Compare(q.Partition, p.Partition))
	})
}
