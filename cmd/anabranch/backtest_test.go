package main

import (
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// The commands of the guide work on the sample shop.
func TestBacktestGuide(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	d := process.StartDev(t, "--kafka-port", "0", "--archive")
	d.AwaitOutput(`A-000003 +allocated`)
	sh := newShell(t, d)
	process.WaitUntil(t, process.Timeout, "a parcel in the archive", func() bool {
		return strings.Contains(sh.runScript(t, "anabranch policy get allocation -o yaml | anabranch backtest -f - || true"), "PARCELS BY LOCATION")
	})
	var out string
	for _, s := range readSnippets(t, "docs/guides/backtest.md") {
		out += sh.runScript(t, s.text)
	}
	checkShownLines(t, out, "history same change near change\nMONEY IN CNY\nsame: 0 of … decisions differ\nwith 1 additional event …\nwhat-if: … decisions differ\n")
	sh.runScript(t, "grep -q '<h2>Parcels by location' result.html\ngrep -q '<h2>Actions' quiet.html")
}
