package backtest

import (
	"testing"

	"anabranch.dev/engine/core"
)

// Under history's id, the trial may have another dead letter, which a later redrive needs.
func TestDismissalTakesTheTrialsID(t *testing.T) {
	c := &cluster{letters: letterIDs{newer: map[string]string{"renumbered": "own", "lacking": ""}}}
	for recorded, want := range map[string]string{"renumbered": "own", "lacking": "", "same": "same"} {
		own, err := c.translateItem(nil, &core.Item{Control: &core.Control{Kind: core.ControlDismiss, DeadLetter: recorded}})
		if err != nil || own.Control.DeadLetter != want || c.letters.unpaired != 0 {
			t.Errorf("%s: %+v, %v, %d warnings; want the id %q and none", recorded, own.Control, err, c.letters.unpaired, want)
		}
	}
}
