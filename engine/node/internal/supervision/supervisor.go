package supervision

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/cluster"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/wait"
)

// Supervisor keeps a voting replica of every group that lives here: it runs the replica, has a new one
// admitted to its group, replaces a damaged one (replace.go), follows the layout (vacancy.go)
// and waits out a full disk (fulldisk.go). Its state is in the slots.
//
// A replica that has lost its files never returns under its old id, because it can't stand by
// its votes. Its successor has a higher generation.
type Supervisor struct {
	cfg        *config.Config
	dir        *datadir.Directory
	changes    *wait.Notifier
	replicas   *replica.Set
	peers      *roster.Peers
	transport  *rpc.Transport
	prober     *cluster.Prober
	membership *cluster.Membership
	opener     *Opener
	balancer   *cluster.Balancer
	disk       *diskspace.Gauge
}

// NewSupervisor returns the supervisor of all slots. Nothing runs before [Supervisor.RunSlot].
func NewSupervisor(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, replicas *replica.Set, peers *roster.Peers,
	transport *rpc.Transport, prober *cluster.Prober, membership *cluster.Membership, opener *Opener,
	balancer *cluster.Balancer, disk *diskspace.Gauge,
) *Supervisor {
	return &Supervisor{cfg: cfg, dir: dir, changes: changes, replicas: replicas, peers: peers, transport: transport,
		prober: prober, membership: membership, opener: opener, balancer: balancer, disk: disk}
}

const (
	bootstrapPollEvery = 10 * time.Millisecond  // until a new replica has its files
	admissionPollEvery = 200 * time.Millisecond // from then on
)

// OpenReplica opens a slot's replica. A damaged one is left for RunSlot to replace, unless
// this node is the whole cluster. One that has no room is left for RunSlot to resume.
func (sv *Supervisor) OpenReplica(s *replica.Slot) error {
	if !sv.disk.Usage().CanOpenReplica() {
		sv.suspendReplica(s)
		return nil
	}
	err := sv.opener.openGroup(s)
	if group.IsDiskFull(err) {
		sv.disk.RecordRefusal(err)
		sv.suspendReplica(s)
		return nil
	}
	if err == nil || sv.dir.IsAlone() || !errors.Is(err, group.ErrDamaged) && !errors.Is(err, ErrFilesGone) {
		return err
	}
	sv.retireDamaged(s, err)
	return nil
}

func (sv *Supervisor) retireDamaged(s *replica.Slot, err error) {
	s.MarkDamaged(err)
	sv.cfg.Log.Error("replica is damaged", "group", s.GroupID(), "replica", s.ReplicaID(), "err", err, "files", sv.dir.GroupDir(s.GroupID()))
	sv.changes.NotifyAll()
}

// RunSlot runs a slot's replica and its successors until ctx ends. An error stops the node.
func (sv *Supervisor) RunSlot(ctx context.Context, s *replica.Slot) error {
	return sv.disk.RetryWhileFull(ctx, func(ctx context.Context) error {
		err := sv.runReplicas(ctx, s)
		if group.IsDiskFull(err) && s.LoadState().Damage == "" && !s.LoadRecord().Vacant {
			sv.suspendReplica(s)
		}
		return err
	})
}

// runReplicas leaves no replica open.
func (sv *Supervisor) runReplicas(ctx context.Context, s *replica.Slot) error {
	for ctx.Err() == nil {
		g := s.Group()
		if g == nil && (s.LoadRecord().Vacant || !sv.isHolder(s)) {
			if err := sv.awaitAssignment(ctx, s); err != nil {
				return err
			}
			continue
		}
		if s.LoadState().Suspended {
			if err := sv.resumeReplica(ctx, s); err != nil {
				return err
			}
			continue
		}
		if g == nil {
			if err := sv.replaceReplica(ctx, s); err != nil {
				return err
			}
			continue
		}
		err := sv.runReplica(ctx, s, g)
		switch {
		case errors.Is(err, errMovedAway):
			s.ClearState()
			continue
		case errors.Is(err, errSuspended):
			sv.suspendReplica(s)
			continue
		case err == nil:
			return nil
		case sv.dir.IsAlone() || !errors.Is(err, group.ErrDamaged):
			return err
		}
		sv.retireDamaged(s, err)
	}
	if g := s.Group(); g != nil { // the node was stopped before the replica was run
		return g.Close()
	}
	return nil
}

func (sv *Supervisor) runReplica(ctx context.Context, s *replica.Slot, g *group.Group) error {
	ctx, cancel := context.WithCancel(ctx)
	watchers, ctx := errgroup.WithContext(ctx)
	watchers.Go(func() error { return sv.maintainAdmission(ctx, s, g) })
	watchers.Go(func() error { return sv.watchRoom(ctx, s, g) })
	err := g.Run(ctx)
	cancel()
	reason := watchers.Wait()
	if err != nil && errors.Is(reason, errSuspended) {
		return err // a suspension must hide no fault
	}
	return errors.Join(err, reason)
}

// maintainAdmission has a replica admitted to its group, and marks it damaged if the group
// turns out to have dropped it.
func (sv *Supervisor) maintainAdmission(ctx context.Context, s *replica.Slot, g *group.Group) error {
	record := s.LoadRecord()
	voted := record.Generation == datadir.FoundingGeneration
	every, added := bootstrapPollEvery, false
	for wait.Sleep(ctx, every) {
		if !sv.isHolder(s) {
			return errMovedAway
		}
		members, index := g.Members()
		if len(members) == 0 && record.Generation == datadir.FoundingGeneration && !record.Made {
			continue // the group is still bootstrapping
		}
		if len(members) > 0 && !record.Made {
			record.Made, record.Founders = true, nil
			if err := s.SaveRecord(record); err != nil {
				return err
			}
		}
		every = admissionPollEvery
		switch votes := g.IsVoter(); {
		case votes && !voted:
			voted = true
			sv.cfg.Log.Info("replica votes", "group", s.GroupID(), "replica", s.ReplicaID())
			sv.changes.NotifyAll()
		case votes:
			if by := sv.droppedBy(s, members, index); by != "" && !sv.dir.WantsReplica(sv.cfg.ID, s.GroupID()) {
				sv.reportActivity(s, "removed from the group: "+sv.explainUnwanted())
			} else if by != "" {
				g.MarkDamaged(fmt.Errorf("replica %s is no longer in the group, according to node %s", s.ReplicaID(), by))
			}
		case len(members) > 0 || !added:
			// Once added, it waits for the group's configuration before asking again, so that
			// it never votes before node.json records its files.
			added = sv.requestAdmission(ctx, s, g) || added
		}
	}
	return nil
}

// droppedBy returns the node that leads the group with a configuration that lacks this replica and is
// newer than the members at index, or "". This happens when an old disk is put back.
//
// A new replica may vote before it has applied its own admission. Until then a report that lacks it is just old.
func (sv *Supervisor) droppedBy(s *replica.Slot, members []group.Member, index uint64) string {
	leader := sv.peers.ReportedLeader(s.GroupID())
	if leader == "" || !slices.ContainsFunc(members, func(m group.Member) bool { return m.Replica == s.ReplicaID() }) {
		return ""
	}
	r := sv.peers.ViewOf(leader).ReplicaOf(s.GroupID()) // nil if that node was just removed
	if r == nil || r.Index <= index || slices.Contains(r.Members, s.ReplicaID()) {
		return ""
	}
	return leader
}

// requestAdmission asks the leader for the next step of admitting the replica, and reports
// whether the step was taken.
func (sv *Supervisor) requestAdmission(ctx context.Context, s *replica.Slot, g *group.Group) (taken bool) {
	if !sv.dir.WantsReplica(sv.cfg.ID, s.GroupID()) {
		sv.reportActivity(s, sv.explainUnwanted())
		return false
	}
	if first := sv.earlierGroupToJoin(s.GroupID()); first >= 0 {
		sv.reportActivity(s, fmt.Sprintf("waiting for group %d to add this node", first))
		return false
	}
	activity := "waiting for a leader to add the replica"
	if leader := sv.remoteLeader(s.GroupID(), g); leader != "" {
		ctx, cancel := context.WithTimeout(ctx, replaceTimeout)
		defer cancel()
		q := &replicaRequest{Group: uint64(s.GroupID()), Replica: s.ReplicaID(), Applied: g.AppliedIndex()}
		a, err := rpc.CallNode[admitAnswer](ctx, sv.transport, leader, callAdmit, q)
		switch {
		case errors.Is(err, group.ErrSuperseded):
			g.MarkDamaged(err) // its successor gets a newer id
			return false
		case err != nil:
			activity = "waiting to be added to the group: " + err.Error()
		default:
			activity, taken = a.Admission, true
		}
	}
	sv.reportActivity(s, activity)
	return taken
}

// earlierGroupToJoin returns a group that must admit this joining node before group id does,
// or -1. Groups admit a new node one at a time.
func (sv *Supervisor) earlierGroupToJoin(id int) int {
	identity := sv.dir.Identity()
	if m := identity.FindMember(sv.cfg.ID); m == nil || m.State != datadir.MemberJoining || identity.Layout != nil {
		return -1
	}
	for first := range id {
		if g := sv.replicas.Group(first); g == nil || !g.IsVoter() {
			return first
		}
	}
	return -1
}

func (sv *Supervisor) reportActivity(s *replica.Slot, activity string) {
	if s.SetActivity(activity) && activity != "" {
		sv.cfg.Log.Info("replica is joining the group", "group", s.GroupID(), "replica", s.ReplicaID(), "state", activity)
	}
}

// remoteLeader returns the other node that leads a group, according to the peers or else to
// the non-voting replica g.
func (sv *Supervisor) remoteLeader(id int, g *group.Group) string {
	if leader := sv.peers.ReportedLeader(id); leader != "" {
		return leader
	}
	if leader := g.Leader(); leader != "" && peer.NodeOf(leader) != sv.cfg.ID {
		return peer.NodeOf(leader)
	}
	return ""
}

func (sv *Supervisor) serveAdmit(ctx context.Context, q *replicaRequest) (*admitAnswer, error) {
	g, err := sv.replicas.RequireGroup(q.Group, connectors.ErrUnavailable)
	if err != nil {
		return nil, err
	}
	if belongs, err := sv.membership.ConfirmWanted(ctx, peer.NodeOf(q.Replica), int(q.Group)); err != nil {
		return nil, err
	} else if !belongs {
		return nil, fmt.Errorf("node %s is not a member, or is being removed from the cluster or the group", peer.NodeOf(q.Replica))
	}
	how, err := g.AdmitReplica(ctx, q.Replica, q.Applied)
	return &admitAnswer{Admission: string(how)}, err
}

func (sv *Supervisor) serveRemove(ctx context.Context, q *replicaRequest) error {
	g, err := sv.replicas.RequireGroup(q.Group, connectors.ErrUnavailable)
	if err != nil {
		return err
	}
	return g.RemoveReplica(ctx, q.Replica)
}

// replicaRequest asks a group's leader to admit or to remove a replica.
type replicaRequest struct {
	Group   uint64 `v:"group"`
	Replica string `v:"replica"`
	Applied uint64 `v:"applied"`
}

type admitAnswer struct {
	Admission string `v:"admission"`
}
