package offline

import (
	"testing"

	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/datadir"
)

// Between a promotion and the removal that follows it, the zone of a move has two of four votes.
func TestZoneLostDuringAMoveCanBeRecovered(t *testing.T) {
	id := &datadir.Identity{Members: make([]datadir.Member, 4), Layout: &layout.Layout{Groups: []layout.Group{{Holders: []string{"a1", "b1", "c1"}}}}}
	if err := checkSurvivingHolders(id, []string{"b1", "c1"}); err == nil {
		t.Error("a majority is recovered")
	}
	id.Layout.Groups[0].Holders, id.Layout.Move = []string{"a1", "a2", "b1", "c1"}, &layout.Move{From: "a1", To: "a2"}
	if err := checkSurvivingHolders(id, []string{"b1", "c1"}); err != nil {
		t.Error(err)
	}
}
