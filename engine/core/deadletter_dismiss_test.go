package core_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// wantDismissal dismisses a dead letter in a group, and checks the reply's code and the dead letters that remain.
func (r *rig) wantDismissal(group int, id, code string, remaining int64) {
	r.t.Helper()
	out := r.apply(group, core.Item{Control: &core.Control{ID: "x", Kind: core.ControlDismiss, DeadLetter: id}})
	if got := out.Replies[0]; got.Code != code || (got.Outcome == core.OutcomeApplied) != (code == "") {
		r.t.Errorf("dismiss %s = %+v; want the code %q", id, got, code)
	}
	if got := r.cores[group].DeadLetterCount(); got != remaining || len(out.Records)+len(out.Forgotten) > 0 {
		r.t.Errorf("after dismissing %s: %d dead letters, output %+v; want %d, and no record or loss", id, got, out, remaining)
	}
}

func TestDismiss(t *testing.T) {
	r := newRig(t, 1)
	r.raiseTo(feature.DismissedLetters - 1)
	id := r.tell(told{Key: "a", N: 5, Do: "reject"}).Records[0].Key
	r.tell(told{Key: "a", N: 6, Do: "reject"})
	r.wantDismissal(0, id, "control_unknown", 2)

	r.raiseTo(feature.DismissedLetters)
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlPause}})
	r.wantDismissal(0, id, core.CodePaused, 2)
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlResume}})
	r.wantDismissal(0, id, "", 1)
	for _, unknown := range []string{id, "", "dl-ffff-000000000001"} {
		r.wantDismissal(0, unknown, core.CodeDeadLetterUnknown, 1)
	}

	restarted, _ := r.restart()
	if s := restarted.Partitions()[0]; restarted.DeadLetterCount() != 1 || s.Events != 2 || s.DeadLetters != 2 {
		t.Errorf("%d stored, partition %+v; want 1 stored, and both events counted", restarted.DeadLetterCount(), s)
	}
	if next := r.tell(told{Key: "a", Do: "reject"}).Records[0].Key; next == id {
		t.Errorf("the id %s was used again", id)
	}
}

func TestDismissLeavesAMovingShardUnchanged(t *testing.T) {
	r := newRig(t, 2)
	r.raiseTo(feature.DismissedLetters)
	key := "k"
	for i := 0; r.groupOf(key) != r.home(); i++ {
		key = fmt.Sprint("k", i)
	}
	home, other, shard := r.home(), 1-r.home(), uint64(state.ShardOf(key, shards))
	id := r.tell(told{Key: key, Do: "reject"}).Records[0].Key
	r.wantDismissal(other, id, core.CodeOtherGroup, 0)
	r.apply(home, core.Item{Control: &core.Control{Kind: core.ControlMove, Shard: shard, Group: uint64(other)}})
	r.wantDismissal(home, id, core.CodeShardMoving, 1)
	thaw := &core.Control{Kind: core.ControlThaw, Shard: shard, Move: r.cores[home].Moves()[0].Move}
	r.apply(home, core.Item{Control: thaw})
	r.wantDismissal(home, id, "", 0)
}

func TestDismissKeepsTheStepOfAnErasure(t *testing.T) {
	for job, code := range map[string]string{"erase": core.CodeErasureUnfinished, "tidy": ""} {
		r := newStepsRig(t, 1, core.ClockWall, operators.Steps{})
		r.raiseTo(feature.DismissedLetters)
		r.failure = operators.Rejectf("no_good", "the test fails this step")
		r.tell(told{Key: "k", N: 7, Do: job})
		r.checkAfter(state.Millisecond, 3, 3)
		remaining := int64(0)
		if code != "" {
			remaining = 1
		}
		r.wantDismissal(0, fmt.Sprintf("dl-%04x-%012x", uint16(state.ShardOf("k", shards)), 1), code, remaining)
	}
}
