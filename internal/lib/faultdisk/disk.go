//go:build faults

package faultdisk

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Disk tracks which writes below a directory have been synced. The files themselves are real.
type Disk struct {
	root, shadow string
	// Before is called before every access and fails it by returning an error. It may call
	// Image. Set it before using the disk.
	Before func(op Op, path string) error
	slow   func(op Op, path string) time.Duration

	mu      sync.Mutex // guards what follows
	top     *inode
	pending []dirChange // oldest first
	files   int
}

// Op is a kind of access.
type Op string

// Kinds of access.
const (
	OpRead    Op = "read"
	OpCreate  Op = "create"
	OpWrite   Op = "write"
	OpSync    Op = "sync"
	OpSyncDir Op = "sync of a directory"
	OpRename  Op = "rename"
	OpLink    Op = "link"
	OpRemove  Op = "remove"
	OpMkdir   Op = "make a directory"
)

var disks struct {
	mu   sync.RWMutex // guards list
	list []*Disk
}

// Attach starts tracking an existing directory. Its current content counts as synced.
func Attach(root string) (*Disk, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	d := &Disk{root: root, shadow: root + ".shadow", slow: func(Op, string) time.Duration { return 0 }}
	if err := errors.Join(os.RemoveAll(d.shadow), os.Mkdir(d.shadow, 0o755)); err != nil {
		return nil, err
	}
	if d.top, err = d.adoptDir(root); err != nil {
		return nil, err
	}
	disks.mu.Lock()
	defer disks.mu.Unlock()
	disks.list = append(disks.list, d)
	return d, nil
}

// Detach stops tracking. The files stay.
func (d *Disk) Detach() error {
	disks.mu.Lock()
	disks.list = slices.DeleteFunc(disks.list, func(other *Disk) bool { return other == d })
	disks.mu.Unlock()
	return os.RemoveAll(d.shadow)
}

// diskOf returns a path's disk, or nil, and the absolute path.
func diskOf(path string) (*Disk, string) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, path
	}
	pollCommands()
	disks.mu.RLock()
	defer disks.mu.RUnlock()
	for _, d := range disks.list {
		if path == d.root || strings.HasPrefix(path, d.root+string(filepath.Separator)) {
			return d, path
		}
	}
	return nil, path
}

// injectFault delays or fails an access, as configured.
func (d *Disk) injectFault(op Op, path string) error {
	if wait := d.slow(op, path); wait > 0 {
		time.Sleep(wait)
	}
	if d.Before == nil {
		return nil
	}
	if err := d.Before(op, path); err != nil {
		return &os.PathError{Op: string(op), Path: path, Err: err}
	}
	return nil
}

// changeEntries performs a directory operation with do and records it as unsynced.
func (d *Disk) changeEntries(op Op, path string, do func() error, note func() dirChange) error {
	if err := d.injectFault(op, path); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := do(); err != nil {
		return err
	}
	if c := note(); len(c) > 0 {
		d.recordChange(c)
	}
	return nil
}

// Commit models a commit to a page file, such as bbolt's, that is written without this
// package: data pages and a sync, then one of the two leading meta pages and a sync. It
// runs commit and then replays those steps on the simulated disk.
func Commit(path string, pageSize int64, commit func() error) error {
	d, path := diskOf(path)
	if d == nil {
		return commit()
	}
	if err := d.injectFault(OpWrite, path); err != nil {
		return err
	}
	d.mu.Lock()
	_, _, n := d.lookupPath(path)
	before, err := os.ReadFile(path)
	if err == nil {
		err = commit()
	}
	var after []byte
	if err == nil {
		after, err = os.ReadFile(path)
	}
	if err != nil || n == nil {
		d.mu.Unlock()
		return err
	}
	for at := int64(0); at*sector < int64(len(after)); at++ {
		was := sectorAt(before, at)
		switch {
		case bytes.Equal(was, sectorAt(after, at)):
		case at*sector < 2*pageSize:
			n.deferred[at] = was
		default:
			n.unsynced[at] = was
		}
	}
	d.mu.Unlock()
	for _, step := range []func() error{n.markSynced, n.writeDeferred, n.markSynced} {
		err := d.injectFault(OpSync, path)
		d.mu.Lock()
		if err != nil {
			n.markLost()
		} else {
			err = step()
		}
		d.mu.Unlock()
		if err != nil {
			return err
		}
	}
	return nil
}

// writeDeferred turns the deferred sectors into unsynced writes.
func (n *inode) writeDeferred() error {
	maps.Copy(n.unsynced, n.deferred)
	clear(n.deferred)
	return nil
}

func sectorAt(b []byte, at int64) []byte {
	from := min(at*sector, int64(len(b)))
	return b[from:min(from+sector, int64(len(b)))]
}

// Adopt registers a file that was created without this package, as durable.
func Adopt(path string) error {
	d, path := diskOf(path)
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	dir, base, n := d.lookupPath(path)
	if dir == nil {
		return errors.New(path + " is in no directory of its disk")
	}
	if n != nil {
		return nil
	}
	n, err := d.adoptFile(path)
	if err == nil {
		dir.current[base] = n
		d.syncDir(dir)
		dir.durable[base] = n
	}
	return err
}
