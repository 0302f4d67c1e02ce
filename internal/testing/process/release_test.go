package process

import (
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
)

// The simulator upgrades from feature.Released, and the tests of processes from Releases.
func TestReleasedLevels(t *testing.T) {
	var levels []uint64
	for _, r := range Releases {
		levels = append(levels, uint64(r.Level))
	}
	if !slices.Equal(slices.Compact(levels), feature.Released) {
		t.Errorf("Releases know the levels %v; feature.Released = %v", levels, feature.Released)
	}
}
