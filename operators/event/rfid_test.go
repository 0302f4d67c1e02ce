package event_test

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestPeakIsDroppedBeforeItsLevel(t *testing.T) {
	read := event.EpochRead{EPC: "AB", RSSI: -70 * state.One, Peak: -50 * state.One, Gone: true}
	sent := &event.TagsRead{Reads: []event.EpochRead{read}}
	want := event.EpochRead{EPC: "AB", RSSI: read.RSSI, Gone: true}
	if got := sent.TrimToLevel(feature.ExitEvidence - 1).(*event.TagsRead).Reads[0]; got != want {
		t.Errorf("trimmed read = %+v; want %+v", got, want)
	}
	if got := sent.Reads[0].StrongestRSSI(); got != read.Peak {
		t.Errorf("StrongestRSSI() of the original = %s; want %s", got, read.Peak)
	}
}
