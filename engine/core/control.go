package core

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// applyControl hands an administrative command to the part that it concerns, and replies.
// A part returns the code of its refusal, or "" on success.
func (c *Core) applyControl(k *Control) {
	if skip := c.scheduler.nextControl(); skip {
		return
	}
	r := newControlReply(k.ID, "")
	changesLetter := k.Kind == ControlRedrive || k.Kind == ControlDismiss
	if c.scheduler.paused && (k.Kind == ControlMove || changesLetter || k.Kind == ControlRewind) {
		c.txn.addReply(newControlReply(k.ID, CodePaused))
		return
	}
	switch k.Kind {
	case ControlPause, ControlResume:
		r.Code = c.pauseGroup(k.Kind == ControlPause)
	case ControlOpen:
		r.Code = c.inputs.openPartition(k)
	case ControlClose:
		r.Code = c.ingester.closePartition(k)
	case ControlTopics:
		r.Code = c.topicList.replaceTopics(k.Topics)
	case ControlBind:
		r.Code = c.kafka.bindCluster(k.Kafka)
	case ControlSwitch:
		r.Code = c.kafka.switchCluster(k.Kafka)
	case ControlAtEnd:
		r.Code = c.inputs.noteEnd(k)
	case ControlBinlog:
		r.Code = c.inputs.importBinlog(k)
	case ControlResend:
		r.Code = c.outbox.copies.setWindow(state.Time(k.To))
	case ControlRepublish:
		r.Code = c.republisher.applyStep(k.Republish)
	case ControlGap:
		r.Code = c.inputs.acceptGap(k)
	case ControlMove:
		r.Code = c.mover.freezeShard(k)
	case ControlThaw:
		r.Code = c.mover.thawShard(k)
	case ControlPlaced:
		r.Code = c.mover.releaseShard(k)
	case ControlRedrive:
		r = c.redriver.redriveLetter(k)
	case ControlDismiss:
		r.Code = c.deadLetters.dismissLetter(k.DeadLetter)
	case ControlMembers:
		r.Code = c.membership.replaceMembers(k.Members)
	case ControlRaise:
		r.Code = c.level.applyRaise(k)
	case ControlRewind:
		r.Code = c.rewindLogTime(state.Time(k.To))
	case ControlSkip:
		r.Code = "not_halted" // Apply has already acted on a skip that matches a halt
	default:
		r.Code = "control_unknown"
	}
	if r.Code != "" && r.Outcome == OutcomeApplied {
		r.Outcome = OutcomeRefused
	}
	if k.ID != "" {
		c.txn.addReply(r)
	}
}

// controlSource is the source in replies to controls, imports and sweeps.
const controlSource = "!control"

// newControlReply returns a refusal or, if code is empty, a success.
func newControlReply(id, code string) Reply {
	if code != "" {
		return Reply{Source: controlSource, ID: id, Outcome: OutcomeRefused, Code: code}
	}
	return Reply{Source: controlSource, ID: id, Outcome: OutcomeApplied}
}

// ControlReply reports whether r answers the control with this id.
func (r *Reply) ControlReply(id string) bool { return r.Source == controlSource && r.ID == id }

// rewindLogTime sets log time and the event clocks back after they followed a wrong wall
// clock. Fired timers stay fired, and pending ones keep their due times.
func (c *Core) rewindLogTime(to state.Time) (code string) {
	switch {
	case c.txn.level < feature.ClockRewind:
		return "control_unknown"
	case len(c.placement.moves) > 0: // a frozen shard's rows must not change
		return CodeShardMoving
	}
	c.txn.logTime, c.txn.out.Rewound = min(c.txn.logTime, to), true
	c.agenda.RewindTo(to)
	c.conflater.rewindTo(to)
	c.inputs.rewindTo(to)
	c.erasures.rewindTo(to)
	c.watermarks.rewindTo(to)
	return ""
}
