package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
)

// Upgrader raises the cluster's feature level on command, group by group. It has no state.
//
// During a rolling upgrade the nodes work at the level in force, which all of them know. A group
// is raised only if every member answers and knows the new level. After that no node can go back
// to an older build.
type Upgrader struct {
	cfg        *config.Config
	dir        *datadir.Directory
	gate       *roster.Gate
	replicas   *replica.Set
	peers      *roster.Peers
	router     *rpc.Router
	prober     *Prober
	membership *Membership
}

// NewUpgrader returns the upgrader of a node.
func NewUpgrader(
	cfg *config.Config, dir *datadir.Directory, gate *roster.Gate, replicas *replica.Set, peers *roster.Peers,
	router *rpc.Router, prober *Prober, membership *Membership,
) *Upgrader {
	return &Upgrader{cfg: cfg, dir: dir, gate: gate, replicas: replicas, peers: peers, router: router,
		prober: prober, membership: membership}
}

// RaiseLevel raises all groups to the highest level that any member knows.
func (up *Upgrader) RaiseLevel(ctx context.Context) (connectors.Upgraded, error) {
	if !up.gate.IsOpen() {
		return connectors.Upgraded{}, roster.ErrNotFormed
	}
	if err := errors.Join(up.membership.refreshList(ctx), up.prober.ProbeAll(ctx)); err != nil {
		return connectors.Upgraded{}, err
	}
	to := up.cfg.MaxLevel
	for _, m := range up.dir.Identity().Members {
		if v := up.peers.ViewOf(m.ID); v.IsFresh() {
			to = max(to, v.Hello.Knows)
		}
	}
	u := connectors.Upgraded{Before: int(up.replicas.LowestLevel()), Level: int(to)}
	if err := up.checkAllKnow(to); err != nil {
		return u, err
	}
	for id := range up.cfg.Groups {
		q := &raiseRequest{Group: uint64(id), Level: to}
		if _, err := rpc.RouteToGroup(ctx, up.router, id, callRaise, rpc.AtMostOnce, q, rpc.WithEmptyAnswer(up.serveRaise)); err != nil {
			return u, fmt.Errorf("group %d: %w", id, err)
		}
	}
	return u, nil
}

// serveRaise raises a group that is led here, if every node that may apply its log knows the
// level.
func (up *Upgrader) serveRaise(ctx context.Context, q *raiseRequest) error {
	return up.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		if g.Level() >= q.Level {
			return nil
		}
		if err := errors.Join(up.prober.ProbeAll(ctx), up.checkAllKnow(q.Level)); err != nil {
			return err
		}
		replicas, _ := g.Members()
		id := up.dir.Identity()
		for _, r := range replicas {
			if node := peer.NodeOf(r.Replica); id.FindMember(node) == nil {
				return fmt.Errorf("replica %s is on a node that is no longer a member: "+
					"wait until the replica has been removed", r.Replica)
			}
		}
		return g.RaiseLevel(ctx, q.Level)
	})
}

// checkAllKnow names the members that don't know a feature level or don't answer.
func (up *Upgrader) checkAllKnow(level uint64) error {
	var faults []string
	for _, m := range up.dir.Identity().Members {
		switch v := up.peers.ViewOf(m.ID); {
		case m.ID == up.cfg.ID && up.cfg.MaxLevel < level:
			faults = append(faults, fmt.Sprintf("node %s supports only up to level %d", m.ID, up.cfg.MaxLevel))
		case m.ID == up.cfg.ID:
		case !v.IsFresh():
			faults = append(faults, fmt.Sprintf("node %s does not respond", m.ID))
		case v.Hello.Knows < level:
			faults = append(faults, fmt.Sprintf("node %s supports only up to level %d", m.ID, v.Hello.Knows))
		}
	}
	if len(faults) == 0 {
		return nil
	}
	return fmt.Errorf("feature level %d can't be activated: %s; every node must run a build that supports the new level",
		level, strings.Join(faults, ", "))
}

type raiseRequest struct {
	Group uint64 `v:"group"`
	Level uint64 `v:"level"`
}
