package pebblestate

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// writeRun writes a run to Pebble atomically with its index and digests. Its spans must not be
// read once it counts as written, because their segments are reused.
//
// Large runs are ingested as sstables. The threshold is higher if the memtable is not empty, or
// if the barrier may be a frequent one and sstables have piled up: small ones would be compacted over and over.
func (w *writer) writeRun(r *run, frequent bool) error {
	s := w.s
	if r.bytes >= s.queue.runBytes || s.queue.requested.Load() > r.runIndex { // the load is too high to wait for a run's time
		w.hurryCompactions()
	}
	write, large := w.insertRun, s.opts.limits.ingestBytes
	if w.inserted > 0 || frequent && r.size >= large && s.db.Metrics().Levels[0].Sublevels >= mergedRuns/4 {
		large *= 4
	}
	if r.size >= large {
		write = w.ingestRun
	}
	if err := write(r); err != nil {
		return fmt.Errorf("write up to entry %d: %w", r.index, err)
	}
	if w.changes != nil {
		w.changes.endRun()
	}
	w.digests = r.digests
	s.queue.finishRun(r.backlog)
	if w.inserted >= s.opts.FlushBytes {
		return w.startFlush()
	}
	return nil
}

const (
	tableFileBytes = 16 << 20 // target size of an ingested sstable
	maxSublevel    = 64       // sublevels of L0 at which the writer waits for compactions
)

// rowSink receives rows in key order.
type rowSink interface {
	set(key, value []byte) error
	delete(key []byte) error
}

// emitRun hands the metadata and then the rows to a sink, in key order.
func (w *writer) emitRun(r *run, to rowSink) error {
	var value [16]byte
	if err := to.set(appliedKey, binary.AppendUvarint(value[:0], r.index)); err != nil {
		return err
	}
	w.digests = append(w.digests, make(digests, len(r.digests)-len(w.digests))...)
	for shard, digest := range r.digests {
		if digest == w.digests[shard] {
			continue
		}
		if err := to.set(digestKey(state.Shard(shard)), appendDigest(value[:0], digest)); err != nil {
			return err
		}
	}
	if w.needsFormat {
		if err := to.set(formatKey, binary.AppendUvarint(value[:0], format)); err != nil {
			return err
		}
		w.needsFormat = false
	}
	if w.changes != nil {
		w.changes.rowSink, to = to, w.changes
	}
	rows, size, err := r.emitRows(to)
	w.stats.countRun(rows, int64(size))
	return err
}

// insertRun writes a small run into Pebble's memtable, to be flushed later.
func (w *writer) insertRun(r *run) error {
	if planted.Is("disk: progress written before the rows") {
		if err := w.s.db.Set(appliedKey, binary.AppendUvarint(nil, r.index), pebble.NoSync); err != nil {
			return err
		}
		if err := w.s.db.Flush(); err != nil {
			return err
		}
	}
	b := w.s.db.NewBatch()
	err := w.emitRun(r, batchSink{b})
	if err == nil {
		err = w.s.db.Apply(b, pebble.NoSync)
	}
	if err := cmp.Or(err, b.Close()); err != nil {
		return err
	}
	w.s.written.Store(r.index)
	w.inserted += int64(r.size) + 1
	return nil
}

type batchSink struct{ b *pebble.Batch }

func (s batchSink) set(key, value []byte) error { return s.b.Set(key, value, nil) }
func (s batchSink) delete(key []byte) error     { return s.b.Delete(key, nil) }

// ingestRun writes a large run as sstables and ingests them atomically. The run is then durable.
func (w *writer) ingestRun(r *run) error {
	s := w.s
	// Earlier runs must be durable first. Pebble would flush them too, but could not be interrupted
	// when the disk fails.
	if err := w.flushAndWait(); err != nil {
		return err
	}
	if err := w.awaitCompactions(); err != nil {
		return err
	}
	// Plain blocks of rows cost a third less to write than Pebble's blocks of columns, which compactions make of them.
	o := s.pebble.MakeWriterOptions(0, sstable.TableFormatPebblev2)
	o.DisableValueBlocks = true
	t := &tableSink{fs: s.pebble.FS, dir: s.opts.Dir, o: o, category: chooseCategory(r.backlog)}
	if err := cmp.Or(w.emitRun(r, t), t.finishTable()); err != nil {
		return err
	}
	if err := s.db.Ingest(context.Background(), t.paths); err != nil {
		return err
	}
	if err := s.Err(); err != nil {
		return err
	}
	s.written.Store(r.index)
	s.durable.Store(r.index)
	w.stats.flushes.Add(1)
	return nil
}

// tableSink writes a sequence of sstables.
type tableSink struct {
	fs    vfs.FS
	dir   string
	o     sstable.WriterOptions
	w     sstable.RawWriter
	bytes int
	paths []string

	category vfs.DiskWriteCategory
}

const tablePrefix = "run-" // of sstables that are not ingested yet

func (t *tableSink) beginTable() error {
	if err := t.finishTable(); err != nil {
		return err
	}
	path := t.fs.PathJoin(t.dir, fmt.Sprint(tablePrefix, len(t.paths)))
	file, err := t.fs.Create(path, t.category)
	if err != nil {
		return err
	}
	t.w, t.bytes, t.paths = sstable.NewRawWriter(&tableFile{f: file}, t.o), 0, append(t.paths, path)
	return nil
}

func (t *tableSink) set(key, value []byte) error {
	return t.addRow(key, pebble.InternalKeyKindSet, value)
}

func (t *tableSink) delete(key []byte) error { return t.addRow(key, pebble.InternalKeyKindDelete, nil) }

func (t *tableSink) addRow(key []byte, kind pebble.InternalKeyKind, value []byte) error {
	if t.w == nil || t.bytes >= tableFileBytes {
		if err := t.beginTable(); err != nil {
			return err
		}
	}
	t.bytes += len(key) + len(value)
	return t.w.Add(pebble.MakeInternalKey(key, 0, kind), value, false)
}

// finishTable closes and syncs the current sstable.
func (t *tableSink) finishTable() error {
	if t.w == nil {
		return nil
	}
	w := t.w
	t.w = nil
	return w.Close()
}

// tableFile implements Pebble's objstorage.Writable with larger writes than Pebble's own.
type tableFile struct {
	f   vfs.File
	buf []byte
}

const tableWriteBytes = trickleBytes

// Write copies p.
func (t *tableFile) Write(p []byte) error {
	t.buf = append(t.buf, p...)
	if len(t.buf) < tableWriteBytes {
		return nil
	}
	return t.flushBuffer()
}

func (t *tableFile) flushBuffer() error {
	_, err := t.f.Write(t.buf)
	t.buf = t.buf[:0]
	return err
}

// Finish syncs what was written.
func (t *tableFile) Finish() error {
	err := t.flushBuffer()
	if err == nil {
		err = t.f.Sync()
	}
	return cmp.Or(err, t.f.Close())
}

// Abort closes the unfinished file.
func (t *tableFile) Abort() { _ = t.f.Close() } // the error that caused the abort is reported
