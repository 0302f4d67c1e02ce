package pebblestate

import (
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/internal/lib/reclaim"
)

// pacer says whether Pebble's background work may rest. It may while the store keeps up with its load at that pace.
// It is safe for any goroutine.
type pacer struct {
	hurriedUntil atomic.Pointer[time.Time]
	closing      atomic.Bool // Pebble closes only once its compactions have ended
	isWriting    atomic.Bool // the writer is at work
}

// restingSublevels is how many runs may overlap in L0 while compactions rest. From there to [maxSublevel],
// they have time to catch up before the writer must wait.
const restingSublevels = mergedRuns * 3 / 2

func (p *pacer) hurryFor(d time.Duration) { p.hurriedUntil.Store(new(time.Now().Add(d))) }

func (p *pacer) mayRest() bool {
	until := p.hurriedUntil.Load()
	return !p.closing.Load() && (until == nil || time.Now().After(*until))
}

// awaitWriter lets a compaction that may rest wait for the writer. Together they delay decisions far more than in turn.
// It looks again after each rest, because the writer may come to wait for the compaction.
func (p *pacer) awaitWriter() {
	for p.isWriting.Load() && p.mayRest() {
		time.Sleep(10 * restTime)
	}
}

// pacedFS is a file system that keeps the writing and deleting of sstables out of the way of decisions.
// Pebble has no hook for that, but its goroutines all come by here.
type pacedFS struct {
	vfs.FS
	pacer *pacer
}

// compactionCategory is how Pebble labels the output of a compaction.
const compactionCategory vfs.DiskWriteCategory = "pebble-compaction"

// backlogCategory labels the sstables of a run whose entries were large.
const backlogCategory vfs.DiskWriteCategory = "backlog"

// chooseCategory recognises the run of a backlog. Small pieces cost the kernel several times as much, and would
// protect little: the log's sync of such an entry is larger than a piece.
func chooseCategory(run backlog) vfs.DiskWriteCategory {
	if run.bytes >= int64(run.entries)*2*trickleBytes {
		return backlogCategory
	}
	return vfs.WriteCategoryUnspecified
}

// Create implements [vfs.FS], as does Remove.
func (p pacedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := p.FS.Create(name, category)
	if base := p.PathBase(name); err != nil || !isTableFile(base) && !isUnfinishedTable(base) {
		return file, err
	}
	table := &trickledFile{File: file, pieceBytes: trickleBytes}
	if category == backlogCategory {
		table.pieceBytes = backlogPieceBytes
	}
	if category == compactionCategory {
		return &slicedFile{table, p.pacer, newSlicer(p.pacer.mayRest)}, nil
	}
	return table, nil // the writer rests by itself, and may be waiting for a flush
}

func (p pacedFS) Remove(name string) error { return reclaim.Remove(name, p.FS.Remove) }

// trickledFile hands what is written to the disk in small pieces. Otherwise the file's sync would send
// megabytes at once, and the next sync of the Raft log would wait behind them all.
type trickledFile struct {
	vfs.File
	pieceBytes    int64
	written, sent int64
}

const (
	trickleBytes      = 32 << 10 // add about 0.1 ms to that sync
	backlogPieceBytes = 1 << 20  // as large as an entry
)

// Write implements [vfs.File].
func (f *trickledFile) Write(b []byte) (int, error) {
	n, err := f.File.Write(b)
	f.written += int64(n)
	if whole := f.written - f.written%f.pieceBytes; err == nil && whole > f.sent {
		startWriteback(f.File, f.sent, whole-f.sent)
		f.sent = whole
	}
	return n, err
}

// slicedFile makes whoever writes it work in slices.
type slicedFile struct {
	vfs.File
	pacer  *pacer
	slicer slicer
}

// Write implements [vfs.File].
func (f *slicedFile) Write(b []byte) (int, error) {
	f.pacer.awaitWriter()
	f.slicer.endSliceIfDue()
	return f.File.Write(b)
}
