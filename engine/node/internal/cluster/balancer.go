package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
)

// Balancer moves leaderships away from this node: on command, to spread the groups, before the
// node stops, when its clock is off (clock.go), and when one of its links is broken (brokenlinks.go).
// It has no state. It prefers members that may lead, but any leader is better than none.
type Balancer struct {
	cfg       *config.Config
	dir       *datadir.Directory
	changes   *wait.Notifier
	replicas  *replica.Set
	peers     *roster.Peers
	links     *roster.Links
	router    *rpc.Router
	readiness *Readiness
}

// NewBalancer returns the balancer of a node.
func NewBalancer(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, replicas *replica.Set, peers *roster.Peers,
	links *roster.Links, router *rpc.Router, readiness *Readiness,
) *Balancer {
	return &Balancer{cfg: cfg, dir: dir, changes: changes, replicas: replicas, peers: peers, links: links, router: router,
		readiness: readiness}
}

// transferTimeout bounds a leadership transfer.
const transferTimeout = 2 * time.Second

// TransferLeadership has a group's leader hand over to a node, or to any other if node is "".
func (b *Balancer) TransferLeadership(ctx context.Context, group int, node string) error {
	if err := b.replicas.CheckGroup(group); err != nil {
		return err
	}
	id := b.dir.Identity()
	switch {
	case node == "":
	case id.FindMember(node) == nil:
		return fmt.Errorf("%w: node %s is not a member", connectors.ErrNotFound, node)
	case !b.dir.MayLead(node):
		return fmt.Errorf("node %s is %s, so it cannot become a leader", node, id.FindMember(node).State)
	case !id.Layout.Wants(node, group):
		return fmt.Errorf("node %s can't lead group %d, whose replicas are on %s",
			node, group, strings.Join(id.Layout.Groups[group].Holders, ", "))
	}
	q := &transferRequest{Group: uint64(group), Node: node}
	_, err := rpc.RouteToGroup(ctx, b.router, group, callTransfer, rpc.AtMostOnce, q, rpc.WithEmptyAnswer(b.serveTransfer))
	return err
}

func (b *Balancer) serveTransfer(ctx context.Context, q *transferRequest) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	return b.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		if q.Node == b.cfg.ID {
			return nil // it leads already
		}
		if q.Node == "" {
			return b.stepDown(ctx, int(q.Group), g)
		}
		return g.TransferLeadership(ctx, q.Node)
	})
}

// stepDown transfers a leadership to a fit member that may lead or, failing that, to any that
// answers.
func (b *Balancer) stepDown(ctx context.Context, id int, g *group.Group) error {
	members := b.dir.Identity().Members
	l := b.dir.Layout()
	isUnsuitable := func(m datadir.Member) bool {
		hasBrokenLink := m.ID != b.cfg.ID && !b.links.IsAsFit(m.ID)
		return l.Holds(m.ID, id) && (!b.dir.MayLead(m.ID) || !l.Wants(m.ID, id) || hasBrokenLink)
	}
	if !slices.ContainsFunc(members, isUnsuitable) {
		return g.TransferLeadership(ctx, "")
	}
	var fit, others []string
	for _, m := range members {
		switch {
		case m.ID == b.cfg.ID || !b.peers.CanTakeOver(m.ID, id):
		case b.links.IsAsFit(m.ID):
			fit = append(fit, m.ID)
		default:
			others = append(others, m.ID)
		}
	}
	for _, node := range slices.Concat(fit, others) {
		if err := g.TransferLeadership(ctx, node); err == nil {
			return nil
		}
	}
	return g.TransferLeadership(ctx, "")
}

// StepDownAll transfers all leaderships before the node stops, which is much faster than an
// election.
func (b *Balancer) StepDownAll() {
	if b.dir.IsAlone() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), transferTimeout)
	defer cancel()
	for id, g := range b.replicas.All() {
		b.HandOver(ctx, id, g)
	}
}

// HandOver transfers the leadership of a replica that is about to stop, if it leads.
func (b *Balancer) HandOver(ctx context.Context, id int, g *group.Group) {
	if !g.Leading() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	if err := b.stepDown(ctx, id, g); err != nil {
		b.cfg.Log.Warn("leadership not handed over", "group", id, "err", err)
	}
}

// SpreadLeaderships transfers one group to a member that leads at least two fewer than this
// node, so that a node that comes back gets its share again. A member with a broken link gets none.
func (b *Balancer) SpreadLeaderships(ctx context.Context) {
	if b.cfg.Groups == 1 || b.readiness.WhyNotReady() != "" || !b.dir.MayLead(b.cfg.ID) {
		return
	}
	led := map[string]int{}
	var own []int
	for id := range b.cfg.Groups {
		node := b.router.LeaderOf(id)
		if node == "" {
			return // not during an election
		}
		led[node]++
		if node == b.cfg.ID {
			own = append(own, id)
		}
	}
	for _, id := range own {
		for _, m := range b.dir.Identity().Members {
			if led[m.ID]+2 > led[b.cfg.ID] || !b.peers.CanTakeOver(m.ID, id) || !b.links.IsAsFit(m.ID) {
				continue
			}
			b.cfg.Log.Info("transferring leadership to balance the groups", "group", id, "to", m.ID)
			err := b.serveTransfer(ctx, &transferRequest{Group: uint64(id), Node: m.ID})
			if err != nil && ctx.Err() == nil {
				b.cfg.Log.Warn("leadership not handed over", "group", id, "to", m.ID, "err", err)
			}
			return
		}
	}
}

type transferRequest struct {
	Group uint64 `v:"group"`
	Node  string `v:"node"`
}
