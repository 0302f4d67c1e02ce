package secretcmd

import (
	"strings"
	"testing"

	"anabranch.dev/internal/cli/ui"
)

func TestKeyCreate(t *testing.T) {
	path := t.TempDir() + "/people.key"
	code, out, errs := run(t, "key", "create", path)
	if code != ui.ExitOK || !strings.Contains(out, "a new key with the fingerprint") {
		t.Fatalf("key create = %d: %s%s", code, out, errs)
	}
	if code, _, errs := run(t, "key", "create", path); code != ui.ExitFailed || !strings.Contains(errs, "is there already") {
		t.Errorf("key create again = %d: %s", code, errs)
	}
}
