package admin

import (
	"context"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

var dismissalNeedsLevel = connectors.Reply{Outcome: core.OutcomeRefused, Code: operators.CodeLevelNeeded,
	Detail: fmt.Sprintf("dismissing a dead letter needs feature level %d; run 'anabranch cluster upgrade' first",
		feature.DismissedLetters)}

// dismissalRefusals explains the codes with which the core refuses a dismissal.
var dismissalRefusals = map[string]string{
	core.CodeDeadLetterUnknown: "the dead letter does not exist; it may have been redriven or dismissed already",
	core.CodeErasureUnfinished: "the dead letter is a step of an unfinished erasure; redrive it to finish the erasure",
	core.CodePaused:            "the cluster is paused; resume it with 'anabranch cluster pause --undo'",
}

// DismissLetter deletes a dead letter without processing it.
func (dl *DeadLetters) DismissLetter(ctx context.Context, id string) (connectors.Reply, error) {
	shard, err := dl.shardOfLetter(id)
	if err != nil {
		return connectors.Reply{}, err
	}
	if err := dl.router.AwaitFoundingLevel(ctx); err != nil {
		return connectors.Reply{}, err
	}
	if dl.replicas.HighestLevel() < feature.DismissedLetters { // the leader may not know the call
		return dismissalNeedsLevel, nil
	}
	q := &rpc.IDRequest{ID: id}
	a, err := rpc.RouteToShard(ctx, dl.router, shard, callDismiss, rpc.AtMostOnce, q, dl.serveDismiss)
	return a.ToReply(), err
}

func (dl *DeadLetters) serveDismiss(ctx context.Context, q *rpc.IDRequest) (*rpc.ReplyAnswer, error) {
	shard, err := dl.shardOfLetter(q.ID)
	if err != nil {
		return nil, err
	}
	var a rpc.ReplyAnswer
	return &a, dl.router.WithShardLeader(shard, func(g *group.Group) error {
		if g.Level() < feature.DismissedLetters { // the upgrade has not reached this group yet
			a = rpc.ReplyAnswer(dismissalNeedsLevel)
			return nil
		}
		r, err := g.SubmitControl(ctx, core.Control{Kind: core.ControlDismiss, DeadLetter: q.ID})
		if err != nil {
			return err
		}
		r.Detail = dismissalRefusals[r.Code]
		a = rpc.ReplyAnswer(r)
		return rpc.MisroutedError(r)
	})
}
