package supervision

import (
	"context"
	"errors"
	"time"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
)

// A replica on a full disk must take no entries. There are two ways to that:
//
//   - If a majority of its group has room, it is suspended: it hands over and closes, as if its node had stopped.
//   - Otherwise nothing can be decided anyway. It stays, so that the group has a leader that answers reads, and
//     that leader proposes nothing.
//
// Each node works this out from the probes. Nodes may disagree for a second, which the floor of free space allows
// for. If a write fails all the same, the replica is suspended, and later opened as after a crash.

// errSuspended stops a replica whose group can go on without it.
var errSuspended = errors.New("replica is suspended")

// roomCount sorts the voters of a group by their disks. One that does not run is neither with room nor full.
type roomCount struct{ voters, withRoom, full int }

func (c roomCount) canDecide() bool  { return c.withRoom > c.voters/2 }
func (c roomCount) isReadOnly() bool { return c.full > 0 && !c.canDecide() }

// countRoom counts this node's replica as if it ran.
func (sv *Supervisor) countRoom(s *replica.Slot, isFull bool) (c roomCount) {
	id := sv.dir.Identity()
	for _, m := range id.Members {
		if !id.Layout.Holds(m.ID, s.GroupID()) {
			continue
		}
		inTransit := m.State == datadir.MemberJoining || !sv.dir.WantsReplica(m.ID, s.GroupID()) || id.Layout.IsArriving(m.ID, s.GroupID())
		var votes, hasRoom bool
		if m.ID == sv.cfg.ID {
			g := s.Group()
			votes, hasRoom = !inTransit || g != nil && g.IsVoter(), !isFull
		} else if v := sv.peers.ViewOf(m.ID); v.IsFresh() && v.ReplicaOf(s.GroupID()) != nil {
			r := v.ReplicaOf(s.GroupID())
			hasRoom = r.Healthy
			votes = r.Votes && r.Healthy || v.Hello.HasFullVoter(s.GroupID())
		}
		switch {
		case votes && hasRoom:
			c.withRoom++
		case votes:
			c.full++
		case inTransit:
			continue
		}
		c.voters++
	}
	return c
}

// watchRoom keeps a running replica read-only for as long as it must be. It returns errSuspended if the replica
// must stop, and nil when ctx ends.
func (sv *Supervisor) watchRoom(ctx context.Context, s *replica.Slot, g *group.Group) error {
	for {
		isFull := sv.disk.Usage().Full
		count := sv.countRoom(s, isFull)
		if isFull && count.canDecide() {
			// A closed replica deletes nothing, so its spool would keep the disk full for good.
			if err := g.DropSpool(); err != nil {
				sv.cfg.Log.Warn("cannot delete the unarchived log from the full disk", "group", s.GroupID(), "err", err)
			}
			sv.balancer.HandOver(ctx, s.GroupID(), g)
			return errSuspended
		}
		g.SetReadOnly(count.isReadOnly())
		if !wait.Sleep(ctx, diskspace.MeasureEvery) {
			return nil
		}
	}
}

func (sv *Supervisor) suspendReplica(s *replica.Slot) {
	sv.replicas.RememberLevel(max(sv.replicas.LowestLevel(), sv.dir.Identity().Level))
	s.MarkSuspended()
	sv.cfg.Log.Info("replica is suspended, as the disk is full", "group", s.GroupID())
	sv.changes.NotifyAll()
}

// resumeReplica opens a suspended replica when the disk has room, or when its group needs it to answer reads. It
// also returns once the group has moved away, or ctx ends.
func (sv *Supervisor) resumeReplica(ctx context.Context, s *replica.Slot) error {
	var missed time.Duration // for how long the group has decided without it
	for wait.Sleep(ctx, diskspace.MeasureEvery) && sv.isHolder(s) {
		if v := sv.peers.ViewOf(sv.peers.ReportedLeader(s.GroupID())); v.IsFresh() {
			sv.replicas.RememberLevel(v.Hello.LevelInForce())
		}
		usage := sv.disk.Usage()
		if usage.Full && sv.countRoom(s, true).canDecide() {
			missed += diskspace.MeasureEvery
			continue
		}
		// A replica that is far behind would be sent all that it has missed.
		if usage.Full && (missed > roster.ViewTTL || !usage.CanOpenReplica()) {
			continue
		}
		sv.cfg.Log.Info("replica is resumed", "group", s.GroupID(), "read_only", usage.Full)
		err := sv.OpenReplica(s)
		sv.changes.NotifyAll()
		return err
	}
	return nil
}
