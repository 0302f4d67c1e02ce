package timezone_test

import (
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/timezone"
	"anabranch.dev/state"
)

// British Columbia stays on summer time from 2026 on.
func TestRulesFollowTheFeatureLevel(t *testing.T) {
	at := state.TimeOf(time.Date(2027, 1, 8, 20, 0, 0, 0, time.UTC))
	var zones timezone.Zones
	for _, tt := range []struct {
		level      uint8
		zone, want string
	}{
		{feature.ZoneRules, "America/Vancouver", "2027-01-08T13:00-07:00"},
		{feature.ZoneRules - 1, "America/Vancouver", "2027-01-08T12:00-08:00"},
		{feature.ZoneRules - 1, "Europe/Berlin", "2027-01-08T21:00+01:00"},
		{feature.ZoneRules, "America/Vancouver", "2027-01-08T13:00-07:00"},
	} {
		zones.UseLevel(tt.level)
		if got := zones.FormatLocalTime(tt.zone, at); got != tt.want {
			t.Errorf("%s at level %d = %s; want %s", tt.zone, tt.level, got, tt.want)
		}
	}
}
