package main

import (
	"os"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// A fitted policy is edited before it is published: fitting once more does not overwrite it
// unasked.
func TestFitKeepsWhatIsThere(t *testing.T) {
	file := clitest.WriteFile(t, t.TempDir(), "policy.yaml", "edited")
	for _, args := range [][]string{
		{"fit", "value", "events", "no-sales", "-f", file},
		{"fit", "identity", "no-persons", "--key", "no-key", "-f", file},
	} {
		if code, _, errs := run(t, args...); code != ui.ExitFailed || !strings.Contains(errs, "--force") {
			t.Errorf("%v = %d: %s; want an error that names --force", args, code, errs)
		}
		if code, _, errs := run(t, append(args, "--force")...); code != ui.ExitFailed || !strings.Contains(errs, "no such file") {
			t.Errorf("%v --force = %d: %s; want that its data are looked for", args, code, errs)
		}
	}
	if text, err := os.ReadFile(file); err != nil || string(text) != "edited" {
		t.Errorf("the file has %q, %v; want what was there", text, err)
	}
}
