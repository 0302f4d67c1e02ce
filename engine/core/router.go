package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// router is the part that takes a message from an output port to its targets, through the
// local queue or a lane. It has no rows; [dispatcher] drains the queue.
//
// Invariants: messages from one shard to another keep their order, so the local queue is used
// only while their lane is empty. The queue is empty between the messages of an entry.
//
// A long queue does not spill into lanes, although that would shorten its entry. The rest would be overtaken: a watermark
// waits only for lanes to other groups, and with one group neither a replay nor a backlog waits for any. Later messages between
// the same shards would have to queue behind it, which ends direct calls. And [maxCalls] would not stop a cycle.
type router struct {
	*txn
	placement *placement
	lanes     *lanes

	isAnswer map[*operators.OutPort]bool
	routes   map[routeKey]*route
	recent   [256]*route // by the port's id; cheaper than the map
	queue    []queuedMessage
	sums     []pendingSum
	released []releasedEvent // they follow the queue
}

type routeKey struct {
	port  *operators.OutPort
	level uint8
}

// route is where the plan leads an output port at a feature level.
type route struct {
	routeKey
	closed    bool // the level has not opened the port, or any of its targets
	sink      *topology.SinkLink
	targets   []target
	answer    *operators.OutPort // nil unless requests may be direct calls; see [call.Ask]
	addsDepth bool               // false for requests and answers
	sized     bool               // the events are [operators.Sized]
	summable  bool               // see sum.go
	together  bool               // as the first target's stage, which is the only one of a request or a sum
}

func (r *route) leadsTo(stage *topology.Stage) bool {
	for i := range r.targets {
		if r.targets[i].stage == stage {
			return true
		}
	}
	return false
}

// target is an input port and its stage.
type target struct {
	port  *operators.InPort
	stage *topology.Stage

	erasesNothing bool // its events are known not to be [operators.Erasing]; asking each costs more
}

// queuedMessage is a message without its cause and time, which are the current message's.
type queuedMessage struct {
	to      *target
	shard   state.Shard
	key     string
	depth   uint64
	payload state.Visitable
}

func newRouter(t *txn, p *placement, l *lanes) *router {
	plan, isAnswer := t.cfg.Plan, map[*operators.OutPort]bool{}
	for _, s := range plan.Stages {
		for _, in := range s.Decl.Ins {
			if in.Refuse != nil {
				isAnswer[answerPortOf(in)] = true
			}
		}
	}
	return &router{txn: t, placement: p, lanes: l, isAnswer: isAnswer, routes: map[routeKey]*route{}}
}

// routeOf returns a port's route at the feature level of the current entry.
func (r *router) routeOf(out *operators.OutPort) *route {
	recent := &r.recent[uint8(out.ID)]
	if *recent == nil || (*recent).routeKey != (routeKey{out, r.level}) {
		*recent = r.ensureRoute(out)
	}
	return *recent
}

// ensureRoute leaves out the ports that the level has not opened. The route is then the one that
// an older build derives from its plan, including whether requests are called directly or summed.
func (r *router) ensureRoute(out *operators.OutPort) *route {
	plan, key := r.cfg.Plan, routeKey{out, r.level}
	if via := r.routes[key]; via != nil {
		return via
	}
	via := &route{routeKey: key, sink: plan.SinkOf(out), answer: findDirectAnswerPort(plan, out, r.level), addsDepth: !r.isAnswer[out]}
	_, erases := out.New().(operators.Erasing)
	for _, in := range plan.TargetsAt(out, r.level) {
		via.targets = append(via.targets, target{in, plan.Stage(in.Stage), !erases})
		via.addsDepth = via.addsDepth && in.Refuse == nil
	}
	via.closed = r.level < out.Since || via.sink == nil && len(via.targets) == 0 && len(plan.Targets(out)) > 0
	via.together = len(via.targets) > 0 && via.targets[0].stage.Together
	_, via.sized = out.New().(operators.Sized)
	_, sums := out.New().(operators.Summable)
	via.summable = sums && len(via.targets) == 1 && via.addsDepth && !reachesClock(plan, via.targets[0].stage, r.level, map[*topology.Stage]bool{})
	r.routes[key] = via
	return via
}

// isLocal reports whether a message may bypass its lane.
func (r *router) isLocal(from, to state.Shard) bool {
	return r.placement.servesShard(to) && r.lanes.isEmpty(laneID{from, to})
}

// sendEvent sends an event to a key in each target of a route.
func (r *router) sendEvent(from state.Shard, cause *Message, via *route, key string, depth uint64, event state.Visitable) {
	if via.summable && r.inBlocks && r.addToSum(cause, via, key, depth, event) {
		return
	}
	for i := range via.targets {
		if to := r.cfg.shardOf(key, via.targets[i].stage.Together); r.isLocal(from, to) {
			r.queue = append(r.queue, queuedMessage{&via.targets[i], to, key, depth, event})
		} else {
			r.sendOnLane(from, cause, queuedMessage{&via.targets[i], to, key, depth, event})
		}
	}
}

func (r *router) sendOnLane(from state.Shard, cause *Message, q queuedMessage) {
	r.lanes.sendMessage(laneID{from, q.shard}, &Message{Port: uint64(q.to.port.ID), Key: q.key, Time: cause.Time,
		Depth: q.depth, Cause: cause.Cause, TopicID: cause.TopicID, Payload: completePayload(state.Nested{Value: q.payload})})
}

// completePayload returns a payload that may be stored. See [operators.Lazy].
func completePayload(n state.Nested) state.Nested {
	if lazy, ok := n.Value.(operators.Lazy); ok {
		n.Value = lazy.Complete()
	}
	return n
}

// isIdle reports whether the queue is neither holding messages nor being drained.
func (r *router) isIdle() bool { return len(r.queue)+len(r.released) == 0 }

// drainQueue calls fn for each queued message in order, including those that fn adds.
func (r *router) drainQueue(fn func(queuedMessage)) {
	for i := 0; i < len(r.queue); i++ {
		q := r.queue[i]
		r.queue[i] = queuedMessage{}
		fn(q)
	}
	r.queue = r.queue[:0]
}

// deferQueue moves the queued messages to their lanes, to be applied by later entries.
func (r *router) deferQueue(from state.Shard, cause *Message) {
	r.drainQueue(func(q queuedMessage) { r.sendOnLane(from, cause, q) })
}
