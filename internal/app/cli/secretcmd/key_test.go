package secretcmd

import (
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

func TestKeyCreate(t *testing.T) {
	path := t.TempDir() + "/people.key"
	code, out, errs := run(t, "key", "create", path)
	if code != ui.ExitOK || !strings.Contains(out, "a new key with the fingerprint") {
		t.Fatalf("key create = %d: %s%s", code, out, errs)
	}
	if code, _, errs := run(t, "key", "create", path); code != ui.ExitFailed || !strings.Contains(errs, "already exists") {
		t.Errorf("key create again = %d: %s", code, errs)
	}
}

func TestKeyCreateIdentity(t *testing.T) {
	dir := t.TempDir()
	code, recipient, errs := run(t, "key", "create-identity", dir+"/identity")
	if code != ui.ExitOK || !strings.HasPrefix(recipient, "age1pq1") {
		t.Fatalf("key create-identity = %d: %s%s", code, recipient, errs)
	}
	if code, _, errs := run(t, "key", "create-identity", dir+"/identity"); code != ui.ExitFailed || !strings.Contains(errs, "already exists") {
		t.Errorf("key create-identity again = %d: %s", code, errs)
	}
	if !strings.Contains(clitest.ReadSecretFiles(t, dir)["identity"], recipient+"AGE-SECRET-KEY-") {
		t.Error("the file lacks the first public key, or a secret key after it")
	}
}
