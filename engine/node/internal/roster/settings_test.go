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

func TestOrderGroupIsCompared(t *testing.T) {
	shared := SettingsOf(&config.Config{Plan: &topology.Plan{}})
	dedicated := SettingsOf(&config.Config{Plan: &topology.Plan{}, DedicatesOrderGroup: true})
	got := strings.Join(shared.ListDifferences(&dedicated), "; ")
	if want := "order_group is dedicated, not shared"; got != want {
		t.Errorf("differences = %q; want %q", got, want)
	}
	if len(shared.Topics) > 0 {
		t.Errorf("the default adds %q to the topics, so a node of a released build would not fit", shared.Topics)
	}
}
