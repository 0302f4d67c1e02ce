package group

import (
	"testing"
	"time"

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

	quiet := make(chan MergeState, 1) // of a caller with more patience
	r.leadLoop.postCall(func(l *leadership) { l.awaitsQuiet = quiet })
	r.SetInputs(nil)
	select {
	case told := <-quiet:
		if asked, _, err := r.AdvanceMerge(t.Context(), 1); !told.Quiet || asked != told || err != nil {
			t.Errorf("told %+v, and asked %+v, %v; want the same quiet state", told, asked, err)
		}
	case <-time.After(longest):
		t.Error("the caller who waits was not told")
	}
}
