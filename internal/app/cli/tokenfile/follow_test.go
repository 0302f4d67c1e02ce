package tokenfile

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/app/cli/clitest"
)

const adminToken, tillToken = "a-token-of-the-admin", "a-token-of-the-till"

// writeAged writes a file as if nobody had touched it for an hour.
func writeAged(t *testing.T, dir, text string) (path string) {
	t.Helper()
	path = clitest.WriteFile(t, dir, "tokens", text)
	if err := os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestHalfWrittenFileGivesNoRights(t *testing.T) {
	dir := t.TempDir()
	file, err := Follow(writeAged(t, dir, adminToken), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	set := file.Current()
	admin := set.FindCaller(adminToken)
	whole := adminToken + "\n" + tillToken + " roles=stock locations=harbour\n"
	for size := range len(whole) {
		writeAged(t, dir, whole[:size])
		file.Refresh()
		if till := set.FindCaller(tillToken); till != nil || admin.HasLapsed() {
			t.Fatalf("after %q the till is %v, and the admin has lapsed: %t", whole[:size], till, admin.HasLapsed())
		}
	}
	writeAged(t, dir, whole)
	file.Refresh()
	if till := set.FindCaller(tillToken); till == nil || !till.IsLimited() {
		t.Errorf("after the whole file the till is %v; want it limited", till)
	}
	writeAged(t, dir, "# nobody\n")
	file.Refresh()
	if set.FindCaller(adminToken) != nil || !admin.HasLapsed() {
		t.Error("the last token was not withdrawn")
	}
}

func TestSwappedLinkIsFollowed(t *testing.T) {
	link := filepath.Join(t.TempDir(), "..data")
	mount := func(text string) {
		version := filepath.Dir(writeAged(t, t.TempDir(), text))
		if err := errors.Join(os.Symlink(version, link+"_tmp"), os.Rename(link+"_tmp", link)); err != nil {
			t.Fatal(err)
		}
	}
	mount(adminToken)
	var log strings.Builder
	file, err := Follow(filepath.Join(link, "tokens"), slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{tillToken, adminToken + " roles=stok", adminToken + " roles=stok"} {
		mount(text)
		file.Refresh()
		if set := file.Current(); set.FindCaller(adminToken) != nil || set.FindCaller(tillToken) == nil {
			t.Errorf("after %q, the till's token is not the only one", text)
		}
	}
	if strings.Count(log.String(), "files are invalid") != 1 || strings.Contains(log.String(), "a-token") {
		t.Errorf("log = %s; want the fault once, and no token", &log)
	}
}
