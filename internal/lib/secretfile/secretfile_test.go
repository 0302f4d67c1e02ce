package secretfile_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/secretfile"
)

func TestCheck(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	if err := secretfile.Check(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Check of no file = %v; want fs.ErrNotExist", err)
	}
	if err := os.WriteFile(path, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	for mode, want := range map[fs.FileMode]string{
		0o600: "", 0o400: "", 0o440: "", 0o640: "",
		0o644: "other users can read the file", 0o604: "other users can read the file",
		0o602: "other users can read the file", 0o660: "group members can change the file",
	} {
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
		err := secretfile.Check(path)
		if want == "" {
			if err != nil {
				t.Errorf("Check of mode %04o = %v; want nothing", mode, err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "chmod 600 "+path) {
			t.Errorf("Check of mode %04o = %v; want %q and the chmod", mode, err, want)
		}
	}
}
