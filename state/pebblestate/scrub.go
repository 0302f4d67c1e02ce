package pebblestate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/internal/lib/reclaim"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Scrub verifies the checksums of all blocks, recomputes all shards' digests from the rows at
// one index, and compares them with the stored ones. An error that wraps [state.ErrDamaged]
// names the file, or the shard and index.
//
// It reads at most bytesPerSecond (0: unlimited), bypasses Pebble's cache and does not block
// writes. It needs [Store.Run] and is safe for any goroutine.
func (s *Store) Scrub(ctx context.Context, bytesPerSecond int64) error {
	return s.runMaintenance(ctx, "scrub", func(ctx context.Context) error { return s.scrubCheckpoint(ctx, bytesPerSecond) })
}

// scrubName is the directory of the checkpoint that a scrub reads.
const scrubName = "scrub"

// runMaintenance runs a scrub or a sweep, one at a time, and cancels it when [Store.Run] ends:
// a snapshot may replace the store at any time, and the task must stop before the files close.
func (s *Store) runMaintenance(ctx context.Context, name string, task func(context.Context) error) error {
	s.maintenance.Lock()
	defer s.maintenance.Unlock()
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watch.Go(func() {
		select {
		case <-s.stopped:
			cancel()
		case <-ctx.Done():
		}
	})
	if err := task(ctx); err != nil {
		return fmt.Errorf("%s state %s: %w", name, s.opts.Dir, firstLineError{classifyDamage(err)})
	}
	return nil
}

func (s *Store) scrubCheckpoint(ctx context.Context, bytesPerSecond int64) (err error) {
	dir := s.opts.FS.PathJoin(s.opts.Dir, scrubName)
	remove := func() error { return reclaim.Remove(dir, s.opts.FS.RemoveAll) }
	if err := remove(); err != nil {
		return err
	}
	var index uint64
	var kept digests
	err = s.runAtBarrier(ctx, func() error {
		if err := s.writer.flushAndWait(); err != nil {
			return err
		}
		index, kept = s.written.Load(), slices.Clone(s.writer.digests)
		return s.writeCheckpoint(dir)
	}, func() {
		if err := remove(); err != nil {
			s.opts.Log.Error("cannot delete the temporary copy made for a state check", "dir", dir, "error", err)
		}
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	fs := &throttledFS{FS: s.opts.FS, ctx: ctx, perSecond: bytesPerSecond, began: time.Now()}
	if err := checkTables(ctx, fs, dir, s.pebble.MakeReaderOptions()); err != nil {
		return err
	}
	return s.checkRows(ctx, fs, dir, index, kept)
}

// checkTables checks the blocks of all sstables in a directory.
func checkTables(ctx context.Context, fs vfs.FS, dir string, o sstable.ReaderOptions) error {
	names, err := listFiles(fs, dir, isTableFile)
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := checkTable(ctx, fs, fs.PathJoin(dir, name), o); err != nil {
			if !isDiskError(err) && ctx.Err() == nil {
				err = fmt.Errorf("%w: %w", state.ErrDamaged, err)
			}
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func checkTable(ctx context.Context, fs vfs.FS, path string, o sstable.ReaderOptions) error {
	f, err := fs.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(ctx, readable, o)
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}

// checkRows compares a checkpoint's rows with its own digests and with the writer's. The first
// scrub also builds the filter of stored keys.
func (s *Store) checkRows(ctx context.Context, fs vfs.FS, dir string, index uint64, kept digests) (err error) {
	db, err := openReadOnly(fs, dir, 1<<20)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	var found *storedKeys
	if s.storedKeys.Load() == nil {
		found = &storedKeys{bloomFilter: bloomFilter{limit: s.opts.filterBytes()}, largeRows: s.opts.limits.noteRows / 2, large: map[string]bool{}}
	}
	rows, err := verifyDigests(ctx, db, found)
	if err != nil {
		return err
	}
	if wrong := rows.findMismatches(index, kept); len(wrong) > 0 {
		return wrong[0]
	}
	s.storedKeys.CompareAndSwap(nil, found)
	return nil
}

// throttledFS reads files at a bounded rate.
type throttledFS struct {
	vfs.FS
	ctx       context.Context
	perSecond int64 // 0 for no bound
	began     time.Time
	bytes     atomic.Int64 // read since then
}

// Open implements [vfs.FS].
func (s *throttledFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := s.FS.Open(name, opts...)
	if err != nil {
		return nil, err
	}
	return &throttledFile{f, s}, nil
}

// throttledFile counts what is read from a file.
type throttledFile struct {
	vfs.File
	fs *throttledFS
}

// Read implements [vfs.File], as does ReadAt.
func (f *throttledFile) Read(b []byte) (int, error) {
	if err := f.fs.awaitBudget(len(b)); err != nil {
		return 0, err
	}
	return f.File.Read(b)
}

func (f *throttledFile) ReadAt(b []byte, at int64) (int, error) {
	if err := f.fs.awaitBudget(len(b)); err != nil {
		return 0, err
	}
	return f.File.ReadAt(b, at)
}

// awaitBudget sleeps until n more bytes may be read.
func (s *throttledFS) awaitBudget(n int) error {
	if err := s.ctx.Err(); err != nil || s.perSecond == 0 {
		return err
	}
	bytes := s.bytes.Add(int64(n))
	ahead := time.Duration(float64(bytes)/float64(s.perSecond)*float64(time.Second)) - time.Since(s.began)
	if ahead < time.Millisecond {
		return nil
	}
	if !wait.Sleep(s.ctx, ahead) {
		return s.ctx.Err()
	}
	return nil
}
