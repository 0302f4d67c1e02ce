package node

import (
	"context"
	"fmt"
	"sync"

	"anabranch.dev/internal/feature"
)

// announcement is what the other members must hear at once, since they may have no replica to learn it from.
type announcement struct {
	led    uint64 // a bit for each group that is led here
	layout uint64 // its version
	moves  uint64 // of shards, ever
}

// announceChanges says hello to all members whenever the announcement changes, until ctx ends. A member that
// misses it learns it from its next probe.
func (pr *prober) announceChanges(ctx context.Context) {
	var calls sync.WaitGroup
	defer calls.Wait()
	for last := (announcement{}); ; {
		change := pr.changes.nextChange()
		if now := pr.buildAnnouncement(); now != last {
			last = now
			h := pr.buildHello()
			for _, m := range pr.peers.listFreshFirst() {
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

func (pr *prober) buildAnnouncement() (n announcement) {
	l := pr.dir.layout()
	if l == nil {
		return n
	}
	n.layout = l.Version
	for id, g := range pr.replicas.all() {
		if g.Leading() {
			n.led |= 1 << id
		}
	}
	for _, m := range pr.placements.listMoved() {
		n.moves += m.Version
	}
	return n
}

func (pr *prober) announceTo(ctx context.Context, node string, h *hello) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if _, err := callNode[hello](ctx, pr.transport, node, callHello, h); err != nil {
		pr.cfg.Log.Debug("announcement not delivered", "node", node, "err", err)
	}
}

// fetchFullHello repeats the hello to a discovered node, with the fields that the first feature level lacks.
// If either build knows none of them, it returns the first answer.
func (pr *prober) fetchFullHello(ctx context.Context, f discovery) (*hello, error) {
	switch {
	case f.hello.Instance == pr.instance:
		return pr.buildHello(), nil
	case min(f.hello.Knows, pr.cfg.maxLevel) < feature.ReplicaLayout:
		return f.hello, nil
	}
	ctx, cancel := context.WithTimeout(ctx, contactTimeout)
	defer cancel()
	h, err := callAddressAt[hello](ctx, pr.transport, f.address, feature.ReplicaLayout, callHello, pr.buildHello())
	if err == nil && h.Instance != f.hello.Instance {
		err = fmt.Errorf("node %s has restarted", f.hello.Node)
	}
	return h, err
}
