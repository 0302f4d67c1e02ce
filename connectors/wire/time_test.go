package wire

import (
	"testing"

	"anabranch.dev/state"
)

func TestParseTime(t *testing.T) {
	for text, want := range map[string]state.Time{
		"1970-01-01T00:00:00.000001Z": 1, "2026-11-21T09:00:00Z": 1795251600_000000, "2026-11-21T17:00:00.5+08:00": 1795251600_500000,
		"2026-11-21T09:00:00.1234567Z": 1795251600_123456, "9999-12-31T23:59:59Z": 253402300799_000000,
		"2026-11-21 12:00:00 +0300 +03": 1795251600_000000, "2026-11-21 17:00:00 GMT+08:00": 1795251600_000000, "1.7952516E9": 1795251600_000000,
	} {
		if got, ok := parseTime([]byte(text)); !ok || got != want {
			t.Errorf("parseTime(%q) = %d, %v; want %d", text, got, ok, want)
		}
	}
	for _, text := range []string{"", "1970-01-01T00:00:00Z", "1969-12-31T23:59:59Z", "9999-12-31T23:59:59-01:00", "2026-11-21", "2026-11-21 09:00:00 CST",
		"2026-11-21T09:00:00", "2026-11-21T9:00:00Z", "20261121090000", "2026-11-21T24:00:00Z", "2026-02-30T00:00:00Z", "20261121", "202611210900", "46347.375", "9795251600",
		"1.79525E+12", "1.8E+09"} {
		if got, ok := parseTime([]byte(text)); ok || got != 0 {
			t.Errorf("parseTime(%q) = %d, %v; want none", text, got, ok)
		}
	}
}

// A time that shares its minute with the one before is read as it would be alone.
func TestKnownMinuteChangesNoTime(t *testing.T) {
	var r reader
	for _, minute := range []string{"2026-11-20T09:59:", "2026-11-20 09:59:", "   2026-11-20T09:", "2026-11-31T09:59:", "1970-01-01T00:00:", "1969-12-31T23:59:", "9999-12-31T23:59:"} {
		for _, rest := range []string{"01Z", "00Z", "59.5Z", "07.123456789Z", "07.1234567891Z", "60Z", "61Z", "07.Z", "07,5Z", "7.5Z", "075Z", "0aZ", "07.5+08:00", "07.5xZ", "30Z"} {
			want, valid := parseTime([]byte(minute + rest))
			r.code = ""
			if got := r.checkTime("time", []byte(minute+rest)); got != want || valid != (r.code == "") {
				t.Errorf("%s = %d, fault %q; want %d, valid: %t", minute+rest, got, r.code, want, valid)
			}
		}
	}
}
