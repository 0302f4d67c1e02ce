package group

import (
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/metrics"
)

// inputs opens a leadership's input partitions in the log, and then starts their sources. It
// belongs to the leadership's steps.
type inputs struct {
	cfg      *Config
	replica  *replica
	machines *leader.Leadership
	kafka    *kafkaBinder

	list      []Input
	opening   map[core.Partition]bool // an opening control is proposed
	started   bool                    // the sources of list are in the intake
	firstRead bool                    // the first topics have been read to their end
}

// Input is an input partition that this group reads.
type Input struct {
	Partition core.Partition
	ID        connectors.PartitionID
	Start     int64  // offset at which to open it the first time; may be connectors.UnknownStart
	Reason    string // if it is opened after a gap, the gap's reason
	Removed   bool   // it is to be closed instead
}

// setList replaces the inputs. Pending openings are proposed again: they may have been refused
// while their shard was moving.
func (s *inputs) setList(list []Input) {
	for _, in := range list {
		if in.Removed {
			s.machines.Intake.RemoveSource(in.Partition)
			s.machines.Proposer.QueueControl(&core.Control{Kind: core.ControlClose, Partition: new(in.Partition)})
		}
	}
	s.list, s.started = slices.DeleteFunc(list, func(in Input) bool { return in.Removed }), false
	clear(s.opening)
	s.startSources()
}

// startSources starts all sources or none. The replay clock's merge must know every partition
// before it lets anything pass, and so must topics that wait for the first topics.
func (s *inputs) startSources() {
	next, stored := map[core.Partition]int64{}, map[core.Partition]core.PartitionState{}
	allOpen := peekCore(s.replica, func(c *core.Core) bool {
		partitions := c.Partitions()
		for _, p := range partitions {
			stored[p.Partition] = p
		}
		s.kafka.notePartitions(partitions)
		return s.openPartitions(c, next)
	})
	s.machines.Proposer.SetInputsComplete(allOpen && len(next) == len(s.list))
	if !allOpen {
		return
	}
	for _, in := range s.list {
		if offset, ok := next[in.Partition]; ok {
			p := stored[in.Partition]
			s.machines.Intake.AddSource(in.Partition, in.ID, offset, p.Idle).SetIDShift(p.IDShift)
		}
	}
	s.started = true
	s.machines.Intake.MarkStarted()
}

// openPartitions stores the offsets of open partitions in next and proposes to open the
// others. It reports whether none has to be waited for.
func (s *inputs) openPartitions(c *core.Core, next map[core.Partition]int64) bool {
	allOpen := true
	for _, in := range s.list {
		if !c.ServesShard(s.cfg.Core.ShardOfPartition(in.Partition)) {
			continue // its shard is moving, and its next owner will read it
		}
		switch offset, open := c.NextOffset(in.Partition); {
		case open:
			next[in.Partition] = offset
			delete(s.opening, in.Partition)
		case in.Start == connectors.UnknownStart: // left out, if possible, until a list has its start
			if _, added := core.SplitAlias(in.Partition.Topic); s.cfg.Core.Clock == core.ClockReplay || added == "" && s.cfg.First(in.Partition.Topic) {
				allOpen = false
			}
		default:
			allOpen = false
			s.machines.Intake.RemoveSource(in.Partition) // it has one if it was added again before it was closed
			if !s.opening[in.Partition] {
				s.opening[in.Partition] = true
				s.machines.Proposer.QueueControl(&core.Control{Kind: core.ControlOpen, Partition: new(in.Partition), From: in.Start,
					Reason: in.Reason})
			}
		}
	}
	return allOpen
}

// updateFirstRead reports whether firstRead has just become true.
func (s *inputs) updateFirstRead() bool {
	if !s.started || s.firstRead {
		return false
	}
	s.firstRead = s.machines.FirstTopicsRead()
	return s.firstRead
}

// latencyTracker measures, once per fetch, the time from its arrival until it is applied.
type latencyTracker map[connectors.PartitionID][]arrival

// arrival says when the records below an offset arrived.
type arrival struct {
	below int64
	at    time.Time
}

func (t latencyTracker) recordArrival(b fetchedBatch) {
	if b.Position > b.From {
		t[b.Partition] = append(t[b.Partition], arrival{b.Position, b.at})
	}
}

// findArrival returns when a record that has just been applied arrived.
func (t latencyTracker) findArrival(p connectors.PartitionID, offset int64) (at time.Time, isKnown bool) {
	for _, a := range t[p] {
		if offset < a.below {
			return a.at, true
		}
	}
	return at, false
}

func (t latencyTracker) observeEntry(e *core.Entry, intake *leader.Intake, m *metrics.Group) {
	for i := range e.Items {
		r := e.Items[i].Range
		if r == nil {
			continue
		}
		if s := intake.Source(r.Partition); s != nil {
			list := t[s.ID()]
			for ; len(list) > 0 && list[0].below <= r.To; list = list[1:] {
				m.ObserveDecision(time.Since(list[0].at))
			}
			t[s.ID()] = list
		}
	}
}
