package activity

import (
	"math"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state/codec"
)

// The reported size must not change at released levels, so new fields have to fit into it.
func TestMostBytesCoversAllFields(t *testing.T) {
	const n = math.MaxInt64
	track := &Track{
		District: true, Announced: n, Heard: n, Delay: n, LeastDelay: n, Doubted: n,
		Detector: Detector{
			State: n, Since: n, Hits: n, Entered: n, Began: n, Last: n, Moved: n,
			Measured: n, Pause: n, Settles: n, Weight: n, Scans: n, Lacking: n,
		},
	}
	encoded, err := codec.New().Append(nil, feature.ScanPauses, track)
	if err != nil {
		t.Fatal(err)
	}
	if got := track.MostBytes(); got != 256 || got < len(encoded) {
		t.Errorf("MostBytes() = %d for a track of %d bytes; want 256, and no less than the track", got, len(encoded))
	}
}
