package backup

import (
	"testing"

	"anabranch.dev/internal/testing/storedtest"
)

func TestReleasedManifest(t *testing.T) {
	m := storedtest.Released[Manifest](t, &manifests, "testdata/manifest-4.json")
	if m.Cluster != "dev" || len(m.Groups) != 2 || m.Sum == "" {
		t.Errorf("manifest = %+v; want two groups of dev", m)
	}
}
