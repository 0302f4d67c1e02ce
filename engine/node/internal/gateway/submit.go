package gateway

import (
	"context"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// SubmitEvent has the group of an event's key apply it. With answer, the reply waits for the decision.
func (rq *Requests) SubmitEvent(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	if rq.replicas.HighestLevel() < core.Level {
		if err := rq.fitToLevel(ctx, &e); err != nil {
			return connectors.Reply{}, err
		}
		// The leader may run an earlier build, which screens less.
		if refusal := rq.ScreenEvent(e.Type, e.Payload); refusal != nil {
			return refusal.ToReply(), nil
		}
	}
	q := &submitRequest{Event: e, Answer: answer}
	shard, err := rq.shardOfEvent(&q.Event)
	if err != nil {
		return connectors.Reply{}, err
	}
	a, err := rpc.RouteToShard(ctx, rq.router, shard, callSubmit, rpc.AtMostOnce, q, rq.serveSubmit)
	return a.ToReply(), err
}

// fitToLevel rejects or trims an event that needs a higher feature level than this node has applied, because a
// call to the leader is encoded at that one. New replicas begin at the first level, so such an event first waits
// for the level that the cluster was formed at.
func (rq *Requests) fitToLevel(ctx context.Context, e *operators.Event) error {
	level, input, check := rq.replicas.HighestLevel(), rq.cfg.Plan.Input(e.Type), new(state.LevelCheck)
	losesState := level < feature.TraceStates && tracecontext.State(e.Trace) != ""
	needsLevel := e.Payload.Value != nil &&
		(input != nil && input.Since > level || check.FindLostField(e.Payload.Value, uint8(level)) != "")
	if losesState || needsLevel {
		if err := rq.router.AwaitFoundingLevel(ctx); err != nil {
			return err
		}
	}
	leader.RejectAboveLevel(e, rq.replicas.HighestLevel(), rq.cfg.Plan, check)
	return nil
}

func (rq *Requests) serveSubmit(ctx context.Context, q *submitRequest) (*rpc.ReplyAnswer, error) {
	shard, err := rq.shardOfEvent(&q.Event)
	if err != nil {
		return nil, err
	}
	if refusal := rq.ScreenEvent(q.Event.Type, q.Event.Payload); refusal != nil {
		return refusal, nil
	}
	var a rpc.ReplyAnswer
	return &a, rq.router.WithShardLeader(shard, func(g *group.Group) error {
		r, err := g.SubmitEvent(ctx, q.Event, q.Answer)
		if err == nil {
			err = rpc.MisroutedError(r)
		}
		a = rpc.ReplyAnswer(r)
		return err
	})
}

// ScreenEvent returns the refusal of an event that its operator keeps out of the log, or nil; see topology.Screener.
// Bytes that can't be decoded are left for the core to refuse.
func (rq *Requests) ScreenEvent(eventType string, payload state.Nested) (refusal *rpc.ReplyAnswer) {
	input := rq.cfg.Plan.Input(eventType)
	if input == nil || input.Screener == nil {
		return nil
	}
	if payload.Value == nil {
		payload.Value = input.Port.New()
		if rq.cfg.Codec.Decode(payload.Raw, payload.Value) != nil {
			return nil
		}
	}
	defer func() {
		if recover() != nil { // as in a handler, the fault of an operator must not end the node
			refusal = &rpc.ReplyAnswer{Outcome: core.OutcomeRefused, Code: operators.CodeOperatorPanic, Detail: input.Port.Stage + ": panic"}
		}
	}()
	why := input.Screener.ScreenInput(payload.Value)
	if why == nil {
		return nil
	}
	return &rpc.ReplyAnswer{Outcome: core.OutcomeRefused, Code: why.Code, Detail: why.Detail}
}

// shardOfEvent returns the shard of an event's primary key. An event without one goes to the
// first group, which dead-letters it.
func (rq *Requests) shardOfEvent(e *operators.Event) (state.Shard, error) {
	input := rq.cfg.Plan.Input(e.Type)
	if input == nil || e.Reject != nil {
		return core.GroupShard(rq.cfg.Shards, 0), nil
	}
	if e.Payload.Value == nil {
		v := input.Port.New()
		if err := rq.cfg.Codec.Decode(e.Payload.Raw, v); err != nil {
			return 0, fmt.Errorf("event %s of %s: %w", e.ID, e.Source, err)
		}
		e.Payload.Value = v
	}
	return rq.placements.Sharding().ShardOf(input.Key(e.Payload.Value), input.Together), nil
}

type submitRequest struct {
	Event  operators.Event `v:"event"`
	Answer bool            `v:"answer"`
}
