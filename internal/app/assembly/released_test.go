package assembly

import (
	"testing"

	"anabranch.dev/internal/testing/storedtest"
)

func TestReleasedMarker(t *testing.T) {
	if m := storedtest.CheckReleased[marker](t, &markers, "testdata/anabranch-2.json"); m.Layout != 2 {
		t.Errorf("marker = %+v; want layout 2", m)
	}
}
