package roster

import (
	"strings"
	"testing"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/topology"
)

func TestPhoneRegionIsCompared(t *testing.T) {
	without := SettingsOf(&config.Config{Plan: &topology.Plan{}, Fingerprint: "ab"})
	with := SettingsOf(&config.Config{Plan: &topology.Plan{}, Fingerprint: "ab", PhoneRegion: "CN"})
	if d := without.ListDifferences(&with); len(d) != 1 || !strings.Contains(d[0], "phone region CN, not ab") {
		t.Errorf("differences = %q; want the region named", d)
	}
}
