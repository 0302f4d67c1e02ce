package raftlog

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/types"

	"anabranch.dev/internal/lib/faultdisk"
)

// Log is a group's Raft log and stable store. It never returns a record that fails its
// checksum, and does not interpret entries. It is safe for concurrent use.
type Log struct {
	o    Options
	wal  *wal.WAL
	disk *disk

	first            atomic.Uint64 // 0 while the log is empty
	appended, synced atomic.Uint64 // last index handed to the system; on the disk
	rotate           atomic.Bool   // see RotateSegment
	totalBytes       atomic.Int64  // see TotalBytes

	mu     sync.Mutex // guards mark
	mark   *markFile
	closed bool
}

// DefaultSegmentBytes is the size of the files in which a log takes and frees disk space.
const DefaultSegmentBytes = 64 << 20

// Options configures a log.
type Options struct {
	Dir   string // created if missing
	Group uint64 // part of every record's checksum

	Durability Durability // default [Disk]
	// SegmentBytes is the size of a segment file. Default 64 MiB.
	SegmentBytes int
	// Snapshot is the index of the newest snapshot: the log may end there.
	Snapshot uint64
	// Boot is the machine's boot id. Default [BootID].
	Boot string

	// OnVerify is told now and then how many of the records [Open] has checked. May be nil.
	OnVerify func(checked, records uint64)
	// OnSync receives the duration of each sync. May be nil.
	OnSync func(took time.Duration)
	// OnFault receives the first fault, after which nothing is written. It must not block. May
	// be nil.
	OnFault func(err error)

	// FS and Meta replace the disk, for tests.
	FS   types.VFS
	Meta types.MetaStore
	// Fault, for tests, is called before each disk access, which fails with its error.
	Fault func(op Op, name string) error
}

func (o Options) withDefaults() (Options, error) {
	o.Durability = cmp.Or(o.Durability, Disk)
	if o.Durability != Disk && o.Durability != Memory {
		return o, fmt.Errorf("durability is %q; want %s or %s", o.Durability, Disk, Memory)
	}
	o.SegmentBytes = cmp.Or(o.SegmentBytes, DefaultSegmentBytes)
	if o.Boot == "" {
		boot, err := BootID()
		if err != nil {
			return o, err
		}
		o.Boot = faultdisk.BootID(boot)
	}
	if o.OnVerify == nil {
		o.OnVerify = func(uint64, uint64) {}
	}
	if o.OnSync == nil {
		o.OnSync = func(time.Duration) {}
	}
	if o.OnFault == nil {
		o.OnFault = func(error) {}
	}
	if o.FS == nil {
		o.FS = newFS()
		if err := MakeDir(o.Dir); err != nil {
			return o, err
		}
		// A segment's directory entry is synced with its first record. The last run may have ended
		// before that.
		if err := faultdisk.SyncDir(o.Dir); err != nil {
			return o, err
		}
	}
	if o.Meta == nil {
		o.Meta = newMeta()
	}
	return o, nil
}

var (
	_ raft.LogStore          = (*Log)(nil)
	_ raft.MonotonicLogStore = (*Log)(nil)
	_ raft.StableStore       = (*Log)(nil)
)

// Open opens or creates a log. It verifies every record's checksum, the log's end against
// the mark, and that no reboot has lost unsynced records.
func Open(o Options) (*Log, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("open log %s: %w", o.Dir, err)
	}
	l := &Log{o: o, disk: newDisk(o)}
	l.disk.appended = l.appended.Load
	l.disk.synced = l.synced.Store
	if err := l.openFiles(); err != nil {
		return nil, fmt.Errorf("open log %s: %w", o.Dir, classifyOpenError(err))
	}
	l.disk.startSyncer()
	return l, nil
}

func (l *Log) openFiles() (err error) {
	meta := &metaStore{MetaStore: l.o.Meta, d: l.disk}
	defer func() {
		if err == nil {
			return
		}
		if l.mark != nil {
			err = errors.Join(err, l.mark.close())
		}
		if l.wal != nil {
			err = errors.Join(err, l.wal.Close())
		} else {
			err = errors.Join(err, meta.Close())
		}
	}()
	defer recoverBoltPanic(&err)
	if l.mark, err = openMark(l.o.Dir, l.disk); err != nil {
		return err
	}
	left := l.mark.last
	if left.memory && !left.clean && left.boot != l.o.Boot {
		return ErrUnclean
	}
	if err := syncTail(l.o.Dir, l.disk, meta); err != nil {
		return err
	}
	f := newFiler(l.o.Dir, l.disk, &l.rotate)
	if err := repairTail(l.o.Dir, l.disk, meta, f); err != nil {
		return err
	}
	l.wal, err = wal.Open(l.o.Dir, wal.WithCodec(codec{l.o.Group}), wal.WithMetaStore(meta), wal.WithSegmentFiler(f),
		wal.WithSegmentSize(l.o.SegmentBytes), wal.WithLogger(hclog.NewNullLogger()))
	if err != nil {
		return err
	}
	last, err := l.verifyRecords()
	if err != nil {
		return err
	}
	if l.mark.torn && max(last, l.o.Snapshot) > 0 {
		return fmt.Errorf("%w: no valid mark", ErrCorrupt)
	}
	if max(last, l.o.Snapshot) < left.index {
		return fmt.Errorf("%w: it ends at entry %d, but had reached entry %d",
			ErrBehind, max(last, l.o.Snapshot), left.index)
	}
	l.appended.Store(last)
	l.synced.Store(last)
	return l.mark.writeMark(mark{index: left.index, memory: l.o.Durability == Memory, boot: l.o.Boot})
}

// progressEvery is the number of records between two calls of Options.OnVerify.
const progressEvery = 1000

// verifyRecords reads every record and returns the last index.
func (l *Log) verifyRecords() (last uint64, err error) {
	first, last, err := l.Bounds()
	if err != nil {
		return 0, err
	}
	l.first.Store(first)
	if first == 0 {
		return last, nil
	}
	var record raft.Log
	for i := first; i <= last; i++ {
		if checked := i - first; checked%progressEvery == 0 {
			l.o.OnVerify(checked, last-first+1)
		}
		if err := l.GetLog(i, &record); err != nil {
			return 0, fmt.Errorf("record %d: %w", i, err)
		}
		l.totalBytes.Add(recordBytes(&record))
	}
	return last, nil
}

// classifyOpenError wraps an error of opening in [ErrCorrupt], unless the system caused it, as
// with a full disk or a missing permission.
func classifyOpenError(err error) error {
	var errno syscall.Errno
	switch {
	case errors.Is(err, ErrCorrupt), errors.Is(err, ErrBehind), errors.Is(err, ErrUnclean), errors.Is(err, ErrDisk):
		return err
	case errors.As(err, &errno) && errno != syscall.EIO && errno != syscall.ENOENT:
		return err
	}
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

// FirstIndex implements raft.LogStore.
func (l *Log) FirstIndex() (uint64, error) { return l.wal.FirstIndex() }

// FirstKept returns the first index, or 0 if the log is empty. Unlike FirstIndex, it takes no lock and can't fail.
func (l *Log) FirstKept() uint64 { return l.first.Load() }

// LastIndex implements raft.LogStore.
func (l *Log) LastIndex() (uint64, error) { return l.wal.LastIndex() }

// Bounds returns the first and the last index, both 0 if the log is empty.
func (l *Log) Bounds() (first, last uint64, err error) {
	if first, err = l.wal.FirstIndex(); err == nil {
		last, err = l.wal.LastIndex()
	}
	return first, last, err
}

// GetLog implements raft.LogStore.
func (l *Log) GetLog(index uint64, log *raft.Log) error {
	if index < l.first.Load() { // raft-wal would find it as long as its segment is there
		return raft.ErrLogNotFound
	}
	switch err := l.wal.GetLog(index, log); {
	case errors.Is(err, raft.ErrLogNotFound):
		return raft.ErrLogNotFound // Raft compares it with ==
	case errors.Is(err, ErrCorrupt), errors.Is(err, wal.ErrClosed):
		return err
	case errors.Is(err, types.ErrCorrupt):
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	case err != nil:
		return fmt.Errorf("%w: %s: %w", ErrDisk, OpRead, err)
	case log.Index != index:
		return fmt.Errorf("%w: found record %d at index %d", ErrCorrupt, log.Index, index)
	}
	return nil
}

// StoreLog implements raft.LogStore.
func (l *Log) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

// StoreLogs implements raft.LogStore. After an error the replica must stop.
func (l *Log) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	if err := l.wal.StoreLogs(logs); err != nil {
		return l.disk.recordFault(opAppend, "log", err)
	}
	for _, log := range logs {
		l.totalBytes.Add(recordBytes(log))
	}
	l.first.CompareAndSwap(0, logs[0].Index)
	last := logs[len(logs)-1].Index
	l.appended.Store(last)
	if l.o.Durability == Disk {
		l.synced.Store(last)
	}
	return nil
}

// TotalBytes returns the size of the records that [Open] found and of those stored since, even if they are deleted.
func (l *Log) TotalBytes() int64 { return l.totalBytes.Load() }

func recordBytes(log *raft.Log) int64 {
	return int64(frameHeader + recordHeader + len(log.Extensions) + len(log.Data))
}

// DeleteRange implements raft.LogStore.
func (l *Log) DeleteRange(low, high uint64) error {
	if err := l.wal.DeleteRange(low, high); err != nil {
		return l.disk.recordFault(opTruncate, "log", err)
	}
	first, last, err := l.Bounds()
	if err != nil {
		return l.disk.recordFault(opTruncate, "log", err)
	}
	l.first.Store(first)
	l.appended.Store(last)
	l.synced.Store(min(l.synced.Load(), last))
	return nil
}

// IsMonotonic implements raft.MonotonicLogStore.
func (l *Log) IsMonotonic() bool { return true }

// Set implements raft.StableStore.
func (l *Log) Set(key, value []byte) error { return l.wal.Set(key, value) }

// Get implements raft.StableStore.
func (l *Log) Get(key []byte) ([]byte, error) { return l.wal.Get(key) }

// SetUint64 implements raft.StableStore.
func (l *Log) SetUint64(key []byte, value uint64) error { return l.wal.SetUint64(key, value) }

// GetUint64 implements raft.StableStore.
func (l *Log) GetUint64(key []byte) (uint64, error) { return l.wal.GetUint64(key) }

// Err is the fault after which nothing is written any more, or nil.
func (l *Log) Err() error {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	return l.disk.err
}

// MarkCommitted records that the log may never again end below committed, or below the last synced
// index if that is lower. Call it once a second; it writes only if the index has grown.
func (l *Log) MarkCommitted(committed uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	index := min(committed, l.synced.Load())
	if l.closed || index <= l.mark.last.index {
		return nil
	}
	return l.mark.writeMark(mark{index: index, memory: l.o.Durability == Memory, boot: l.o.Boot})
}

// Close syncs, writes a last mark that records the orderly stop, and closes the log.
func (l *Log) Close(committed uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	err := l.disk.close()
	err = errors.Join(err, l.wal.Close())
	if err == nil {
		index := max(l.mark.last.index, min(committed, l.synced.Load()))
		err = l.mark.writeMark(mark{index: index, clean: true, memory: l.o.Durability == Memory, boot: l.o.Boot})
	}
	if err = errors.Join(err, l.mark.close()); err != nil {
		return fmt.Errorf("close log %s: %w", filepath.Base(l.o.Dir), err)
	}
	return nil
}
