package archivecmd

import (
	"testing"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/state"
)

func TestTimeAsPeopleWriteIt(t *testing.T) {
	want := state.TimeOf(time.Date(2026, 11, 23, 9, 41, 0, 0, time.UTC))
	for text, isValid := range map[string]bool{
		"2026-11-23T09:41:00Z":             true,
		"2026-11-23T09:41Z":                true,
		"2026-11-23T17:41:00+0800":         true,
		"2026-11-23 17:41:00.000000+08:00": true,
		"2026-11-23 17:41:00+08":           true,
		"2026-11-23 04:41:00 -0500":        true,
		"2026-11-23 09:41 UTC":             true,
		"2026-11-23 17:41:00 CST":          false,
		"2026-11-23 09:41:00":              false,
		"2026-11-23":                       false,
	} {
		cmd := &cobra.Command{}
		cmd.Flags().String("to", "", "")
		if err := cmd.Flags().Set("to", text); err != nil {
			t.Fatal(err)
		}
		if got, err := ParseTime(cmd, "to", 0); (err == nil) != isValid || isValid && got != want {
			t.Errorf("ParseTime(%q) = %s, %v; want it valid: %v", text, got, err, isValid)
		}
	}
}
