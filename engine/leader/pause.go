package leader

import (
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
)

// This file is the [Proposer] of a paused group; see [core.ControlPause]. It proposes no records, commands,
// heartbeats or entries for timers. Lanes and acknowledgements go on until they are empty.

var errPaused = fmt.Errorf("%w: the cluster is paused", connectors.ErrUnavailable)

// IsPaused reports whether the group is paused, as of the last applied entry.
func (t *Leadership) IsPaused() bool { return t.Proposer.paused }

// refuseQueuedCommands answers those that came while the pause was being committed. They would otherwise be decided
// whenever it ends.
func (p *Proposer) refuseQueuedCommands() {
	p.commands.popUpTo(p.commands.bytes, true, func(w waitingCommand) { w.refuse(errPaused) })
	for _, w := range p.waiting {
		w.refuse(errPaused)
	}
	p.waiting = nil
}

// stopLogTime lets log time follow only the groups that were paused later, whose messages may still come.
func (p *Proposer) stopLogTime(e *core.Entry) {
	e.Time = min(e.Time, max(p.intake.logTime, p.pace.laneTime))
}

// pauseAlarms is not critical: a paused node still answers queries and serves snapshots.
func (p *Proposer) pauseAlarms() []connectors.Alarm {
	if !p.paused {
		return nil
	}
	return []connectors.Alarm{{Code: codePaused, Message: "no events are processed: the cluster is paused",
		Action: "save a final snapshot and stop the nodes, or resume with: anabranch cluster pause --undo"}}
}
