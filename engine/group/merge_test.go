package group

import (
	"testing"

	"anabranch.dev/engine/core"
)

// A group is not quiet before it has been told its inputs.
func TestBusyGroupTellsWhenItIsQuiet(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	cfg.Core.Groups, cfg.Core.Clock = 2, core.ClockReplay
	r := start(t, cfg)
	defer r.mustEnd()
	if s, leads, err := r.AdvanceMerge(t.Context(), 1); s.Quiet || !leads || err != nil {
		t.Fatalf("AdvanceMerge = %+v, %t, %v; want that the leader gives up waiting, and says that it is busy", s, leads, err)
	}

	// That caller's place is cleared, to see when a more patient one takes it.
	r.leadLoop.postCall(func(l *leadership) { l.awaitsQuiet = nil })
	answer := make(chan MergeState)
	go func() {
		s, _, err := r.leadLoop.advanceAndWait(t.Context(), 1, longest)
		if err != nil {
			t.Error(err)
		}
		answer <- s
	}()
	eventually(t, "a caller who waits", func() bool {
		var waits bool
		_, err := r.leadLoop.awaitCall(t.Context(), func(l *leadership) { waits = l.awaitsQuiet != nil })
		return err == nil && waits
	})
	r.SetInputs(nil)
	told := <-answer
	if asked, _, err := r.AdvanceMerge(t.Context(), 1); !told.Quiet || asked != told || err != nil {
		t.Errorf("told %+v, and asked %+v, %v; want the same quiet state", told, asked, err)
	}
}
