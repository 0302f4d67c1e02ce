package raftlog

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// filer makes segment files that carry our codec's id; raft-wal 0.4.2 writes
// its own codec's into every new segment and then refuses to open it again.
// It also gives each segment a [recordReader].
type filer struct {
	*segment.Filer
	dir    string
	disk   *disk
	rotate *atomic.Bool // seal the current segment after its next record
}

func newFiler(dir string, d *disk, rotate *atomic.Bool) filer {
	return filer{Filer: segment.NewFiler(dir, d), dir: dir, disk: d, rotate: rotate}
}

// Create implements types.SegmentFiler.
func (f filer) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	info.Codec = codecID
	fs := f.newTailFS(info)
	w, err := segment.NewFiler(f.dir, fs).Create(info)
	if err != nil {
		return nil, err
	}
	return f.wrapWriter(w, fs.file)
}

// RecoverTail implements types.SegmentFiler.
func (f filer) RecoverTail(info types.SegmentInfo) (types.SegmentWriter, error) {
	fs := f.newTailFS(info)
	w, err := segment.NewFiler(f.dir, fs).RecoverTail(info)
	if err != nil {
		return nil, err
	}
	return f.wrapWriter(w, fs.file)
}

// newTailFS returns the file system for a segment that is appended to.
func (f filer) newTailFS(info types.SegmentInfo) *segmentFS {
	if f.disk.memory { // no append waits for a sync
		return &segmentFS{VFS: f.disk}
	}
	return &segmentFS{VFS: f.disk, zeroUntil: int64(info.SizeLimit)}
}

// Open implements types.SegmentFiler.
func (f filer) Open(info types.SegmentInfo) (types.SegmentReader, error) {
	fs := &segmentFS{VFS: f.disk}
	r, err := segment.NewFiler(f.dir, fs).Open(info)
	if err != nil {
		return nil, err
	}
	offsets := &sealedOffsets{info: info, list: readAhead{file: fs.file}}
	return sealedSegment{Closer: r, recordReader: newRecordReader(fs.file, offsets)}, nil
}

func (f filer) wrapWriter(w types.SegmentWriter, file io.ReaderAt) (types.SegmentWriter, error) {
	offsets, ok := w.(frameOffsets)
	if !ok {
		return nil, errors.Join(fmt.Errorf("raft-wal's %T does not say where its records are", w), w.Close())
	}
	return rotatingWriter{SegmentWriter: w, records: newRecordReader(file, offsets), rotate: f.rotate}, nil
}

// sealedSegment is a segment that was complete when the log was opened.
type sealedSegment struct {
	io.Closer
	*recordReader
}

// rotatingWriter seals its segment early on request.
type rotatingWriter struct {
	types.SegmentWriter
	records *recordReader
	rotate  *atomic.Bool
}

// GetLog implements types.SegmentReader.
func (w rotatingWriter) GetLog(index uint64) (*types.PooledBuffer, error) {
	return w.records.GetLog(index)
}

// Append implements types.SegmentWriter.
func (w rotatingWriter) Append(entries []types.LogEntry) error {
	if err := w.SegmentWriter.Append(entries); err != nil || !w.rotate.CompareAndSwap(true, false) {
		return err
	}
	_, err := w.ForceSeal()
	return err
}
