package core

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// CodeErasureUnfinished refuses to dismiss a dead letter whose redrive is the only way to finish an erasure.
const CodeErasureUnfinished = "erasure_unfinished"

// dismissLetter deletes a dead letter without retrying it. Its event still counts as a dead letter in [outcomes].
func (d *deadLetters) dismissLetter(id string) (code string) {
	if d.level < feature.DismissedLetters {
		return "control_unknown"
	}
	shard, l, code := d.findServedLetter(id)
	switch {
	case code != "":
		return code
	case d.isErasureStep(shard, l), d.isErasureMessage(l):
		return CodeErasureUnfinished
	}
	d.deleteLetter(shard, id)
	return ""
}

// isErasureMessage reports whether a letter can be redriven, and holds a message by which one stage passes an erasure
// on to another. An outside event does not count: its erasure has not begun, and its sender can repeat it.
func (d *deadLetters) isErasureMessage(l *operators.DeadLetter) bool {
	in := d.cfg.Plan.In(uint32(l.Port))
	if l.External || in == nil || isCommandLetter(d.cfg.Plan, l) {
		return false
	}
	payload := l.Payload // the stored row must not change
	return isErasure(d.decodePayload(&payload, in.New), l.Key)
}

// isCommandLetter reports whether a letter holds an event that was submitted through the API.
func isCommandLetter(plan *topology.Plan, l *operators.DeadLetter) bool {
	m := Message{Cause: l.Cause, TopicID: l.TopicID}
	return findInput(plan, l.Port) != nil && !m.isFromTopic() && l.Cause.ID != ""
}

// isErasure reports whether a message erases a person's data at key. value may be nil.
func isErasure(value state.Visitable, key string) (erases bool) {
	if e, ok := value.(operators.Erasing); ok {
		_, erases = e.Erases(key)
	}
	return erases
}

// findServedLetter returns a dead letter that this group may change now, or the code of a refusal.
func (d *deadLetters) findServedLetter(id string) (shard state.Shard, l *operators.DeadLetter, code string) {
	shard, ok := DeadLetterShard(id)
	if !ok || int(shard) >= d.cfg.totalShards() {
		return 0, nil, CodeDeadLetterUnknown
	}
	if code := d.placement.checkServed(shard); code != "" {
		return 0, nil, code
	}
	if l = d.findLetter(shard, id); l == nil {
		return 0, nil, CodeDeadLetterUnknown
	}
	return shard, l, ""
}
