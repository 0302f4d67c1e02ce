package cluster

import (
	"context"
	"sync"

	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
)

// announcement is what the other members must hear at once, since they may have no replica to learn it from.
type announcement struct {
	led    uint64 // a bit for each group that is led here
	layout uint64 // its version
	moves  uint64 // of shards, ever
}

// AnnounceChanges says hello to all members whenever the announcement changes, until ctx ends. A member that
// misses it learns it from its next probe.
func (pr *Prober) AnnounceChanges(ctx context.Context) {
	var calls sync.WaitGroup
	defer calls.Wait()
	for last := (announcement{}); ; {
		change := pr.changes.NextChange()
		if now := pr.buildAnnouncement(); now != last {
			last = now
			h := pr.buildHello()
			for _, m := range pr.peers.ListFreshFirst() {
				calls.Go(func() { pr.announceTo(ctx, m.ID, h) })
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-change:
		}
	}
}

func (pr *Prober) buildAnnouncement() (n announcement) {
	l := pr.dir.Layout()
	if l == nil {
		return n
	}
	n.layout = l.Version
	for id, g := range pr.replicas.All() {
		if g.Leading() {
			n.led |= 1 << id
		}
	}
	for _, m := range pr.placements.ListMoved() {
		n.moves += m.Version
	}
	return n
}

func (pr *Prober) announceTo(ctx context.Context, node string, h *roster.Hello) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if _, err := rpc.CallNode[roster.Hello](ctx, pr.transport, node, rpc.CallHello, h); err != nil {
		pr.cfg.Log.Debug("announcement not delivered", "node", node, "err", err)
	}
}
