package objectstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Folder is a [Store] of files that only their owner can read. Several processes may share one. The first
// write creates the folder. Files whose names begin with a dot are no objects.
type Folder struct {
	dir   string
	swept atomic.Int64 // when abandoned files were last looked for, in Unix seconds
}

const (
	// partialDir holds files while they are written.
	partialDir = ".partial"
	// abandonedAfter is the age at which such a file must be that of a killed process.
	abandonedAfter = time.Hour
)

// NewFolder returns the store in a directory.
func NewFolder(dir string) *Folder { return &Folder{dir: filepath.Clean(dir)} }

func (f *Folder) resolveName(ctx context.Context, name string) (string, error) {
	if !fs.ValidPath(name) || strings.HasPrefix(name, ".") {
		return "", fmt.Errorf("%q is not a valid object name", name)
	}
	return filepath.Join(f.dir, filepath.FromSlash(name)), ctx.Err()
}

// Put implements [Store].
func (f *Folder) Put(ctx context.Context, name string, data []byte) error {
	target, err := f.resolveName(ctx, name)
	if err != nil {
		return err
	}
	partial := filepath.Join(f.dir, partialDir)
	if err := makeDirs(partial); err != nil {
		return err
	}
	if err := f.removeAbandoned(partial); err != nil {
		return err
	}
	file, err := os.CreateTemp(partial, "")
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	err = errors.Join(err, file.Sync(), file.Close(), ctx.Err())
	if err == nil {
		err = classifyFileError(moveFile(file.Name(), target))
	}
	if err != nil {
		return errors.Join(err, removeFile(file.Name()))
	}
	return syncDir(filepath.Dir(target))
}

// removeAbandoned deletes half-written files, whose personal data would otherwise outlast the retention.
func (f *Folder) removeAbandoned(dir string) error {
	if time.Since(time.Unix(f.swept.Load(), 0)) < abandonedAfter {
		return nil
	}
	f.swept.Store(time.Now().Unix())
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && time.Since(info.ModTime()) > abandonedAfter {
			err = os.Remove(filepath.Join(dir, entry.Name()))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Get implements [Store].
func (f *Folder) Get(ctx context.Context, name string) ([]byte, error) {
	target, err := f.resolveName(ctx, name)
	if err != nil {
		return nil, err
	}
	file, err := os.Open(target)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, err
	}
	defer file.Close() // only read
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	return ReadContent(file, info.Size())
}

// List implements [Store].
func (f *Folder) List(ctx context.Context, prefix, after string, limit int) ([]Object, error) {
	l := folderListing{root: f.dir, prefix: prefix, after: after, limit: limit}
	err := l.addDir(ctx, "")
	return l.page, err
}

// folderListing collects one page, and opens only the directories that can add to it.
type folderListing struct {
	root, prefix, after string
	limit               int
	page                []Object
}

func (l *folderListing) addDir(ctx context.Context, dir string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	entries, err := os.ReadDir(filepath.Join(l.root, dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var names []string
	for _, entry := range entries {
		name := dir + entry.Name()
		if entry.IsDir() {
			name += "/" // with it, the directory sorts as its objects do
		}
		if !strings.HasPrefix(entry.Name(), ".") && l.isWanted(name, entry.IsDir()) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range names {
		switch {
		case len(l.page) == l.limit:
			return nil
		case strings.HasSuffix(name, "/"):
			err = l.addDir(ctx, name)
		default:
			err = l.addFile(name)
		}
		if err != nil {
			return err
		}
		ReportProgress(ctx)
	}
	return nil
}

func (l *folderListing) isWanted(name string, isDir bool) bool {
	fitsPrefix := strings.HasPrefix(name, l.prefix) || isDir && strings.HasPrefix(l.prefix, name)
	isBehind := name > l.after || isDir && strings.HasPrefix(l.after, name)
	return fitsPrefix && isBehind
}

func (l *folderListing) addFile(name string) error {
	info, err := os.Stat(filepath.Join(l.root, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // deleted meanwhile
	}
	if err != nil {
		return err
	}
	l.page = append(l.page, Object{Name: name, Size: info.Size(), Modified: info.ModTime()})
	return nil
}

// Delete implements [Store]. It also removes the directories that become empty.
func (f *Folder) Delete(ctx context.Context, names ...string) error {
	var firstErr error
	dirs := map[string]bool{}
	for _, name := range names {
		target, err := f.resolveName(ctx, name)
		if err != nil {
			return err
		}
		firstErr = cmp.Or(firstErr, classifyFileError(removeFile(target)))
		ReportProgress(ctx)
		dirs[filepath.Dir(target)] = true
	}
	for dir := range dirs {
		for ; dir != f.dir; dir = filepath.Dir(dir) {
			if err := removeFile(dir); err != nil {
				break // it holds other objects
			}
		}
		if err := syncDir(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		ReportProgress(ctx)
	}
	return firstErr
}

// classifyFileError recognises how a write-once file system denies a change.
func classifyFileError(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: %w", ErrRejected, err)
	}
	return err
}

// moveFile tries again if a concurrent Delete has removed the target's directory, which was still empty.
func moveFile(from, to string) (err error) {
	for range 3 {
		err = makeDirs(filepath.Dir(to))
		if err == nil {
			err = os.Rename(from, to)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return err
}

// makeDirs is [os.MkdirAll] whose directories survive a loss of power.
func makeDirs(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return err
	}
	if err := makeDirs(parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return syncDir(parent)
}

func removeFile(name string) error {
	if err := os.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func syncDir(dir string) error {
	file, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
