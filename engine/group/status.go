package group

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/peer"
	"anabranch.dev/state"
)

// Status is a group as this node sees it.
type Status struct {
	connectors.GroupStatus
	OutboxBytes int64
	OutboxAge   state.Time // while this replica leads
	Partitions  []core.PartitionState
	Closed      []core.PartitionState
	Outcomes    map[string]Outcomes // of events, by origin: a partition's name
	Sources     []SourceStatus      // while this replica leads
	LogBytes    int64               // since the last snapshot
}

// Outcomes counts what became of an origin's events in this group.
type Outcomes struct{ Applied, Duplicates, DeadLetters, Ignored int64 }

// SourceStatus describes the reading of one partition.
type SourceStatus struct {
	Partition core.Partition
	ID        connectors.PartitionID
	Next, End int64
	State     string
}

// Status collects the status from the group's parts. It changes nothing.
func (g *Group) Status(ctx context.Context) (Status, error) {
	var s Status
	s.Group, s.Replica, s.Role = g.cfg.Core.Group, g.cfg.Replica, "stopped"
	if errors.Is(g.Err(), ErrDamaged) {
		s.Role, s.Damaged = "damaged", g.Err().Error()
	}
	if !g.consensus.isRunning() {
		return s, nil
	}
	if _, err := g.replica.readState(func(c *core.Core, store Store) {
		s.Applied, s.Written = g.AppliedIndex(), store.Written()
		fillCoreStatus(c, &s)
	}); err != nil {
		return s, nil // it is being stopped
	}
	g.consensus.fillStatus(&s)
	s.SnapshotIndex, s.LogBytes = g.storage.snapshotIndex(), g.snapshotter.logBytes.Load()
	asLeader := s
	switch leads, err := g.leadLoop.awaitCall(ctx, func(l *leadership) { l.fillStatus(&asLeader) }); {
	case err != nil:
		return s, err
	case leads:
		return asLeader, nil
	case s.Halted != "":
		s.Delivery = "stopped: group is halted"
	default:
		s.Delivery = "waiting: not leader"
	}
	return s, nil
}

func fillCoreStatus(c *core.Core, s *Status) {
	s.LogTime, s.Level = c.LogTime(), c.Level()
	s.OutboxRecords, s.OutboxBytes = c.OutboxDepth()
	s.LaneMessages = int(c.LaneMessages())
	s.DeadLettered = int(c.DeadLetterCount())
	for _, m := range c.Moves() {
		if m.Phase == core.PhaseFrozen {
			s.ShardsFrozen++
		}
	}
	s.Partitions, s.Closed = c.Partitions(), core.ClosedPartitions(c)
	s.Outcomes = map[string]Outcomes{}
	c.VisitCounters(func(origin string, applied, duplicates, deadLetters, ignored int64) {
		s.Outcomes[origin] = Outcomes{applied, duplicates, deadLetters, ignored}
	})
	if h := c.Halted(); h != nil {
		s.Halted = fmt.Sprintf("%s at message %d of entry %d", h.Code, h.Message, h.Index)
	}
}

func (c *consensus) fillStatus(s *Status) {
	s.Leader = peer.NodeOf(c.Leader())
	if s.Role = strings.ToLower(c.raft.State().String()); !c.IsVoter() {
		s.Role = "joining"
	}
	s.Term, s.Commit, s.Voters = c.raft.CurrentTerm(), c.CommitIndex(), len(c.listVoters())
}

func (l *leadership) fillStatus(s *Status) {
	now, d := l.clock.now(), l.machines.Delivery
	s.Delivery = string(d.State())
	if why := d.StateReason(); why != "" {
		s.Delivery += ": " + why
	}
	s.OutboxOldest, s.CatchUp = d.OldestTime(), l.machines.DescribeCatchUp(now)
	s.OutboxAge = l.machines.OutboxAge(now)
	if l.readOnly {
		s.CatchUp = nil // waiting would not help
	}
	for _, src := range l.machines.Intake.Sources() {
		s.Sources = append(s.Sources, SourceStatus{Partition: src.Partition(), ID: src.ID(),
			Next: src.NextOffset(), End: src.StableOffset(), State: src.State(now)})
	}
}
