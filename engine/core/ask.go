package core

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Ask implements [operators.Asker].
func (c *call) Ask(out *operators.OutPort, key string, request state.Visitable) state.Visitable {
	answer, handled := c.TryAsk(out, key, request)
	if !handled {
		c.Emit(out, key, request)
	}
	return answer
}

// TryAsk is what [operators.TryAsk] asks for: where it can, it handles a request inside the caller's
// call. The callee's effects are buffered with the caller's, so a failing caller undoes both.
// A failing callee is rolled back and gets the request as a message, so dead letters and
// refusals arise in one place only.
func (c *call) TryAsk(out *operators.OutPort, key string, request state.Visitable) (answer state.Visitable, handled bool) {
	r := c.router.routeOf(out)
	shard := c.cfg.shardOf(key, r.together)
	if c.level < feature.DirectCalls || !c.router.isIdle() || !c.mayCallDirectly(r, shard, key) {
		return nil, false
	}
	if c.countEffect(); c.runCallee(r, shard, key, request) != nil {
		return nil, false
	}
	c.callee.saveMeta()
	return c.callee.answer, true
}

// TryRead is what [operators.TryRead] asks for.
func (c *call) TryRead(out *operators.OutPort, key string, request state.Visitable) state.Visitable {
	r := c.router.routeOf(out)
	shard := c.cfg.shardOf(key, r.together)
	if !c.inBlocks || !c.mayCallDirectly(r, shard, key) || c.mayOvertakeQueued(r.targets[0].stage, key) {
		return nil
	}
	savepoint, effects := c.store.Savepoint(), len(*c.effects)
	if c.runCallee(r, shard, key, request) != nil {
		return nil
	}
	c.store.Rollback(savepoint)
	*c.effects = (*c.effects)[:effects]
	return c.callee.answer
}

// maxSearchedMessages keeps a long chain of calls from searching its queue again and again.
const maxSearchedMessages = 64

// mayOvertakeQueued reports whether a request to a cell, or its answer, might pass a message in the local queue.
// Further messages to the port that is being handled do not count: each is done before the next.
func (c *call) mayOvertakeQueued(callee *topology.Stage, key string) bool {
	return len(c.router.queue) > maxSearchedMessages || slices.ContainsFunc(c.router.queue, func(q queuedMessage) bool {
		return q.key == key && q.to.stage == callee || q.key == c.id.Key && q.to.stage == c.stage && uint64(q.to.port.ID) != c.message.Port
	})
}

func (c *call) runCallee(r *route, shard state.Shard, key string, request state.Visitable) error {
	to := &r.targets[0]
	c.callee.answerPort, c.callee.answer = r.answer, nil
	return c.callee.runHandler(to.stage, shard, key, c.message, func(callee *call) error { return to.port.Handle(callee, request) })
}

// mayCallDirectly reports whether neither a request nor its answer would overtake a message:
// on a lane or among the effects so far.
func (c *call) mayCallDirectly(r *route, shard state.Shard, key string) bool {
	return r.answer != nil && !c.isCallee() && isValidKey(key, c.level) &&
		c.router.isLocal(c.id.Shard, shard) && c.router.isLocal(shard, c.id.Shard) &&
		!c.hasMessageTo(r.targets[0].stage, key)
}

// isDirectAnswer reports whether an event of a callee is the answer that its caller waits for, and
// no other message to the caller is ahead of it.
func (c *call) isDirectAnswer(out *operators.OutPort, key string) bool {
	return out == c.answerPort && c.answer == nil && key == c.caller.id.Key && !c.hasMessageTo(c.caller.stage, key)
}

// hasMessageTo reports whether one of the effects is a message to a cell.
func (c *call) hasMessageTo(stage *topology.Stage, key string) bool {
	for i := range *c.effects {
		if e := &(*c.effects)[i]; e.route != nil && e.route.leadsTo(stage) && e.key == key {
			return true
		}
	}
	return false
}
