package node

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/peer"
)

// reconciler carries out the changes that [membership] has decided: it moves leaderships off a
// drained node, removes the replicas of a leaving one and completes joins and removals.
//
// Each step follows from the current list and is taken by whoever leads at the time, so no
// change depends on the node that was asked for it. One goroutine uses a reconciler.
type reconciler struct {
	cfg              *Config
	dir              *directory
	changes          *notifier
	replicas         *replicas
	peers            *peers
	transport        *transport
	balancer         *balancer
	membership       *membership
	layoutController *layoutController

	lastWarning string
}

const (
	reconcileEvery   = 200 * time.Millisecond // the shortest pause between rounds
	reconcileTimeout = 2 * time.Second        // for one round
)

// run reconciles until ctx ends. An error means that this node was removed, or that its data
// directory can't be written.
func (rc *reconciler) run(ctx context.Context) error {
	for ctx.Err() == nil {
		change := rc.changes.nextChange()
		if err := rc.adoptAppliedList(); err != nil {
			return err
		}
		if id := rc.dir.identity(); id.Stage == stageRemoved {
			return fmt.Errorf("%w: %s is no member since change %d of it; its data is of no use any more", ErrRemoved, rc.cfg.ID, id.Version)
		}
		rc.reconcileOnce(ctx)
		if sleep(ctx, reconcileEvery) {
			sleepOrWake(ctx, probeEvery-reconcileEvery, change)
		}
	}
	return nil
}

// adoptAppliedList adopts the list that the local replica of the first group has applied.
func (rc *reconciler) adoptAppliedList() error {
	g := rc.replicas.group(0)
	if g == nil {
		return nil
	}
	list, err := g.Nodes()
	if err != nil || list == nil {
		return nil // the replica is restoring or stopped: try again later
	}
	return rc.peers.adoptMembers(list)
}

// reconcileOnce takes every step that is due. The next round retries those that fail.
func (rc *reconciler) reconcileOnce(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, reconcileTimeout)
	defer cancel()
	mayLead := rc.dir.mayLead(rc.cfg.ID)
	for id, g := range rc.replicas.all() {
		if !g.Leading() {
			continue
		}
		if (!mayLead || !rc.dir.wantsReplica(rc.cfg.ID, id)) && rc.hasSuccessor(id) {
			rc.cfg.Log.Info("handing over, as the node is drained or its replica moves away", "group", id)
			rc.warnOnce("leadership not handed over", rc.balancer.stepDown(ctx, id, g))
			continue
		}
		rc.pruneReplicas(ctx, id, g)
	}
	if g := rc.replicas.group(0); g == nil || !g.Leading() {
		return
	}
	for _, m := range rc.dir.identity().Members {
		switch {
		case m.State == memberJoining && rc.membership.isHealthyVoter(m.ID):
			rc.warnOnce("member not let in", rc.completeChange(ctx, actionJoined, m.ID))
		case m.State == memberJoining:
			rc.inviteMember(ctx, m)
		case m.State == memberLeaving && rc.hasLeftAllGroups(m.ID):
			rc.warnOnce("member not taken out", rc.completeChange(ctx, actionGone, m.ID))
		}
	}
	rc.warnOnce("replicas not moved", rc.layoutController.takeStep(ctx))
}

// warnOnce logs err unless it is nil or repeats the last one.
func (rc *reconciler) warnOnce(what string, err error) {
	if err == nil || rc.lastWarning == err.Error() {
		return
	}
	rc.lastWarning = err.Error()
	rc.cfg.Log.Warn(what, "err", err)
}

func (rc *reconciler) completeChange(ctx context.Context, action, node string) error {
	_, err := rc.membership.serveChange(ctx, &membersRequest{Action: action, Node: node})
	return err
}

// hasSuccessor reports whether another member can take over a group. If none can, a drained
// node goes on leading it, unless its replica must go.
func (rc *reconciler) hasSuccessor(id int) bool {
	for _, m := range rc.dir.identity().Members {
		if m.ID != rc.cfg.ID && rc.peers.canTakeOver(m.ID, id) {
			return true
		}
	}
	return !rc.dir.layout().Wants(rc.cfg.ID, id)
}

// pruneReplicas removes from g the replicas that are unwanted, also any that a leader with an
// outdated list has admitted.
func (rc *reconciler) pruneReplicas(ctx context.Context, id int, g *group.Group) {
	members, _ := g.Members()
	for _, r := range members {
		node := peer.NodeOf(r.Replica)
		if node == rc.cfg.ID || rc.dir.wantsReplica(node, id) {
			continue
		}
		belongs, err := rc.membership.confirmWanted(ctx, node, id)
		if err == nil && !belongs {
			err = g.RemoveReplica(ctx, r.Replica)
		}
		rc.warnOnce("replica not removed", err)
	}
}

// inviteMember tells a joining node that it is a member, since it may not know whom to ask.
func (rc *reconciler) inviteMember(ctx context.Context, m member) {
	if v := rc.peers.viewOf(m.ID); v.isFresh() && v.hello.Stage == string(stageFormed) {
		return
	}
	id := rc.dir.identity()
	q := &formRequest{ClusterID: id.ClusterID, Members: id.Members, Settings: settingsOf(rc.cfg), Changes: id.Version, Gone: id.Gone,
		Incarnation: id.lineage().incarnation, Snapshot: id.lineage().snapshot, Level: id.Level, InForce: rc.replicas.highestLevel(), Layout: id.Layout}
	if _, err := callAddressAt[empty](ctx, rc.transport, m.Peer, q.encodingLevel(), callFormed, q); err != nil {
		rc.warnOnce("node that is to join does not take it", fmt.Errorf("%w: node %s: %w", connectors.ErrUnavailable, m.ID, err))
	}
}

// hasLeftAllGroups reports whether every group's leader says that the node has no replica in
// it.
func (rc *reconciler) hasLeftAllGroups(node string) bool {
	if l := rc.dir.layout(); l != nil {
		return l.CountReplicas(node) == 0 // it was a holder until each leader had said so
	}
	for id := range rc.replicas.slots {
		var replicas []string
		if g := rc.replicas.group(id); g != nil && g.Leading() {
			replicas, _ = memberReplicas(g)
		} else if r := rc.peers.viewOf(rc.peers.reportedLeader(id)).replicaOf(id); r != nil && r.Serves {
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
