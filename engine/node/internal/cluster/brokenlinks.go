package cluster

import (
	"context"
	"time"

	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
)

// A leader needs Kafka and the leaders of the other groups, but Raft keeps a leader for as long as it reaches a
// majority. So the balancer gives a group to a node that reaches more. Package fitness makes that decision.

// checkLinksEvery is how often a leader looks for a fitter node.
const checkLinksEvery = 200 * time.Millisecond

// AvoidBrokenLinks transfers this node's leaderships whenever another node is fitter, until ctx ends.
func (b *Balancer) AvoidBrokenLinks(ctx context.Context) {
	for pause := checkLinksEvery; wait.Sleep(ctx, pause); {
		pause = checkLinksEvery
		if b.dir.IsAlone() {
			pause = roster.ProbeEvery
			continue
		}
		for id, g := range b.replicas.All() {
			if !g.Leading() {
				continue
			}
			if err := b.transferToFitterNode(ctx, id); err != nil && ctx.Err() == nil {
				b.cfg.Log.Warn("leadership not handed over", "group", id, "err", err)
				pause = transferTimeout // a group accepts no entries during an attempt
			}
		}
	}
}

// transferToFitterNode does nothing if no member is fitter than this node.
func (b *Balancer) transferToFitterNode(ctx context.Context, id int) error {
	var nodes []string
	for _, m := range b.dir.Identity().Members {
		// A node whose clock is off would give the leadership back.
		v := b.peers.ViewOf(m.ID)
		if v != nil && v.ClockAhead.Abs() <= maxClockOffset && b.peers.CanTakeOver(m.ID, id) {
			nodes = append(nodes, m.ID)
		}
	}
	node, advantage := b.links.ChooseSuccessor(nodes)
	if node == "" {
		return nil
	}
	b.cfg.Log.Warn("a network link is broken; transferring leadership to a node that reaches more",
		"group", id, "to", node, "more_brokers", advantage.Brokers, "more_nodes", advantage.Peers)
	return b.serveTransfer(ctx, &transferRequest{Group: uint64(id), Node: node})
}
