package admin

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/rpc"
)

// SetPaused pauses or resumes all groups, and returns what each still has under way.
func (rp *Repairer) SetPaused(ctx context.Context, paused bool) (list []connectors.PauseProgress, err error) {
	method := callResume
	if paused {
		method = callPause
	}
	answers, err := repairAllGroups(ctx, rp, method, rp.servePause(paused))
	for id, a := range answers {
		list = append(list, connectors.PauseProgress{Group: id, Applied: a.Applied, OutboxRecords: int(a.Records), LaneMessages: int(a.Messages)})
	}
	return list, err
}

func (rp *Repairer) servePause(paused bool) rpc.ServeFunc[*repairRequest, pauseAnswer] {
	return func(ctx context.Context, q *repairRequest) (*pauseAnswer, error) {
		a := &pauseAnswer{}
		return a, rp.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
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
