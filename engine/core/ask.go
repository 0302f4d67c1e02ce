package core

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

var _ operators.Asker = (*call)(nil)

// Ask implements operators.Asker. The callee's effects wait with the caller's, since outbox
// heads and lanes are not rolled back. A callee that fails is undone and gets the request
// as a message, so that dead letters and refusals have one way to come about.
func (k *call) Ask(out *operators.OutPort, key string, request state.Visitable) state.Visitable {
	c := k.core
	if o, shard := c.outlets[out], c.shardOf(key); k.mayCallDirectly(o, shard, key) {
		k.countEffect()
		to, first := &o.targets[0], len(c.effects)
		if c.callee.runHandler(to.stage, shard, key, k.m, func() error { return to.port.Handle(&c.callee, request) }) == nil {
			c.callee.reg.close(c)
			return k.takeAnswer(o.answer, first)
		}
	}
	k.Emit(out, key, request)
	return nil
}

// mayCallDirectly reports whether neither a request nor its answer would overtake a message:
// on a lane, in the local queue or among the effects so far.
func (k *call) mayCallDirectly(o *outlet, shard state.Shard, key string) bool {
	c := k.core
	return c.level >= 3 && o.answer != nil && k != &c.callee && len(c.queue) == 0 && validKey(key, c.level) &&
		c.local(k.shard, shard) && c.local(shard, k.shard) && c.findMessage(o.targets[0].stage.ID, key) < 0
}

// takeAnswer removes the answer from the effects that begin at first, unless another message
// to the caller is ahead of it.
func (k *call) takeAnswer(port *operators.OutPort, first int) state.Visitable {
	c := k.core
	i := c.findMessage(k.stage.ID, k.key)
	if i < first || c.effects[i].out != port {
		return nil
	}
	answer := c.effects[i].payload
	c.effects = slices.Delete(c.effects, i, i+1)
	return answer
}

// findMessage is the position of the first effect that is a message to a cell, or -1.
func (c *Core) findMessage(stage state.StageID, key string) int {
	for i := range c.effects {
		e := &c.effects[i]
		if e.out != nil && e.key == key && slices.ContainsFunc(e.outlet.targets, func(to inlet) bool { return to.stage.ID == stage }) {
			return i
		}
	}
	return -1
}

// findAnswerPort is the port that answers an output's requests, if only the two stages
// are involved: nobody else would see a direct call. Otherwise it is nil.
func (c *Core) findAnswerPort(out *operators.OutPort) *operators.OutPort {
	onlyTarget := func(out *operators.OutPort) *operators.InPort {
		_, erases := out.New().(operators.Erasing)
		if targets := c.plan.Targets(out); len(targets) == 1 && c.plan.SinkOf(out) == nil && !erases {
			return targets[0]
		}
		return nil
	}
	in := onlyTarget(out)
	if in == nil || in.Refuse == nil || in.Stage == out.Stage {
		return nil
	}
	answer, _, _ := in.Refuse(in.New(), "")
	if back := onlyTarget(answer); back == nil || back.Stage != out.Stage {
		return nil
	}
	return answer
}
