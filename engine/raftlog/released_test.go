package raftlog

import (
	"testing"

	"anabranch.dev/internal/testing/storedtest"
)

func TestReleasedSnapshotDescription(t *testing.T) {
	m := storedtest.Released[storedMeta](t, &descriptions, "testdata/meta-1.json")
	if m.Meta.Index != 1313 || len(m.Files) != 19 {
		t.Errorf("description = %+v; want 19 files at 1313", m)
	}
}
