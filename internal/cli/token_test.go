package cli

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/cli/clitest"
	"anabranch.dev/internal/cli/ui"
)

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
		if got, err := readTokens("tokens", args[0]); err != nil || !slices.EqualFunc(got, want, func(t httpapi.Token, secret string) bool {
			return reflect.DeepEqual(t, httpapi.Token{Secret: secret, Roles: httpapi.ListRoles()})
		}) {
			t.Errorf("%s holds %v, %v; want %v", args[0], got, err, want)
		}
	}
	if text := files(t, dir)["tokens"]; !strings.Contains(text, "\n# dashboard\n") {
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
	want := []httpapi.Token{{Secret: strings.TrimSpace(out), Name: "till-7", Roles: []httpapi.Role{"stock", "orders"}, Locations: []string{"Old Town", "三里屯"}}}
	if got, err := readTokens("tokens", path); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("readTokens = %v, %v; want %v", got, err, want)
	}
	if _, err := readMetricsTokens(path); err == nil {
		t.Error("readMetricsTokens takes a token with roles")
	}
}

func TestFaultyTokenLines(t *testing.T) {
	const secret = "a-token-of-the-shop"
	for rest, want := range map[string]string{
		" roles=stock,ordres":     ":1: role 2 in the list is none of stock, orders,",
		" roles=":                 "roles is empty",
		" locations=":             "locations is empty",
		" locations=a,":           "a location is empty",
		" locations=5%":           "%25",
		" location=a":             "word 2 is none of",
		" roles=stock orders":     "word 3 is none of",
		" roles=stock roles=act":  "given twice",
		" name=a,roles=stock":     "a name has at most",
		" name=" + secret:         "the name contains the token",
		" " + secret:              "word 2 is none of",
		"\n locations=riverside":  ":2: settings follow their token",
		" roles=stock\n" + secret: ":2: an earlier line has this token",
	} {
		_, err := readTokens("tokens", clitest.WriteFile(t, t.TempDir(), "tokens", secret+rest))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secret) {
			t.Errorf("readTokens(TOKEN%s) = %v; want %q, without the token", rest, err, want)
		}
	}
	if got, err := readTokens("tokens", clitest.WriteFile(t, t.TempDir(), "tokens", secret+"\r\n"+secret)); err != nil || len(got) != 1 {
		t.Errorf("readTokens of a repeated line = %v, %v; want one token", got, err)
	}
}
