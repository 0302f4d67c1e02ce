package cluster

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/wait"
)

// Reconciler carries out the changes that [Membership] has decided: it moves leaderships off a
// drained node, removes the replicas of a leaving one and completes joins and removals.
//
// Each step follows from the current list and is taken by whoever leads at the time, so no
// change depends on the node that was asked for it. One goroutine uses a reconciler.
type Reconciler struct {
	cfg              *config.Config
	dir              *datadir.Directory
	changes          *wait.Notifier
	replicas         *replica.Set
	peers            *roster.Peers
	transport        *rpc.Transport
	balancer         *Balancer
	membership       *Membership
	layoutController *LayoutController

	lastWarning string
}

// NewReconciler returns the reconciler of a node. Nothing runs before [Reconciler.Run].
func NewReconciler(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, replicas *replica.Set, peers *roster.Peers,
	transport *rpc.Transport, balancer *Balancer, membership *Membership, layoutController *LayoutController,
) *Reconciler {
	return &Reconciler{cfg: cfg, dir: dir, changes: changes, replicas: replicas, peers: peers, transport: transport,
		balancer: balancer, membership: membership, layoutController: layoutController}
}

const (
	reconcileEvery   = 200 * time.Millisecond // the shortest pause between rounds
	reconcileTimeout = 2 * time.Second        // for one round
)

// Run reconciles until ctx ends. An error means that this node was removed, or that its data
// directory can't be written.
func (rc *Reconciler) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		change := rc.changes.NextChange()
		if err := rc.adoptAppliedList(); err != nil {
			return err
		}
		if id := rc.dir.Identity(); id.Stage == datadir.StageRemoved {
			return fmt.Errorf("%w: %s is not a member as of version %d of the member list; "+
				"its data can no longer be used", datadir.ErrRemoved, rc.cfg.ID, id.Version)
		}
		rc.reconcileOnce(ctx)
		if wait.Sleep(ctx, reconcileEvery) {
			wait.SleepOrWake(ctx, roster.ProbeEvery-reconcileEvery, change)
		}
	}
	return nil
}

// adoptAppliedList adopts the list that the local replica of the first group has applied.
func (rc *Reconciler) adoptAppliedList() error {
	g := rc.replicas.Group(0)
	if g == nil {
		return nil
	}
	list, err := g.Nodes()
	if err != nil || list == nil {
		return nil // the replica is restoring or stopped: try again later
	}
	return rc.peers.AdoptMembers(list)
}

// reconcileOnce takes every step that is due. The next round retries those that fail.
func (rc *Reconciler) reconcileOnce(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, reconcileTimeout)
	defer cancel()
	mayLead := rc.dir.MayLead(rc.cfg.ID)
	for id, g := range rc.replicas.All() {
		if !g.Leading() {
			continue
		}
		if (!mayLead || !rc.dir.WantsReplica(rc.cfg.ID, id)) && rc.hasSuccessor(id) {
			rc.cfg.Log.Info("transferring leadership, because the node is drained or its replica is moving", "group", id)
			rc.warnOnce("leadership not handed over", rc.balancer.stepDown(ctx, id, g))
			continue
		}
		rc.pruneReplicas(ctx, id, g)
	}
	rc.layoutController.watchCopy()
	if g := rc.replicas.Group(0); g == nil || !g.Leading() {
		return
	}
	for _, m := range rc.dir.Identity().Members {
		switch {
		case m.State == datadir.MemberJoining && rc.membership.isHealthyVoter(m.ID):
			rc.warnOnce("cannot finish adding a member", rc.completeChange(ctx, actionJoined, m.ID))
		case m.State == datadir.MemberJoining:
			rc.inviteMember(ctx, m)
		case m.State == datadir.MemberLeaving && rc.hasLeftAllGroups(m.ID):
			rc.warnOnce("cannot finish removing a member", rc.completeChange(ctx, actionGone, m.ID))
		}
	}
	rc.warnOnce("replicas not moved", rc.layoutController.takeStep(ctx))
}

// warnOnce logs err unless it is nil or repeats the last one.
func (rc *Reconciler) warnOnce(what string, err error) {
	if err == nil || rc.lastWarning == err.Error() {
		return
	}
	rc.lastWarning = err.Error()
	rc.cfg.Log.Warn(what, "err", err)
}

func (rc *Reconciler) completeChange(ctx context.Context, action, node string) error {
	_, err := rc.membership.serveChange(ctx, &membersRequest{Action: action, Node: node})
	return err
}

// hasSuccessor reports whether another member can take over a group. If none can, a drained
// node goes on leading it, unless its replica must go.
func (rc *Reconciler) hasSuccessor(id int) bool {
	for _, m := range rc.dir.Identity().Members {
		if m.ID != rc.cfg.ID && rc.peers.CanTakeOver(m.ID, id) {
			return true
		}
	}
	return !rc.dir.Layout().Wants(rc.cfg.ID, id)
}

// pruneReplicas removes from g the replicas that are unwanted, also any that a leader with an
// outdated list has admitted.
func (rc *Reconciler) pruneReplicas(ctx context.Context, id int, g *group.Group) {
	members, _ := g.Members()
	for _, r := range members {
		node := peer.NodeOf(r.Replica)
		if node == rc.cfg.ID || rc.dir.WantsReplica(node, id) {
			continue
		}
		belongs, err := rc.membership.ConfirmWanted(ctx, node, id)
		if err == nil && !belongs {
			err = g.RemoveReplica(ctx, r.Replica)
		}
		rc.warnOnce("replica not removed", err)
	}
}

// inviteMember tells a joining node that it is a member, since it may not know whom to ask.
func (rc *Reconciler) inviteMember(ctx context.Context, m datadir.Member) {
	if rc.peers.ViewOf(m.ID).IsPresent() {
		return
	}
	id := rc.dir.Identity()
	q := &formRequest{ClusterID: id.ClusterID, Members: id.Members, Settings: roster.SettingsOf(rc.cfg), Changes: id.Version, Gone: id.Gone,
		Incarnation: id.Lineage().Incarnation, Snapshot: id.Lineage().Snapshot, Level: id.Level, InForce: rc.replicas.HighestLevel(), Layout: id.Layout}
	if _, err := rpc.CallAddressAt[rpc.Empty](ctx, rc.transport, m.Peer, q.encodingLevel(), rpc.CallFormed, q); err != nil {
		rc.warnOnce("a new node has not accepted the request to join",
			fmt.Errorf("%w: node %s: %w", connectors.ErrUnavailable, m.ID, err))
	}
}

// hasLeftAllGroups reports whether every group's leader says that the node has no replica in
// it.
func (rc *Reconciler) hasLeftAllGroups(node string) bool {
	if l := rc.dir.Layout(); l != nil {
		return l.CountReplicas(node) == 0 // it was a holder until each leader had said so
	}
	for id := range rc.replicas.Slots() {
		var replicas []string
		if g := rc.replicas.Group(id); g != nil && g.Leading() {
			replicas, _ = replica.MemberReplicas(g)
		} else if r := rc.peers.ViewOf(rc.peers.ReportedLeader(id)).ReplicaOf(id); r != nil && r.Serves {
			replicas = r.Members
		}
		if len(replicas) == 0 {
			return false // no leader has reported
		}
		for _, r := range replicas {
			if peer.NodeOf(r) == node {
				return false
			}
		}
	}
	return true
}
