package supervision

import (
	"context"
	"fmt"
	"strings"
	"time"

	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
)

// replaceReplica replaces a damaged replica as soon as the other members can do without it. It
// returns nil once the slot has a new one, the group has moved away, or ctx ends.
//
// The old replica leaves the group before its files are touched. That takes a majority, so of
// two damaged replicas that ask at once at most one loses its files. The files are quarantined
// before the new generation is recorded; after a crash in between they count as lost, which
// leads here again.
func (sv *Supervisor) replaceReplica(ctx context.Context, s *replica.Slot) error {
	for ctx.Err() == nil && sv.isHolder(s) {
		why, err := sv.tryReplace(ctx, s)
		if err != nil || why == "" {
			return err
		}
		if s.SetActivity(why) && ctx.Err() == nil {
			sv.cfg.Log.Error("replica is not replaced", "group", s.GroupID(), "replica", s.ReplicaID(), "why", why)
			sv.changes.NotifyAll()
		}
		wait.Sleep(ctx, replaceEvery)
	}
	return nil
}

const (
	replaceEvery   = time.Second     // between attempts to replace a replica
	replaceTimeout = 5 * time.Second // for one call to the leader
)

// tryReplace makes one attempt. If why is set, it says what is missing, and no file was
// changed.
func (sv *Supervisor) tryReplace(ctx context.Context, s *replica.Slot) (why string, err error) {
	if err := sv.prober.ProbeAll(ctx); err != nil {
		return "", err
	}
	if sv.disk.Usage().Full {
		return "the disk has no space for a new replica", nil
	}
	leader, why := sv.checkReplaceable(s)
	if why != "" {
		return why, nil
	}
	ctx, cancel := context.WithTimeout(ctx, replaceTimeout)
	defer cancel()
	q := &replicaRequest{Group: uint64(s.GroupID()), Replica: s.ReplicaID()}
	if _, err := rpc.CallNode[rpc.Empty](ctx, sv.transport, leader, callRemove, q); err != nil {
		return "waiting to be removed from the group: " + err.Error(), nil
	}
	old := s.ReplicaID()
	moved, err := s.QuarantineFiles(time.Now())
	if err != nil {
		return "", err
	}
	if err := s.SaveRecord(datadir.ReplicaRecord{Generation: sv.nextGeneration(s)}); err != nil {
		return "", err
	}
	sv.cfg.Log.Error("replica is being replaced", "group", s.GroupID(), "old", old, "new", s.ReplicaID(), "reason", s.LoadState().Damage, "files", moved)
	if err := sv.opener.openGroup(s); err != nil {
		return "", err // even a new directory can't be opened
	}
	sv.changes.NotifyAll()
	return "", nil
}

// checkReplaceable returns the leader that can admit a new replica, or why there must be none
// yet: without a healthy majority, the damaged files may hold the only copy of committed
// entries.
func (sv *Supervisor) checkReplaceable(s *replica.Slot) (leader, why string) {
	id := sv.dir.Identity()
	if !sv.dir.WantsReplica(sv.cfg.ID, s.GroupID()) {
		return "", sv.explainUnwanted()
	}
	members, healthy := 1, 0
	var others []string
	for _, m := range id.Members {
		if m.ID == sv.cfg.ID || !id.Layout.Holds(m.ID, s.GroupID()) {
			continue
		}
		v := sv.peers.ViewOf(m.ID)
		r := v.ReplicaOf(s.GroupID())
		if v.IsFresh() && (m.State == datadir.MemberJoining || m.State == datadir.MemberLeaving || id.Layout.IsArriving(m.ID, s.GroupID())) && (r == nil || !r.Votes) {
			continue // it does not count towards the majority
		}
		members++
		switch {
		case !v.IsFresh():
			others = append(others, m.ID+" does not respond")
		case r == nil:
			others = append(others, m.ID+" has no replica")
		case r.Damaged != "":
			others = append(others, m.ID+" is damaged too")
		case !r.Healthy || !r.Votes:
			others = append(others, m.ID+" does not vote")
		default:
			healthy++
			others = append(others, m.ID+" is healthy")
		}
	}
	need := members/2 + 1
	leader = sv.peers.ReportedLeader(s.GroupID())
	switch {
	case s.LoadState().Disputed:
		return "", "the correct replica cannot be determined: the files stay as they are, and " + recoverAdvice
	case id.Layout.IsArriving(sv.cfg.ID, s.GroupID()) && leader != "": // the group has all its earlier replicas
	case members < 3:
		return "", fmt.Sprintf("%s, but one of two members is not a quorum and can't add a new replica: "+
			"the files stay as they are, and "+recoverAdvice, strings.Join(others, ", "))
	case healthy < need:
		return "", fmt.Sprintf("%s: replacing the replica needs %d of %d members to be healthy. The files stay as they are; "+
			"if the problem persists, "+recoverAdvice, strings.Join(others, ", "), need, members)
	case leader == "":
		return "", "the other replicas have no leader"
	}
	return leader, ""
}

const recoverAdvice = "'anabranch cluster recover' can rebuild the cluster from the surviving nodes, " +
	"if you accept possible data loss"

// nextGeneration returns a generation above any that this node has had in the group, as far as
// any member knows.
func (sv *Supervisor) nextGeneration(s *replica.Slot) uint64 {
	last := s.LoadRecord().Generation
	for _, m := range sv.dir.Identity().Members {
		if r := sv.peers.ViewOf(m.ID).ReplicaOf(s.GroupID()); r != nil {
			last = max(last, r.LastGeneration(sv.cfg.ID))
		}
	}
	return last + 1
}
