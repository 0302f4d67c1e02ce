package pebblestate

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// checkDirectory refuses a directory that holds foreign files and no store. It accepts the
// remains of a store that was never finished.
func checkDirectory(fs vfs.FS, dir string) (*pebble.DBDesc, error) {
	desc, err := pebble.Peek(dir, fs)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrForeign, err)
	}
	if desc.Exists {
		return desc, nil
	}
	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !storeFile.MatchString(name) {
			return nil, fmt.Errorf("%w: it contains %s", ErrForeign, name)
		}
	}
	return desc, nil
}

// listFiles returns the sorted names in a store's directory that match.
func listFiles(fs vfs.FS, dir string, match func(name string) bool) ([]string, error) {
	names, err := fs.List(dir)
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return !match(name) }), err
}

func isTableFile(name string) bool       { return strings.HasSuffix(name, ".sst") }
func isDataFile(name string) bool        { return isTableFile(name) || strings.HasSuffix(name, ".blob") }
func isUnfinishedTable(name string) bool { return strings.HasPrefix(name, tablePrefix) }
func isManifestFile(name string) bool    { return strings.HasPrefix(name, manifestPrefix) }

// storeFile matches the names of Pebble's own files, and ours.
var storeFile = regexp.MustCompile(`^(LOCK|CURRENT.*|(MANIFEST|OPTIONS)-\d+|marker\..*|temporary\..*|.*\.dbtmp|\d+\.(sst|log|blob)|run-\d+|manifest-mark(\.new)?|scrub)$`)

func lockDirectory(fs vfs.FS, dir string) (*pebble.Lock, error) {
	lock, err := pebble.LockDirectory(dir, fs)
	switch {
	case err == nil:
		return lock, nil
	case errors.Is(err, syscall.EAGAIN), strings.Contains(err.Error(), "held by current process"):
		return nil, fmt.Errorf("%w: %w", ErrInUse, err)
	}
	return nil, fmt.Errorf("lock: %w", err)
}

// removeUnfinished removes what a crash left: tables that were not ingested, and
// a scrub's copy.
func removeUnfinished(fs vfs.FS, dir string) error {
	names, err := listFiles(fs, dir, isUnfinishedTable)
	if err != nil {
		return err
	}
	errs := []error{fs.RemoveAll(fs.PathJoin(dir, scrubName))}
	for _, name := range names {
		errs = append(errs, fs.Remove(fs.PathJoin(dir, name)))
	}
	return errors.Join(errs...)
}

// readFile reads at most limit bytes of a file.
func readFile(fs vfs.FS, path string, limit int64) ([]byte, error) {
	f, err := fs.Open(path)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(f, limit))
	return b, errors.Join(err, f.Close())
}

func syncDirectory(fs vfs.FS, dir string) error {
	d, err := fs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
