package timezone

import (
	"testing"

	"anabranch.dev/state"
)

// What a zone remembers never changes an answer, in any zone and on any day of a year.
func TestRememberedOffsetsAreExact(t *testing.T) {
	const newYear = 20_454 * state.Day // 2026
	var zones Zones
	for _, file := range archive.File {
		z := zones.lookupZone(file.Name)
		for at := newYear; z != nil && at < newYear+370*state.Day; at += 7 * state.Hour {
			if got, want := z.findOffset(at), z.computeOffset(at); got != want {
				t.Fatalf("findOffset(%s) in %s = %d; want %d", at, file.Name, got, want)
			}
		}
	}
	if len(zones.known) < 500 {
		t.Errorf("%d zones were tried; want all", len(zones.known))
	}
}
