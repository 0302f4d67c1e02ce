package datadir

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
)

// A cluster keeps its origin through all its lives, and has another than any that is
// formed on its own. One of before there were origins never gets one.
func TestOrigin(t *testing.T) {
	formed := func(level uint64) Identity {
		id := Identity{Node: "n1", Stage: StageFormed, Incarnation: 1, Level: level, Members: []Member{{ID: "n1"}, {ID: "n2"}}}
		id.ClusterID = newClusterID("", level)
		return id
	}
	old := formed(0)
	recovered := old.NextIncarnation([]string{"n1"}, 0)
	if old.Origin() != "" || recovered.Origin() != "" {
		t.Errorf("origin of a cluster of level 1 = %q, recovered %q; want none", old.Origin(), recovered.Origin())
	}
	first, other := formed(feature.ClusterOrigin), formed(feature.ClusterOrigin)
	if len(first.Origin()) != originBytes || first.Origin() == other.Origin() {
		t.Errorf("origins of two clusters = %q, %q; want two", first.Origin(), other.Origin())
	}
	recovered = first.NextIncarnation([]string{"n1"}, 0)
	restored := Identity{Snapshot: "sum"}
	restored.RestoreOrigin(first.Origin())
	restored.Level = restored.FoundingLevel(feature.ClusterOrigin)
	restored.ClusterID = newClusterID(restored.ClusterID, restored.Level)
	for what, id := range map[string]Identity{"recovered": recovered, "restored": restored} {
		if id.Origin() != first.Origin() || id.ClusterID == first.ClusterID {
			t.Errorf("%s: id %q after %q; want another one of the same origin", what, id.ClusterID, first.ClusterID)
		}
	}
	// A node with an older build has gone on with an interrupted init.
	if id := (Identity{ClusterID: first.ClusterID}); id.Origin() != "" {
		t.Errorf("origin at level 1 = %q; want none, which older builds would not find", id.Origin())
	}
}
