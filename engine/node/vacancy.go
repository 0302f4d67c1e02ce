package node

import (
	"context"
	"errors"
	"time"
)

// errMovedAway stops a replica whose group has removed it for good.
var errMovedAway = errors.New("replica has moved away")

func (sv *supervisor) isHolder(s *slot) bool { return sv.dir.layout().Holds(sv.cfg.ID, s.id) }

// awaitAssignment empties the slot of a group that lives elsewhere, and waits until the layout puts the
// group here. Then it opens a new replica. It returns nil if ctx ends first.
//
// The slot is recorded as vacant before its files are deleted, so a crash in between leads here again.
// The new replica has a generation that the group has never seen.
func (sv *supervisor) awaitAssignment(ctx context.Context, s *slot) error {
	if record := s.loadRecord(); !record.Vacant {
		sv.cfg.Log.Info("replica has moved away, and is deleted", "group", s.id, "replica", s.replicaID())
		if err := s.saveRecord(replicaRecord{Generation: record.Generation, Vacant: true}); err != nil {
			return err
		}
		s.clearState()
		sv.changes.notifyAll()
	}
	if err := s.deleteFiles(); err != nil {
		return err
	}
	for change := sv.changes.nextChange(); !sv.isHolder(s); change = sv.changes.nextChange() {
		if !sleepOrWake(ctx, probeEvery, change) {
			return nil
		}
	}
	if err := s.saveRecord(replicaRecord{Generation: max(unusedGeneration(time.Now()), sv.nextGeneration(s))}); err != nil {
		return err
	}
	sv.cfg.Log.Info("replica moves here", "group", s.id, "replica", s.replicaID())
	defer sv.changes.notifyAll()
	return sv.opener.openGroup(s)
}

// explainUnwanted says why a replica does not ask to be in its group.
func (sv *supervisor) explainUnwanted() string {
	if sv.dir.isLeaving() {
		return "this node is being removed from the cluster"
	}
	return "the replica is moving to another node"
}
