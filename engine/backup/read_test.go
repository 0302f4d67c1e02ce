package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOpenNamesWhatIsWrong(t *testing.T) {
	write := func(path string, b []byte) error { return os.WriteFile(path, b, 0o644) }
	for name, tt := range map[string]struct {
		damage func(dir string) error
		want   string
	}{
		"a file is missing":     {func(d string) error { return os.Remove(filepath.Join(d, "group-1", "empty")) }, "group-1/empty: snapshot is corrupt: it is missing"},
		"a group is missing":    {func(d string) error { return os.RemoveAll(filepath.Join(d, "group-0")) }, "group-0/000001.sst: snapshot is corrupt: it is missing"},
		"a file is cut off":     {func(d string) error { return os.Truncate(filepath.Join(d, "group-0", "000001.sst"), 399_999) }, "it has 399999 bytes, not 400000"},
		"a file is longer":      {func(d string) error { return write(filepath.Join(d, "group-0", "empty"), []byte("x")) }, "it has 1 bytes, not 0"},
		"a bit changed":         {func(d string) error { return write(filepath.Join(d, "group-1", "MANIFEST-000002"), []byte("lisT")) }, "group-1/MANIFEST-000002: snapshot is corrupt: its checksum"},
		"a file is foreign":     {func(d string) error { return write(filepath.Join(d, "group-1", "000009.sst"), nil) }, "group-1/000009.sst: snapshot is corrupt: it does not belong"},
		"the manifest changed":  {func(d string) error { return edit(d, `"index": 100`, `"index": 101`) }, "manifest.json: snapshot is corrupt: its checksum"},
		"the manifest is older": {func(d string) error { return edit(d, fmt.Sprintf(`"version": %d`, formatNumber), `"version": 9`) }, "version 9, but this build supports"},
		"the manifest is half":  {func(d string) error { return os.Truncate(filepath.Join(d, "manifest.json"), 200) }, "manifest.json: snapshot is corrupt"},
		"there is no manifest":  {func(d string) error { return os.Remove(filepath.Join(d, "manifest.json")) }, "no snapshot"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := save(t, newSource())
			if err := tt.damage(dir); err != nil {
				t.Fatal(err)
			}
			if _, err := Open(dir); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("Open = %v; want %q", err, tt.want)
			}
		})
	}
}

func TestExtractChecksWhatItCopies(t *testing.T) {
	dir := save(t, newSource())
	m, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "group-1", "MANIFEST-000002"), []byte("lisT"), 0o600); err != nil {
		t.Fatal(err)
	}
	for g, want := range []error{nil, ErrDamaged} {
		if err := ExtractGroup(t.Context(), dir, m.Groups[g], t.TempDir()); !errors.Is(err, want) {
			t.Errorf("Extract of group %d = %v; want %v", g, err, want)
		}
	}
}
