package sim

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// clients are the API's users. They retry each command until they know its outcome.
type clients struct {
	w        *world
	waiting  []*request
	answered []*request
}

type request struct {
	in      Input
	outcome string
	answer  string
	tries   int
}

// isComplete reports whether the outcome, and the answer if one is wanted, has arrived.
func (q *request) isComplete() bool {
	switch q.outcome {
	case "":
		return false
	case core.OutcomeDeadLetter, core.OutcomeRefused:
		return true
	}
	return !q.in.Answer || q.answer != ""
}

func (c *clients) addRequest(in Input) {
	q := &request{in: in}
	c.waiting = append(c.waiting, q)
	c.submitRequest(q)
}

// submitRequest submits a command and schedules its retry.
func (c *clients) submitRequest(q *request) {
	if q.isComplete() {
		return
	}
	w := c.w
	if q.tries++; q.tries > 1 {
		w.countPath("command retried")
	}
	input := w.plan.Input(q.in.Command.Type)
	if l := w.presumedLeader(w.groupOf(w.sharding.ShardOf(q.in.Key, input != nil && input.Together))); l != nil {
		e := c.copyEvent(q.in.Command)
		if w.registerType(q.in.Command); q.tries%2 == 1 { // odd tries go straight to the leader, even ones are forwarded
			w.decodePayload(&e)
		}
		l.machines.Proposer.QueueCommand(&core.Command{Event: e, Answer: q.in.Answer}, l.now(), func(why error) { w.countPath("command refused: " + why.Error()) })
		l.driveMachines()
	}
	w.runAfter(w.randomTime(300*state.Millisecond, state.Second), func() { c.submitRequest(q) })
}

// copyEvent copies an event through its encoding, as a server receives it.
func (c *clients) copyEvent(e *operators.Event) (read operators.Event) {
	bytes, err := c.w.codec.Append(nil, core.Level, e)
	if err == nil {
		err = c.w.codec.Decode(bytes, &read)
	}
	if err != nil {
		c.w.failf("copy command: %w", err)
	}
	return read
}

// handleReplies matches a leader's replies to the waiting requests.
func (c *clients) handleReplies(replies []core.Reply) {
	for i := range replies {
		r := &replies[i]
		for n, q := range c.waiting {
			if q.in.Command.Source != r.Source || q.in.Command.ID != r.ID {
				continue
			}
			if r.Code == core.CodeOtherGroup || r.Code == core.CodeShardMoving {
				c.w.countPath("command refused while its shard moves")
				break // it is tried again
			}
			if r.Outcome == core.OutcomeAnswer || q.outcome == "" {
				q.outcome = r.Outcome
			}
			if r.Answer != "" {
				if q.answer != "" && q.answer != r.Answer {
					c.w.failf("command %s: answered %s and %s", r.ID, q.answer, r.Answer)
				}
				q.answer = r.Answer
			}
			if q.isComplete() {
				c.answered = append(c.answered, q)
				if q.outcome != core.OutcomeDeadLetter && q.outcome != core.OutcomeRefused {
					c.w.checkReads(q.in.Command)
				}
				c.waiting = append(c.waiting[:n:n], c.waiting[n+1:]...)
				c.w.countPath("command answered")
			}
			break
		}
	}
}

// findEvent returns an answered command's event, or one with only source and id.
func (c *clients) findEvent(source, id string) operators.Event {
	for _, q := range c.answered {
		if e := q.in.Command; e.Source == source && e.ID == id {
			return *e
		}
	}
	return operators.Event{Source: source, ID: id}
}
