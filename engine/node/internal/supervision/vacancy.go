package supervision

import (
	"context"
	"errors"
	"time"

	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
)

// errMovedAway stops a replica whose group has removed it for good.
var errMovedAway = errors.New("replica has moved away")

func (sv *Supervisor) isHolder(s *replica.Slot) bool {
	return sv.dir.Layout().Holds(sv.cfg.ID, s.GroupID())
}

// awaitAssignment empties the slot of a group that lives elsewhere, and waits until the layout puts the
// group here. Then it opens a new replica. It returns nil if ctx ends first.
//
// The slot is recorded as vacant before its files are deleted, so a crash in between leads here again.
// The new replica has a generation that the group has never seen.
func (sv *Supervisor) awaitAssignment(ctx context.Context, s *replica.Slot) error {
	if record := s.LoadRecord(); !record.Vacant {
		sv.cfg.Log.Info("replica has moved away, and is deleted", "group", s.GroupID(), "replica", s.ReplicaID())
		if err := s.SaveRecord(datadir.ReplicaRecord{Generation: record.Generation, Vacant: true}); err != nil {
			return err
		}
		s.ClearState()
		sv.changes.NotifyAll()
	}
	if err := s.DeleteFiles(); err != nil {
		return err
	}
	for change := sv.changes.NextChange(); !sv.isHolder(s); change = sv.changes.NextChange() {
		if !wait.SleepOrWake(ctx, roster.ProbeEvery, change) {
			return nil
		}
	}
	if err := s.SaveRecord(datadir.ReplicaRecord{Generation: max(datadir.UnusedGeneration(time.Now()), sv.nextGeneration(s))}); err != nil {
		return err
	}
	sv.cfg.Log.Info("replica is moving to this node", "group", s.GroupID(), "replica", s.ReplicaID())
	defer sv.changes.NotifyAll()
	return sv.opener.openGroup(s)
}

// explainUnwanted says why a replica does not ask to be in its group.
func (sv *Supervisor) explainUnwanted() string {
	if sv.dir.IsLeaving() {
		return "this node is being removed from the cluster"
	}
	return "the replica is moving to another node"
}
