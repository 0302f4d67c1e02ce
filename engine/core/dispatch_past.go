package core

import (
	"errors"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// deliverImported is [dispatcher.deliverPrimary] for a command of [operators.ImportSource]. Its id is not remembered,
// since a million of them would expire together. One that fails is refused and not counted: its sender has
// the row, and would add another dead letter with each repeat. [Core.RepeatErasures] takes this way too.
func (d *dispatcher) deliverImported(shard state.Shard, m *Message, e *resolvedEvent) {
	var err error
	noted := false
	if m.Time > d.Present()+MaxClockAhead && !d.repeatsErasures {
		err = operators.Rejectf(operators.CodeClockAhead, "time %s is more than 5 minutes after %s", m.Time, d.Present())
	} else {
		d.callCount++
		d.meter.NameMessage(e.input.Port.Stage, e.input.Type)
		err = d.invoker.invokeHandler(d.cfg.Plan.Stage(e.input.Port.Stage), shard, m, func(c *call) error {
			err := e.input.Port.Handle(c, e.value)
			if noted = errors.Is(err, operators.ErrDuplicateNoted); noted {
				return nil
			}
			return err
		})
	}
	switch {
	case noted, errors.Is(err, operators.ErrDuplicate):
		d.reportDuplicate(m, "")
	case err != nil:
		reply := Reply{Outcome: OutcomeRefused, Code: operators.CodeOf(err)}
		if r, ok := errors.AsType[*operators.Rejection](err); ok {
			reply.Detail = r.DetailAt(d.level)
		}
		d.replyIfCommand(m, reply)
	default:
		d.broadcasts.publishIfErasure(shard, e.input.Port, m, e.value)
		d.outcomes.countApplied(m)
		d.replyIfCommand(m, Reply{Outcome: OutcomeApplied})
	}
	d.runQueue(m)
}
