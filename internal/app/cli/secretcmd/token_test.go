package secretcmd

import (
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/tokenfile"
	"anabranch.dev/internal/app/cli/ui"
)

func readTokens(t *testing.T, path string) ([]access.Token, error) {
	return tokenfile.Parse(path, clitest.ReadSecretFiles(t, filepath.Dir(path))[filepath.Base(path)])
}

// A new token is one that a node takes, beside those that it took before.
func TestTokenCreate(t *testing.T) {
	dir := t.TempDir()
	path := clitest.WriteFile(t, dir, "tokens", "# by hand\na-token-of-the-shop")
	want := []string{"a-token-of-the-shop"}
	for _, args := range [][]string{{path}, {path, "--for", "dashboard"}, {filepath.Join(dir, "new")}} {
		code, out, errs := run(t, append([]string{"token", "create"}, args...)...)
		if code != ui.ExitOK {
			t.Fatalf("token create = %d: %s", code, errs)
		}
		if args[0] != path {
			want = nil
		}
		want = append(want, strings.TrimSpace(out))
		if got, err := readTokens(t, args[0]); err != nil || !slices.EqualFunc(got, want, func(t access.Token, secret string) bool {
			return reflect.DeepEqual(t, access.Token{Secret: secret, Roles: access.ListRoles()})
		}) {
			t.Errorf("%s holds %v, %v; want %v", args[0], got, err, want)
		}
	}
	if text := clitest.ReadSecretFiles(t, dir)["tokens"]; !strings.Contains(text, "\n# dashboard\n") {
		t.Errorf("file is\n%s\nwant who has the token", text)
	}
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := run(t, "token", "create", path); code != ui.ExitFailed || !strings.Contains(errs, "chmod 600 "+path) {
		t.Errorf("token create in an open file = %d: %s", code, errs)
	}
}

func TestTokenCreateWithRights(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	for _, flag := range []string{"--roles=", "--locations=", "--roles=stok", "--name=a roles=act"} {
		if code, _, errs := run(t, "token", "create", path, flag); code != ui.ExitUsage {
			t.Errorf("token create %s = %d: %s; want a usage error", flag, code, errs)
		}
	}
	_, out, _ := run(t, "token", "create", path, "--name=till-7", "--roles=stock,orders", "--locations=Old Town", "--locations=三里屯")
	want := []access.Token{{Secret: strings.TrimSpace(out), Name: "till-7", Roles: []access.Role{"stock", "orders"}, Locations: []string{"Old Town", "三里屯"}}}
	if got, err := readTokens(t, path); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("Read = %v, %v; want %v", got, err, want)
	}
	if _, err := tokenfile.FollowForMetrics(path, slog.Default()); err == nil {
		t.Error("FollowForMetrics takes a token with roles")
	}
}
