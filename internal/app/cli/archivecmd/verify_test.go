package archivecmd

import (
	"strings"
	"testing"

	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/state"
)

func TestVerifyNamesRangesWithoutAComparison(t *testing.T) {
	report := reportVerdict(&restore.Verdict{Stretches: []restore.Stretch{
		{Incarnation: 1, Entries: 5, ReachesNext: true},
		{Incarnation: 1, Entries: 5, Digests: 1},
		{Incarnation: 2, Entries: 5, From: state.Second, To: 3 * state.Second},
	}})
	if !report.Good || len(report.Uncompared) != 1 || report.Uncompared[0] != report.Stretches[2] {
		t.Errorf("report = %+v; want it good, and the last range uncompared", report)
	}
	var page ui.Page
	report.render(&page)
	var text strings.Builder
	if err := page.FlushTo(&text); err != nil {
		t.Fatal(err)
	}
	want := "these periods\n  incarnation 2, from 1970-01-01T00:00:01.000000Z to 1970-01-01T00:00:03.000000Z\n\n"
	if !strings.Contains(text.String(), want) {
		t.Errorf("text = %s; want %q", &text, want)
	}
}
