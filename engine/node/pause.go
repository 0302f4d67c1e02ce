package node

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
)

// SetPaused implements [connectors.Pauser].
func (n *Node) SetPaused(ctx context.Context, paused bool) (list []connectors.PauseProgress, err error) {
	method := callResume
	if paused {
		method = callPause
	}
	answers, err := repairAllGroups(ctx, n.repairer, method, n.repairer.servePause(paused))
	for id, a := range answers {
		list = append(list, connectors.PauseProgress{Group: id, Applied: a.Applied, OutboxRecords: int(a.Records), LaneMessages: int(a.Messages)})
	}
	return list, err
}

func (rp *repairer) servePause(paused bool) serveFunc[*repairRequest, pauseAnswer] {
	return func(ctx context.Context, q *repairRequest) (*pauseAnswer, error) {
		a := &pauseAnswer{}
		return a, rp.replicas.withLeader(int(q.Group), func(g *group.Group) error {
			p, err := g.SetPaused(ctx, paused)
			*a = pauseAnswer{p.Applied, uint64(p.OutboxRecords), uint64(p.LaneMessages)}
			return err
		})
	}
}

type pauseAnswer struct {
	Applied  uint64 `v:"applied"`
	Records  uint64 `v:"records"`
	Messages uint64 `v:"messages"`
}
