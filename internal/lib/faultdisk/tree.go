//go:build faults

package faultdisk

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// sector is the unit of atomic writes, in bytes.
const sector = 512

// inode is a file or directory of a [Disk], with the difference between its current and
// its durable content. The disk's mutex guards it.
type inode struct {
	dir              bool
	current, durable map[string]*inode // a directory's current and durable entries

	// For a file, the maps hold the durable content of each sector written since the last
	// sync. nil stands for zeros or a sector past the end.
	backing  string // a hard link that outlives renames and removal
	size     int64  // durable size
	unsynced map[int64][]byte
	lost     map[int64][]byte // sectors whose sync failed: never durable
	deferred map[int64][]byte // sectors that count as not yet written
}

func newDir() *inode {
	return &inode{dir: true, current: map[string]*inode{}, durable: map[string]*inode{}}
}

func (d *Disk) newFile() *inode {
	d.files++
	return &inode{backing: filepath.Join(d.shadow, fmt.Sprint(d.files)),
		unsynced: map[int64][]byte{}, lost: map[int64][]byte{}, deferred: map[int64][]byte{}}
}

func (n *inode) isDurable(size int64) bool {
	return len(n.unsynced)+len(n.lost)+len(n.deferred) == 0 && n.size == size
}

// dirChange is an unsynced, atomic change of directory entries.
type dirChange []entryChange

type entryChange struct {
	in   *inode
	name string
	to   *inode // nil: the name is gone
}

func (c dirChange) touchesDir(dir *inode) bool {
	return slices.ContainsFunc(c, func(n entryChange) bool { return n.in == dir })
}

// applyTo applies the change to a view of the directories.
func (c dirChange) applyTo(entries func(dir *inode) map[string]*inode) {
	for _, n := range c {
		if n.to == nil {
			delete(entries(n.in), n.name)
		} else {
			entries(n.in)[n.name] = n.to
		}
	}
}

func (d *Disk) recordChange(c dirChange) {
	c.applyTo(func(dir *inode) map[string]*inode { return dir.current })
	d.pending = append(d.pending, c)
}

// lookupPath returns a path's directory, base name and node. n is nil if only the
// directory exists.
func (d *Disk) lookupPath(path string) (dir *inode, base string, n *inode) {
	rel, err := filepath.Rel(d.root, path)
	if err != nil || rel == "." {
		return nil, "", d.top
	}
	at := d.top
	parts := strings.Split(rel, string(filepath.Separator))
	for _, part := range parts[:len(parts)-1] {
		if at = at.current[part]; at == nil || !at.dir {
			return nil, "", nil
		}
	}
	base = parts[len(parts)-1]
	return at, base, at.current[base]
}

// adoptDir registers a directory's content as durable.
func (d *Disk) adoptDir(path string) (*inode, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	n := newDir()
	for _, e := range entries {
		below := filepath.Join(path, e.Name())
		var child *inode
		if e.IsDir() {
			child, err = d.adoptDir(below)
		} else {
			child, err = d.adoptFile(below)
		}
		if err != nil {
			return nil, err
		}
		n.current[e.Name()], n.durable[e.Name()] = child, child
	}
	return n, nil
}

// adoptFile registers a file as durable. Hard links count as separate files, which is
// safe because linked files are never written.
func (d *Disk) adoptFile(path string) (*inode, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	n := d.newFile()
	n.size = info.Size()
	return n, os.Link(path, n.backing)
}

// saveSectors saves the durable content of the sectors that a write will cover.
func (n *inode) saveSectors(f *os.File, off, length int64) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	for at := off / sector; at*sector < off+length; at++ {
		if _, known := n.unsynced[at]; known {
			continue
		}
		if b, known := n.lost[at]; known {
			delete(n.lost, at)
			n.unsynced[at] = b
			continue
		}
		n.unsynced[at] = nil
		if at*sector < info.Size() {
			b := make([]byte, sector)
			k, err := f.ReadAt(b, at*sector)
			if err != nil && k == 0 {
				return err
			}
			n.unsynced[at] = b[:k]
		}
	}
	return nil
}

func (n *inode) markSynced() error {
	info, err := os.Stat(n.backing)
	if err == nil {
		clear(n.unsynced)
		n.size = info.Size()
	}
	return err
}

// markLost records a failed sync, after which the kernel treats the pages as clean.
func (n *inode) markLost() {
	maps.Copy(n.lost, n.unsynced)
	clear(n.unsynced)
}

// syncDir makes the pending changes of a directory durable.
func (d *Disk) syncDir(dir *inode) {
	d.pending = slices.DeleteFunc(d.pending, func(c dirChange) bool {
		if !c.touchesDir(dir) {
			return false
		}
		c.applyTo(func(n *inode) map[string]*inode { return n.durable })
		return true
	})
}
