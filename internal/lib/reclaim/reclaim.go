// Package reclaim gives the space of deleted files back to the disk a little at a time.
//
// A file system that frees a file of 64 MiB at once, and tells the disk so, holds up every sync for tens of
// milliseconds. The Raft log's syncs are in the path of each decision.
package reclaim

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

const (
	stepBytes = 256 << 10
	restTime  = 5 * time.Millisecond
	// maxHeldBytes bounds the space that is deleted but not free yet. It is less than a minute of steps.
	// Files beyond it are freed at once.
	maxHeldBytes = 2 << 30
)

var (
	heldBytes atomic.Int64
	shrinking sync.Mutex // one file at a time, since the groups of a node share a disk
)

// Remove calls remove, which deletes the file or directory at path. The names are gone when it returns,
// and the space of large files follows in the background. A file that has another name, or that
// somebody has open, stays whole.
func Remove(path string, remove func(path string) error) error {
	held := holdFiles(path)
	err := remove(path)
	if len(held) > 0 {
		go freeFiles(held)
	}
	return err
}

// heldFile is kept open, so that its deletion frees nothing.
type heldFile struct {
	*os.File
	bytes int64
}

// holdFiles opens the large files at and below path. What it can't open is left to the deletion, which reports any fault.
func holdFiles(path string) (held []heldFile) {
	_ = filepath.WalkDir(path, func(name string, entry fs.DirEntry, err error) error { // the function returns no error
		if err == nil && entry.Type().IsRegular() {
			if f, ok := holdFile(name); ok {
				held = append(held, f)
			}
		}
		return nil
	})
	return held
}

func holdFile(name string) (f heldFile, ok bool) {
	info, err := os.Stat(name)
	if err != nil || info.Size() <= stepBytes || heldBytes.Load()+info.Size() > maxHeldBytes || !canShrink(name, info) {
		return f, false
	}
	file, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return f, false
	}
	heldBytes.Add(info.Size())
	return heldFile{file, info.Size()}, true
}

func freeFiles(held []heldFile) {
	for _, f := range held {
		f.shrink()
		_ = f.Close() // nothing was written; it frees whatever is left
		heldBytes.Add(-f.bytes)
	}
}

// shrink cuts the file off in steps, as long as nobody else can read it.
func (f heldFile) shrink() {
	shrinking.Lock()
	defer shrinking.Unlock()
	for size := f.bytes; size > 0; {
		time.Sleep(restTime)
		size = max(0, size-stepBytes)
		if !isAbandoned(f.File) || f.Truncate(size) != nil {
			return
		}
	}
}
