package pebblestate

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// openReadOnly opens a Pebble for a scrub or an inspection. Corruption is returned, not fatal.
func openReadOnly(fs vfs.FS, dir string, cacheBytes int64) (_ *pebble.DB, err error) {
	defer recoverFault(&err)
	return pebble.Open(dir, &pebble.Options{
		FS: fs, ReadOnly: true, CacheSize: cacheBytes, Comparer: comparer, FormatMajorVersion: pebble.FormatNewest, Logger: silentLogger{},
		EventListener: &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}},
	})
}

// readOnlyFS is the file system of [Inspect]. It refuses all changes and takes no lock: the
// caller must know that no process has the directory open.
type readOnlyFS struct{ vfs.FS }

// Unwrap implements [vfs.FS], as do the methods below.
func (f readOnlyFS) Unwrap() vfs.FS { return f.FS }

func (readOnlyFS) Create(string, vfs.DiskWriteCategory) (vfs.File, error) { return nil, errReadOnly }

func (readOnlyFS) Link(string, string) error { return errReadOnly }

func (readOnlyFS) OpenReadWrite(string, vfs.DiskWriteCategory, ...vfs.OpenOption) (vfs.File, error) {
	return nil, errReadOnly
}

func (readOnlyFS) Remove(string) error { return errReadOnly }

func (readOnlyFS) RemoveAll(string) error { return errReadOnly }

func (readOnlyFS) Rename(string, string) error { return errReadOnly }

func (readOnlyFS) ReuseForWrite(string, string, vfs.DiskWriteCategory) (vfs.File, error) {
	return nil, errReadOnly
}

func (readOnlyFS) MkdirAll(string, os.FileMode) error { return errReadOnly }

func (readOnlyFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

var errReadOnly = fmt.Errorf("the state store is open read-only: %w", os.ErrPermission)

// silentLogger is the logger of a read-only Pebble, whose errors are returned.
type silentLogger struct{}

func (silentLogger) Infof(string, ...any) {}

func (silentLogger) Errorf(string, ...any) {}

func (silentLogger) Fatalf(format string, args ...any) {
	panic(&state.Fault{Err: fmt.Errorf(format, args...)})
}

// VisitStoredRows calls visit with the stored key and value of every row of a store that no
// process has open. It decodes nothing. The arguments are valid during the call only.
func VisitStoredRows(dir string, visit func(key, stored []byte) error) error {
	db, err := openReadOnly(readOnlyFS{defaultFS()}, dir, 8<<20)
	if err != nil {
		return fmt.Errorf("read state %s: %w", dir, err)
	}
	err = iteratePrefix(db, []byte{rowSpace}, func(key, stored []byte) (bool, error) { return true, visit(key[1:], stored) })
	return errors.Join(err, db.Close())
}
