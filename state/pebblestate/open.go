package pebblestate

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"

	"anabranch.dev/state"
)

// Errors of [Open].
var (
	// ErrInUse says that another process has the directory open.
	ErrInUse = errors.New("in use by another process")
	// ErrForeign says that a directory holds something other than a store.
	ErrForeign = errors.New("not a state directory")
	// ErrFormat says that a newer build wrote the store.
	ErrFormat = errors.New("written by a newer version")
)

// Open opens the store in a directory, which is made if it isn't there. The
// owner must call [Store.Run], and [Store.Close] at the end.
func Open(o Options) (*Store, error) {
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("open state: %w", err)
	}
	s := newStore(o.withDefaults())
	if err := classifyDamage(s.openFiles()); err != nil {
		return nil, errors.Join(fmt.Errorf("open state %s: %w", o.Dir, firstLineError{err}), s.closeFiles())
	}
	return s, nil
}

func (s *Store) openFiles() (err error) {
	fs, dir := s.opts.FS, s.opts.Dir
	if err := fs.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	desc, err := checkDirectory(fs, dir)
	if err != nil {
		return err
	}
	if s.lock, err = lockDirectory(fs, dir); err != nil {
		return err
	}
	if s.marks, err = checkManifest(fs, dir, desc); err != nil {
		return err
	}
	if err := removeUnfinished(fs, dir); err != nil {
		return err
	}
	defer func() {
		if desc.Exists {
			err = classifyOpenError(err)
		}
	}()
	defer recoverFault(&err)
	s.pebble = s.pebbleOptions()
	s.db, err = s.openPebble()
	if s.db == nil {
		s.abandoned.Store(true) // A failed Pebble does not wait for the compactions that it has begun.
	}
	if failure := s.Err(); failure != nil {
		return failure // Pebble's error is only a consequence
	}
	if err != nil {
		return err
	}
	return s.readMeta()
}

// openFailureTimeout is how long Pebble may take to give up after the disk has failed.
const openFailureTimeout = time.Second

// openPebble opens Pebble, which waits for its first flush and retries it forever on a failed
// disk. In that case its goroutines are abandoned: the fence blocks them at their next access.
func (s *Store) openPebble() (*pebble.DB, error) {
	type result struct {
		db  *pebble.DB
		err error
	}
	opened := make(chan result, 1)
	go func() {
		var r result
		defer func() { opened <- r }()
		defer recoverFault(&r.err)
		r.db, r.err = pebble.Open(s.opts.Dir, s.pebble)
	}()
	select {
	case r := <-opened:
		return r.db, r.err
	case <-s.failed:
	}
	select {
	case r := <-opened:
		return r.db, r.err
	case <-time.After(openFailureTimeout):
		return nil, s.failure
	}
}

// Tuning of Pebble. Compacting a row costs about as much as writing it did.
const (
	mergedRuns      = 32      // overlapping runs in L0 before they are compacted
	baseBytes       = 1 << 30 // size of the level they are compacted into
	mergedFileBytes = 64 << 20
	compressedBytes = 2 << 30 // disk usage above which compression pays
	// runIndexBytes holds the whole index of a run's sstable, which saves every seek a block.
	runIndexBytes = 256 << 10
	// manifestBytes is the size from which Pebble may rotate the MANIFEST, which it does only once
	// the edits outweigh the live files. It is small because a sweep needs a rotation.
	manifestBytes = 4 << 10
)

func (s *Store) pebbleOptions() *pebble.Options {
	memTable := min(max(s.opts.FlushBytes, 4<<20), 1<<30)
	o := &pebble.Options{
		FS:                 fencedFS{pacedFS{s.opts.FS, &s.pacer}, s},
		Comparer:           comparer,
		FormatMajorVersion: pebble.FormatNewest,
		DisableWAL:         true,                         // the Raft log is the log
		CacheSize:          s.opts.CacheBytes + memTable, // Pebble takes memtables out of it
		MemTableSize:       uint64(memTable),
		// The writer throttles itself (see writer.startFlush): a stall inside Pebble could not be
		// interrupted when the disk fails.
		MemTableStopWritesThreshold: math.MaxInt32,
		L0StopWritesThreshold:       math.MaxInt32,
		Logger:                      &pebbleLogger{s},
		EventListener: &pebble.EventListener{
			BackgroundError: func(err error) { s.fail(fmt.Errorf("pebble in the background: %w", err)) },
			DataCorruption: func(info pebble.DataCorruptionInfo) {
				s.fail(fmt.Errorf("%w: %s: %w", state.ErrDamaged, info.Path, info.Details))
			},
		},
	}
	// Rows of a cell share a prefix, which Pebble would take for old versions
	// of one key and keep apart, at the price of a buffer per row block.
	o.Experimental.SpanPolicyFunc = func([]byte) (pebble.SpanPolicy, []byte, error) {
		return pebble.SpanPolicy{DisableValueSeparationBySuffix: true}, nil, nil
	}
	// Most rows are written once, and lookups of missing cells rarely reach Pebble, so many runs
	// may overlap before they are compacted together.
	o.L0CompactionThreshold = 2 * mergedRuns
	// Where rows expire, every run has many tombstones, and Pebble would compact it at once with up
	// to 40 times its size. That pays only for sstables that hold little else.
	o.Experimental.NumDeletionsThreshold, o.Experimental.TombstoneDenseCompactionThreshold = math.MaxInt32, 0.5
	o.LBaseMaxBytes = baseBytes
	o.BytesPerSync = 2 << 20
	// Pebble reads at most 256 KiB ahead. The kernel would read four times as much, and hold up the log's sync for as long.
	o.Local.ReadaheadConfig = objstorageprovider.NewReadaheadConfig()
	o.Local.ReadaheadConfig.Set(objstorageprovider.SysReadahead, objstorageprovider.SysReadahead)
	for i := range o.TargetFileSizes {
		o.TargetFileSizes[i] = mergedFileBytes
	}
	o.TargetFileSizes[0] = tableFileBytes
	o.MaxManifestFileSize = manifestBytes
	for i := range o.Levels {
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
		o.Levels[i].BlockSize = s.opts.limits.blockBytes
		o.Levels[i].Compression = func() *sstable.CompressionProfile {
			if i > 0 && s.compress.Load() {
				return sstable.FastestCompression
			}
			return sstable.NoCompression
		}
	}
	o.Levels[0].IndexBlockSize, o.Levels[1].IndexBlockSize = runIndexBytes, s.opts.limits.blockBytes
	o.EnsureDefaults()
	return o
}

// readMeta reads the format, the applied index, the last sweep and the digests.
func (s *Store) readMeta() error {
	version, err := readNumber(s.db, formatKey)
	if err != nil {
		return err
	}
	if version > format {
		return fmt.Errorf("%w: format %d, but this build supports only up to %d", ErrFormat, version, format)
	}
	if s.applied, err = readNumber(s.db, appliedKey); err != nil {
		return err
	}
	if version == 0 && s.applied != 0 {
		return fmt.Errorf("%w: it has no format version", ErrForeign)
	}
	s.writer.needsFormat = version == 0
	if s.cold = s.applied != 0; !s.cold {
		s.storedKeys.Store(&storedKeys{})
	}
	s.written.Store(s.applied)
	s.durable.Store(s.applied)
	s.queue.index, s.queue.runIndex = s.applied, s.applied
	if err := s.readSwept(); err != nil {
		return err
	}
	s.queue.digests, err = readDigests(s.db)
	s.writer.digests = slices.Clone(s.queue.digests)
	return err
}

// pebbleLogger logs Pebble's errors and fails the store on fatal ones.
type pebbleLogger struct{ s *Store }

func (l *pebbleLogger) Infof(string, ...any) {}

func (l *pebbleLogger) Errorf(format string, args ...any) {
	l.s.opts.Log.Error(fmt.Sprintf(format, args...))
}

// Fatalf fails the store. After a failed MANIFEST write it returns, because the fence prevents
// retries and Pebble can wind down. All other fatal errors arise on goroutines that use the
// store, and stop the replica from there.
func (l *pebbleLogger) Fatalf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	err := fmt.Errorf("pebble: %s", text)
	for _, arg := range args {
		if cause, ok := arg.(error); ok && isDiskError(cause) { // As mere text, a full disk would pass for damage.
			err = fmt.Errorf("pebble: %s%w", strings.TrimSuffix(text, cause.Error()), cause)
		}
	}
	l.s.fail(err)
	if !strings.HasPrefix(text, "MANIFEST") {
		panic(&state.Fault{Err: err})
	}
}
