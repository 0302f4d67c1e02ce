package clustercmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

func TestVerifyRefuses(t *testing.T) {
	foreign := t.TempDir()
	clitest.WriteFile(t, foreign, "holiday.jpg", "x")
	snapshot := t.TempDir()
	clitest.WriteFile(t, snapshot, "manifest.json", `{"format":"anabranch snapshot"}`)
	if err := os.Mkdir(filepath.Join(snapshot, "group-0"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ arg, want string }{
		{foreign, "contains neither node.json nor a group"},
		{filepath.Join(foreign, "holiday.jpg"), "it is a file"},
		{snapshot, "anabranch snapshot list " + snapshot},
		{"./nowhere", "no such file"},
		{clitest.ClosedAddr(t), "no node listens there"},
	} {
		if code, _, errs := run(t, "verify", tt.arg); code != ui.ExitFailed || !strings.Contains(errs, tt.want) {
			t.Errorf("verify %s = %d: %s\nwant %d and %q", tt.arg, code, errs, ui.ExitFailed, tt.want)
		}
	}
}
