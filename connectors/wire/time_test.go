package wire

import (
	"testing"

	"anabranch.dev/connectors/wire/internal/notation"
)

// A time that shares its minute with the one before is read as it would be alone.
func TestKnownMinuteChangesNoTime(t *testing.T) {
	var r reader
	for _, minute := range []string{"2026-11-20T09:59:", "2026-11-20 09:59:", "   2026-11-20T09:", "2026-11-31T09:59:", "1970-01-01T00:00:", "1969-12-31T23:59:", "9999-12-31T23:59:"} {
		for _, rest := range []string{"01Z", "00Z", "59.5Z", "07.123456789Z", "07.1234567891Z", "60Z", "61Z", "07.Z", "07,5Z", "7.5Z", "075Z", "0aZ", "07.5+08:00", "07.5xZ", "30Z"} {
			want, valid := notation.ParseTime([]byte(minute + rest))
			r.code = ""
			if got := r.checkTime("time", []byte(minute+rest)); got != want || valid != (r.code == "") {
				t.Errorf("%s = %d, fault %q; want %d, valid: %t", minute+rest, got, r.code, want, valid)
			}
		}
	}
}
