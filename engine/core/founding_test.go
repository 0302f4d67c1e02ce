package core

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
)

func TestFoundingOutlastsRestartAndRegrouping(t *testing.T) {
	for name, tt := range map[string]struct {
		first *Control
		want  uint64
	}{
		"new":                   {NewFoundingRaise(Level), Level},
		"founded by an old one": {NewFoundingRaise(feature.FoundingLevel - 1), 0},
		"upgraded from level 1": {&Control{Kind: ControlRaise, Level: Level}, 0},
	} {
		old := newBareCore(t)
		old.applyControl(tt.first)
		old.applyControl(&Control{Kind: ControlRaise, Level: Level})
		old.txn.foundedAt = 0
		old.loadParts()
		checkEqual(t, name+", restarted", old.txn.FoundedAt(), tt.want)

		var regrouping Regrouping
		if err := regrouping.AddGroup(old); err != nil {
			t.Fatal(err)
		}
		heir := newBareCore(t)
		regrouping.mergeClocks(heir)
		heir.loadParts()
		checkEqual(t, name+", regrouped", heir.txn.FoundedAt(), tt.want)
	}
}
