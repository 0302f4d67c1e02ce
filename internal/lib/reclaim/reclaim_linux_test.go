package reclaim

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

var content = bytes.Repeat([]byte("rows"), 8*stepBytes/4)

func writeLargeFile(t *testing.T) string {
	name := filepath.Join(t.TempDir(), "000001.sst")
	if err := os.WriteFile(name, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// openForShrinking does what holdFile does on ext4, on whatever file system the test has.
func openForShrinking(t *testing.T, name string) heldFile {
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return heldFile{f, int64(len(content))}
}

func TestDeletedFileIsFreedInSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		name := writeLargeFile(t)
		f, began := openForShrinking(t, name), time.Now()
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
		f.shrink()
		info, err := f.Stat()
		if err != nil {
			t.Fatal(err)
		}
		if steps := time.Since(began) / restTime; info.Size() != 0 || steps != 8 {
			t.Errorf("%d bytes are left after %d steps; want 0 after 8", info.Size(), steps)
		}
	})
}

func TestFileThatIsStillUsedStaysWhole(t *testing.T) {
	for use, keep := range map[string]func(t *testing.T, name string) (read func() ([]byte, error)){
		"a reader has it open": func(t *testing.T, name string) func() ([]byte, error) {
			f, err := os.Open(name)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { f.Close() })
			return func() ([]byte, error) { return io.ReadAll(f) }
		},
		"a checkpoint has linked it": func(t *testing.T, name string) func() ([]byte, error) {
			if err := os.Link(name, name+".link"); err != nil {
				t.Fatal(err)
			}
			return func() ([]byte, error) { return os.ReadFile(name + ".link") }
		},
	} {
		t.Run(use, func(t *testing.T) {
			name := writeLargeFile(t)
			f, read := openForShrinking(t, name), keep(t, name)
			if err := os.Remove(name); err != nil {
				t.Fatal(err)
			}
			f.shrink()
			if got, err := read(); err != nil || !bytes.Equal(got, content) {
				t.Errorf("%d of %d bytes can be read (%v)", len(got), len(content), err)
			}
		})
	}
}

func TestNamesGoAtOnceUnlessTheDeletionFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gone, kept := writeLargeFile(t), writeLargeFile(t)
		if err := Remove(filepath.Dir(gone), os.RemoveAll); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Dir(gone)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the directory is still there (%v)", err)
		}
		<-time.After(9 * restTime) // of the test's own clock
		if err := Remove(kept, func(string) error { return fs.ErrPermission }); !errors.Is(err, fs.ErrPermission) {
			t.Errorf("Remove = %v; want the deletion's error", err)
		}
		<-time.After(9 * restTime)
		if got, err := os.ReadFile(kept); err != nil || !bytes.Equal(got, content) {
			t.Errorf("%d of %d bytes are left of a file that was not deleted (%v)", len(got), len(content), err)
		}
		if n := heldBytes.Load(); n != 0 {
			t.Errorf("%d bytes are still held", n)
		}
	})
}
