package timezone

import (
	"strings"
	"testing"
	"time"
)

func TestFindReported(t *testing.T) {
	for text, want := range map[string]string{
		"America/Los_Angeles": "America/Los_Angeles", " europe/berlin ": "Europe/Berlin", "UTC": "UTC",
		"Asia/Calcutta": "Asia/Calcutta", "Pacific Standard Time": "America/Los_Angeles",
		"GMT-0800": "Etc/GMT+8", "UTC+3": "Etc/GMT-3", "+01:00": "Etc/GMT-1", "GMT+0000": "Etc/GMT+0",
		"GMT+0530": "Asia/Kolkata",
		"":         "", "NA": "", "Local": "", "America": "", "Mars/Olympus": "", "Etc/Unknown": "", "../UTC": "",
		"GMT+1500": "", "+0190": "", "+0110": "", "+": "", "+-1": "", strings.Repeat("x", 100): "",
	} {
		if got := FindReported(text); got != want {
			t.Errorf("FindReported(%q) = %q; want %q", text, got, want)
		}
	}
}

func TestZonesHaveTheirOddOffsets(t *testing.T) {
	for minutes, name := range zonesAtOddOffsets {
		zone, err := ReadZone(name)
		if err != nil {
			t.Fatal(err)
		}
		_, winter := time.Date(2026, time.January, 15, 0, 0, 0, 0, zone).Zone()
		_, summer := time.Date(2026, time.July, 15, 0, 0, 0, 0, zone).Zone()
		if winter != minutes*60 && summer != minutes*60 {
			t.Errorf("%s has the offsets %d and %d s; want %d minutes", name, winter, summer, minutes)
		}
	}
}
