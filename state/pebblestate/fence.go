package pebblestate

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/zeebo/xxh3"
)

var errFenced = errors.New("nothing is written after a failure")

// fencedFS is the file system that Pebble sees. It refuses all changes once the store has failed.
// Pebble retries failed work forever, but after a failed MANIFEST write the disk's contents are
// unknown and a retry could make them worse.
type fencedFS struct {
	vfs.FS
	s *Store
}

func (f fencedFS) checkWritable() error {
	if f.s.abandoned.Load() {
		select {} // nobody waits for Pebble any more
	}
	if f.s.fenced.Load() {
		time.Sleep(time.Millisecond) // Pebble retries at once and would spin
		return errFenced
	}
	return nil
}

// Create implements [vfs.FS], as do the methods below.
func (f fencedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := f.checkWritable(); err != nil {
		return nil, err
	}
	file, err := f.FS.Create(name, category)
	base := f.PathBase(name)
	if err != nil || !isManifestFile(base) {
		return file, err
	}
	marks, own := f.s.marks, false
	if dir := f.PathDir(name); dir != f.s.opts.Dir { // a checkpoint
		marks, own = &manifestMarks{fs: f.FS, dir: dir}, true
	}
	number, err := parseManifestName(base)
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &manifestFile{File: file, fence: f, marks: marks, number: number, ownsMarks: own, hash: xxh3.New()}, nil
}

// Lock locks nothing. The store holds the directory's lock alone, since an abandoned Pebble would never release it.
func (fencedFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

func (f fencedFS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := f.checkWritable(); err != nil {
		return nil, err
	}
	return f.FS.ReuseForWrite(oldname, newname, category)
}

func (f fencedFS) Link(oldname, newname string) error {
	if err := f.checkWritable(); err != nil {
		return err
	}
	return f.FS.Link(oldname, newname)
}

func (f fencedFS) Remove(name string) error {
	if err := f.checkWritable(); err != nil {
		return err
	}
	// Pebble creates a new marker, removes the old one and syncs both at once. A power loss could
	// keep only the removal.
	if strings.HasPrefix(f.PathBase(name), markerPrefix) {
		if err := errors.Join(syncDirectory(f, f.PathDir(name)), f.checkWritable()); err != nil {
			return err
		}
	}
	return f.FS.Remove(name)
}

// markerPrefix begins the names of Pebble's marker files, which point to the files in use.
const markerPrefix = "marker."

func (f fencedFS) Rename(oldname, newname string) error {
	if err := f.checkWritable(); err != nil {
		return err
	}
	return f.FS.Rename(oldname, newname)
}

func (f fencedFS) OpenDir(name string) (vfs.File, error) {
	dir, err := f.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return fencedDir{dir, f.s}, nil
}

// fencedDir hides sync errors from Pebble, which would panic, possibly on its own goroutines,
// and end the process with all its groups. It fails the store instead, so callers must check
// [Store.Err] before reporting anything as durable.
type fencedDir struct {
	vfs.File
	s *Store
}

// Sync implements [vfs.File].
func (d fencedDir) Sync() error {
	if err := d.File.Sync(); err != nil {
		d.s.fail(fmt.Errorf("sync directory: %w", err))
	}
	return nil
}

// manifestFile is a MANIFEST being written. It records a mark at every sync, and obeys the
// fence because it stays open for long.
type manifestFile struct {
	vfs.File
	fence     fencedFS
	marks     *manifestMarks
	number    uint64
	ownsMarks bool // the marks are closed with this file
	length    int64
	hash      *xxh3.Hasher
}

// Write implements [vfs.File], as do the methods below.
func (f *manifestFile) Write(b []byte) (int, error) {
	if err := f.fence.checkWritable(); err != nil {
		return 0, err
	}
	_, _ = f.hash.Write(b) // before the file may change b; it never fails
	n, err := f.File.Write(b)
	f.length += int64(n)
	return n, f.failOnError(err)
}

func (f *manifestFile) Sync() error { return f.syncAndMark(f.File.Sync) }

func (f *manifestFile) SyncData() error { return f.syncAndMark(f.File.SyncData) }

func (f *manifestFile) syncAndMark(sync func() error) error {
	if err := f.fence.checkWritable(); err != nil {
		return err
	}
	if err := sync(); err != nil {
		return f.failOnError(err)
	}
	return f.failOnError(f.marks.recordMark(manifestMark{number: f.number, length: f.length, hash: f.hash.Sum64()}))
}

// failOnError fails the store with the original error, which Pebble would report only as text.
func (f *manifestFile) failOnError(err error) error {
	if err != nil {
		f.fence.s.fail(fmt.Errorf("write manifest: %w", err))
	}
	return err
}

func (f *manifestFile) Close() error {
	err := f.File.Close()
	if f.ownsMarks {
		err = errors.Join(err, f.marks.close())
	}
	return err
}
