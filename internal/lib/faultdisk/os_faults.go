//go:build faults

package faultdisk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
)

// OpenFile is os.OpenFile, with tracking and faults if the path is on a [Disk].
func OpenFile(path string, flag int, perm os.FileMode) (*File, error) {
	d, path := diskOf(path)
	if d == nil {
		f, err := os.OpenFile(path, flag, perm)
		if err != nil {
			return nil, err
		}
		return &File{f: f}, nil
	}
	op := OpRead
	if flag&os.O_CREATE != 0 {
		op = OpCreate
	}
	if err := d.injectFault(op, path); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	dir, base, n := d.lookupPath(path)
	if flag&os.O_TRUNC != 0 && n != nil {
		// Model truncation as a new file: the caller has given up the old content.
		if err := os.Remove(path); err != nil {
			return nil, err
		}
		n = nil
	}
	if flag&(os.O_WRONLY|os.O_RDWR) != 0 {
		flag = flag&^os.O_WRONLY | os.O_RDWR // overwritten sectors are read first
	}
	f, err := os.OpenFile(path, flag, perm)
	if err != nil {
		return nil, err
	}
	if n == nil && dir != nil && flag&os.O_CREATE != 0 {
		n = d.newFile()
		if err := os.Link(path, n.backing); err != nil {
			return nil, errors.Join(err, f.Close())
		}
		d.recordChange(dirChange{{dir, base, n}})
	}
	return &File{f: f, d: d, n: n, path: path}, nil
}

// Create makes an empty file, or empties one.
func Create(path string) (*File, error) {
	return OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o666)
}

// Open opens a file to read it.
func Open(path string) (*File, error) { return OpenFile(path, os.O_RDONLY, 0) }

// ReadFile reads a whole file.
func ReadFile(path string) ([]byte, error) {
	if d, abs := diskOf(path); d != nil {
		if err := d.injectFault(OpRead, abs); err != nil {
			return nil, err
		}
	}
	return os.ReadFile(path)
}

// Mkdir makes a directory.
func Mkdir(path string, perm os.FileMode) error {
	d, path := diskOf(path)
	if d == nil {
		return os.Mkdir(path, perm)
	}
	return d.changeEntries(OpMkdir, path, func() error { return os.Mkdir(path, perm) }, func() dirChange {
		dir, base, _ := d.lookupPath(path)
		return dirChange{{dir, base, newDir()}}
	})
}

// MkdirAll makes a directory and those above it.
func MkdirAll(path string, perm os.FileMode) error {
	d, path := diskOf(path)
	if d == nil {
		return os.MkdirAll(path, perm)
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil
	}
	if err := MkdirAll(filepath.Dir(path), perm); err != nil {
		return err
	}
	return Mkdir(path, perm)
}

// Rename moves a file or directory.
func Rename(from, to string) error {
	d, from := diskOf(from)
	other, to := diskOf(to)
	if d == nil && other == nil {
		return os.Rename(from, to)
	}
	if d != other {
		return errors.New("rename from one disk to another")
	}
	return d.changeEntries(OpRename, to, func() error { return os.Rename(from, to) }, func() dirChange {
		dir, base, n := d.lookupPath(from)
		toDir, toBase, _ := d.lookupPath(to)
		return dirChange{{dir, base, nil}, {toDir, toBase, n}}
	})
}

// Link gives a file a second name.
func Link(from, to string) error {
	d, from := diskOf(from)
	other, to := diskOf(to)
	if d == nil || other == nil {
		return os.Link(from, to)
	}
	return d.changeEntries(OpLink, to, func() error { return os.Link(from, to) }, func() dirChange {
		_, _, n := d.lookupPath(from)
		dir, base, _ := d.lookupPath(to)
		return dirChange{{dir, base, n}}
	})
}

// Remove removes a file or an empty directory.
func Remove(path string) error {
	d, path := diskOf(path)
	if d == nil {
		return os.Remove(path)
	}
	return d.changeEntries(OpRemove, path, func() error { return os.Remove(path) }, func() dirChange {
		dir, base, _ := d.lookupPath(path)
		return dirChange{{dir, base, nil}}
	})
}

// RemoveAll removes a file, or a directory with all in it, one by one.
func RemoveAll(path string) error {
	d, path := diskOf(path)
	if d == nil {
		return os.RemoveAll(path)
	}
	info, err := os.Lstat(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err == nil && info.IsDir() {
		var entries []os.DirEntry
		entries, err = os.ReadDir(path)
		for _, e := range entries {
			err = errors.Join(err, RemoveAll(filepath.Join(path, e.Name())))
		}
	}
	if err != nil {
		return err
	}
	return Remove(path)
}

// SyncDir makes a directory's entries durable.
func SyncDir(path string) error {
	d, path := diskOf(path)
	if d == nil {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		return errors.Join(f.Sync(), f.Close())
	}
	if err := d.injectFault(OpSyncDir, path); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	_, _, n := d.lookupPath(path)
	if n == nil || !n.dir {
		return &os.PathError{Op: string(OpSyncDir), Path: path, Err: os.ErrNotExist}
	}
	d.syncDir(n)
	return nil
}

// File is an open file whose writes and syncs its [Disk] tracks.
type File struct {
	f    *os.File
	d    *Disk // nil outside attached directories
	n    *inode
	path string

	mu sync.Mutex // guards at
	at int64      // where the next Write goes
}

// Write implements io.Writer.
func (f *File) Write(b []byte) (int, error) {
	if f.d == nil {
		return f.f.Write(b)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	n, err := f.WriteAt(b, f.at)
	f.at += int64(n)
	return n, err
}

// WriteAt implements io.WriterAt.
func (f *File) WriteAt(b []byte, off int64) (int, error) {
	if f.n == nil {
		return f.f.WriteAt(b, off)
	}
	if err := f.d.injectFault(OpWrite, f.path); err != nil {
		return 0, err
	}
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.n.saveSectors(f.f, off, int64(len(b))); err != nil {
		return 0, err
	}
	return f.f.WriteAt(b, off)
}

// Read implements io.Reader.
func (f *File) Read(b []byte) (int, error) {
	if f.d == nil {
		return f.f.Read(b)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	n, err := f.ReadAt(b, f.at)
	f.at += int64(n)
	if n > 0 && err == io.EOF {
		err = nil
	}
	return n, err
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(b []byte, off int64) (int, error) {
	if f.d != nil {
		if err := f.d.injectFault(OpRead, f.path); err != nil {
			return 0, err
		}
	}
	return f.f.ReadAt(b, off)
}

// Sync makes what was written durable.
func (f *File) Sync() error {
	if f.n == nil {
		return f.f.Sync()
	}
	err := f.d.injectFault(OpSync, f.path)
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err != nil {
		f.n.markLost()
		return err
	}
	return f.n.markSynced()
}

// Stat describes the file.
func (f *File) Stat() (os.FileInfo, error) { return f.f.Stat() }

// Close implements io.Closer.
func (f *File) Close() error { return f.f.Close() }
