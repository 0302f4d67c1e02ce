package raftlog

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft-wal/types"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/lib/reclaim"
)

// disk is the file system that raft-wal writes through. It defers syncs in [Memory]
// durability, tracks pending accesses, and refuses all writes after the first fault.
type disk struct {
	fs      types.VFS
	memory  bool
	fault   func(op Op, name string) error
	onSync  func(took time.Duration)
	onFault func(err error)
	// appended is read before each background sync, and passed to synced after it.
	appended func() uint64
	synced   func(index uint64)

	mu    sync.Mutex // guards what follows
	dirty map[*diskFile]struct{}
	err   error

	syncing sync.Mutex // held during a background sync, so that a second one waits for it
	wake    chan struct{}
	stop    chan struct{}
	stopped chan struct{}

	pending pendingWrites
}

// Durability says when an appended entry counts as stored.
type Durability string

const (
	// Disk: an entry counts once it is fsynced.
	Disk Durability = "disk"
	// Memory: an entry counts once the operating system has it; a sync follows
	// within 10 ms. It survives a crash of the process, not of the machine.
	Memory Durability = "memory"
)

// [Memory] batches writes for at least leastSyncDelay, and for longer while syncs are quick: each takes
// a processor from deciding. The longest delay still leaves 3 ms for a sync that is slow unexpectedly.
const (
	syncWithin     = 10 * time.Millisecond
	leastSyncDelay = 3 * time.Millisecond
	mostSyncDelay  = 5 * time.Millisecond
	timerLateness  = 2 * time.Millisecond // in an idle process: one from Go, and one from the kernel's timer slack
)

// chooseSyncDelay leaves time for two syncs of the given length, since a write may just miss one.
func chooseSyncDelay(took time.Duration) time.Duration {
	return min(max(leastSyncDelay, syncWithin-timerLateness-2*took), mostSyncDelay)
}

// Op is a kind of disk access, for [Options.Fault].
type Op string

// Kinds of disk access.
const (
	OpCreate Op = "create"
	OpOpen   Op = "open"
	OpRead   Op = "read"
	OpWrite  Op = "write"
	OpSync   Op = "sync"
	OpDelete Op = "delete"
	OpCommit Op = "commit" // of votes and segment metadata

	opAppend   Op = "append" // these two only name what failed
	opTruncate Op = "truncate"
)

func newDisk(o Options) *disk {
	return &disk{
		fs: o.FS, memory: o.Durability == Memory,
		fault: o.Fault, onSync: o.OnSync, onFault: o.OnFault,
		dirty: map[*diskFile]struct{}{},
		wake:  make(chan struct{}, 1), stop: make(chan struct{}), stopped: make(chan struct{}),
	}
}

// startSyncer begins the background syncs; close ends them.
func (d *disk) startSyncer() {
	if !d.memory {
		close(d.stopped)
		return
	}
	go d.syncLoop()
}

func (d *disk) close() error {
	close(d.stop)
	<-d.stopped
	return d.syncDirty()
}

func (d *disk) syncLoop() {
	defer close(d.stopped)
	for took := syncWithin; ; { // a decaying maximum
		select {
		case <-d.stop:
			return
		case <-d.wake:
		}
		select {
		case <-d.stop:
			return
		case <-time.After(chooseSyncDelay(took)):
		}
		began := time.Now()
		if d.syncDirty() != nil {
			return // already reported; nothing is written any more
		}
		took = max(min(time.Since(began), syncWithin), took-took/8)
	}
}

// syncDirty syncs what was written before it was called.
func (d *disk) syncDirty() error {
	d.syncing.Lock()
	defer d.syncing.Unlock()
	index := d.appended()
	d.mu.Lock()
	files := slices.Collect(maps.Keys(d.dirty))
	clear(d.dirty)
	err := d.err
	d.mu.Unlock()
	if err != nil {
		return err
	}
	for _, f := range files {
		if err := f.syncNow(); err != nil {
			return err
		}
	}
	d.synced(index)
	return nil
}

// recordFault records a fault, reports it if it is the first, and returns the first.
func (d *disk) recordFault(op Op, name string, cause error) error {
	err := fmt.Errorf("%s %s: %w", op, name, cause)
	if (op == OpWrite || op == OpSync || op == OpCommit) && !errors.Is(cause, syscall.ENOSPC) && !errors.Is(cause, syscall.EDQUOT) {
		err = fmt.Errorf("%w: %w", ErrDisk, err)
	}
	first, isFirst := d.refuseWrites(err)
	if isFirst {
		d.onFault(err)
	}
	return first
}

// refuseWrites makes every later write fail, and returns the error that they get.
func (d *disk) refuseWrites(err error) (first error, isFirst bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err != nil {
		return d.err, false
	}
	d.err = err
	return err, true
}

// checkAccess precedes every access. It injects test faults, and refuses writes after a fault.
func (d *disk) checkAccess(op Op, name string) error {
	if op != OpRead && op != OpOpen {
		d.mu.Lock()
		err := d.err
		d.mu.Unlock()
		if err != nil {
			return err
		}
	}
	if d.fault == nil {
		return nil
	}
	if err := d.fault(op, name); err != nil {
		if op == OpRead || op == OpOpen {
			return err
		}
		return d.recordFault(op, name, err)
	}
	return nil
}

// ListDir implements types.VFS.
func (d *disk) ListDir(dir string) ([]string, error) { return d.fs.ListDir(dir) }

// Create implements types.VFS.
func (d *disk) Create(dir, name string, size uint64) (types.WritableFile, error) {
	defer d.pending.endAccess(d.pending.beginAccess(OpCreate))
	if err := d.checkAccess(OpCreate, name); err != nil {
		return nil, err
	}
	f, err := d.fs.Create(dir, name, size)
	if err != nil {
		return nil, d.recordFault(OpCreate, name, err)
	}
	return &diskFile{WritableFile: f, d: d, name: name}, nil
}

// Delete implements types.VFS.
func (d *disk) Delete(dir, name string) error {
	defer d.pending.endAccess(d.pending.beginAccess(OpDelete))
	if err := d.checkAccess(OpDelete, name); err != nil {
		return err
	}
	if err := reclaim.Remove(filepath.Join(dir, name), func(string) error { return d.fs.Delete(dir, name) }); err != nil {
		return d.recordFault(OpDelete, name, err)
	}
	return nil
}

// OpenReader implements types.VFS.
func (d *disk) OpenReader(dir, name string) (types.ReadableFile, error) {
	if err := d.checkAccess(OpOpen, name); err != nil {
		return nil, err
	}
	f, err := d.fs.OpenReader(dir, name)
	if err != nil {
		return nil, err
	}
	return &diskReader{ReadableFile: f, d: d, name: name}, nil
}

// OpenWriter implements types.VFS.
func (d *disk) OpenWriter(dir, name string) (types.WritableFile, error) {
	if err := d.checkAccess(OpOpen, name); err != nil {
		return nil, err
	}
	f, err := d.fs.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	return &diskFile{WritableFile: f, d: d, name: name}, nil
}

// diskReader is a file opened for reading only.
type diskReader struct {
	types.ReadableFile
	d    *disk
	name string
}

// ReadAt implements io.ReaderAt.
func (f *diskReader) ReadAt(b []byte, off int64) (int, error) {
	if err := f.d.checkAccess(OpRead, f.name); err != nil {
		return 0, err
	}
	return f.ReadableFile.ReadAt(b, off)
}

// diskFile is a file that is written.
type diskFile struct {
	types.WritableFile
	d    *disk
	name string
}

// ReadAt implements io.ReaderAt.
func (f *diskFile) ReadAt(b []byte, off int64) (int, error) {
	if err := f.d.checkAccess(OpRead, f.name); err != nil {
		return 0, err
	}
	return f.WritableFile.ReadAt(b, off)
}

// WriteAt implements io.WriterAt.
func (f *diskFile) WriteAt(b []byte, off int64) (int, error) {
	defer f.d.pending.endAccess(f.d.pending.beginAccess(OpWrite))
	if err := f.d.checkAccess(OpWrite, f.name); err != nil {
		return 0, err
	}
	n, err := f.WritableFile.WriteAt(b, off)
	if err != nil && !(errors.Is(err, io.EOF) && n == len(b)) {
		return n, f.d.recordFault(OpWrite, f.name, err)
	}
	return n, nil
}

// Sync makes what was written durable: now, or soon in [Memory].
func (f *diskFile) Sync() error {
	if !f.d.memory {
		return f.syncNow()
	}
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if f.d.err != nil {
		return f.d.err
	}
	f.d.dirty[f] = struct{}{}
	select {
	case f.d.wake <- struct{}{}:
	default:
	}
	return nil
}

func (f *diskFile) syncNow() error {
	defer f.d.pending.endAccess(f.d.pending.beginAccess(OpSync))
	if err := f.d.checkAccess(OpSync, f.name); err != nil {
		return err
	}
	if planted.Is("disk: a sync is dropped") {
		return nil
	}
	start := time.Now()
	err := f.WritableFile.Sync()
	if err != nil && planted.Is("disk: a failed sync is tried again") {
		err = f.WritableFile.Sync()
	}
	if err != nil {
		return f.d.recordFault(OpSync, f.name, err)
	}
	f.d.onSync(time.Since(start))
	return nil
}

// Close syncs the file first if it is dirty.
func (f *diskFile) Close() error {
	f.d.syncing.Lock()
	defer f.d.syncing.Unlock()
	f.d.mu.Lock()
	_, dirty := f.d.dirty[f]
	delete(f.d.dirty, f)
	f.d.mu.Unlock()
	var err error
	if dirty {
		err = f.syncNow()
	}
	return errors.Join(err, f.WritableFile.Close())
}
