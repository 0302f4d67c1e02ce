package consequence

import (
	"strings"
	"testing"

	"anabranch.dev/operators/event"
)

func TestSlipsInFurtherLocations(t *testing.T) {
	o, stored := overrides{locations: map[string]locationVersions{}}, &event.Location{Lat: 1}
	o.noteLocation(stored, event.Location{Location: "closed", Deleted: true}, 0, true)
	o.noteLocation(nil, event.Location{Location: "opened"}, 0, true)
	o.noteLocation(nil, event.Location{Location: "mistyped", Deleted: true}, 0, true)
	o.noteLocation(stored, event.Location{Location: "unplaced"}, 0, true)
	if got := o.listWarnings(); len(got) != 2 || !strings.Contains(got[0], "mistyped") || !strings.Contains(got[1], "unplaced") {
		t.Errorf("warnings = %q; want one of mistyped and one of unplaced", got)
	}
}
