package core

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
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
	case d.isErasureStep(shard, l):
		return CodeErasureUnfinished
	}
	d.deleteLetter(shard, id)
	return ""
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
