package group

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/engine/core"
)

// stuckArchiver archives only when a test says so.
type stuckArchiver struct{ archived, requests atomic.Uint64 }

func (a *stuckArchiver) KeepFrom() uint64                      { return a.archived.Load() + 1 }
func (a *stuckArchiver) NoteApplied(*core.Entry, *core.Output) {}
func (a *stuckArchiver) UploadSoon()                           { a.requests.Add(1) }

func TestSweepWaitsForArchive(t *testing.T) {
	cfg, archiver := config(t, t.TempDir(), &broker{}), &stuckArchiver{}
	cfg.Archiver = archiver
	r := start(t, cfg)
	r.erase("anna")
	swept := make(chan error, 1)
	go func() { swept <- r.sweepFiles(t.Context()) }()
	eventually(t, "a sweep that waits", func() bool { return archiver.requests.Load() > 1 })
	if _, err := r.ReadCommitted(1); err != nil {
		t.Errorf("ReadCommitted(1) before its upload = %v; want the entry", err)
	}
	if e, err := r.ErasureStatus(); err != nil || e.Unreachable == "" {
		t.Errorf("ErasureStatus = %+v, %v; want it to say what it waits for", e, err)
	}
	archiver.archived.Store(r.AppliedIndex())
	if err := receive(t, "the sweep", swept); err != nil {
		t.Fatal(err)
	}
	if _, err := r.ReadCommitted(1); !errors.Is(err, ErrCompacted) {
		t.Errorf("ReadCommitted(1) after the sweep = %v; want %v", err, ErrCompacted)
	}
	r.mustEnd()
}

// pausingArchiver stops the apply goroutine in the middle of an entry.
type pausingArchiver struct {
	stuckArchiver
	pausesNext atomic.Bool
	paused     chan uint64 // receives the entry's index
	resume     chan struct{}
}

func (a *pausingArchiver) NoteApplied(_ *core.Entry, out *core.Output) {
	if a.pausesNext.CompareAndSwap(true, false) {
		a.paused <- out.Index
		<-a.resume
	}
}

func TestAwaitCommittedCoversEntryBeingApplied(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	archiver := &pausingArchiver{paused: make(chan uint64, 1), resume: make(chan struct{})}
	cfg.Archiver = archiver
	r := start(t, cfg)
	r.add("first", "anna", 1)
	archiver.pausesNext.Store(true)
	submitted := make(chan error, 1)
	go func() {
		_, err := r.submit("second", "anna", 1)
		submitted <- err
	}()
	index := receive(t, "an entry", archiver.paused)

	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.AwaitCommitted(cancelled); !errors.Is(err, context.Canceled) {
		t.Errorf("AwaitCommitted during entry %d = %v; want it to wait", index, err)
	}
	close(archiver.resume)
	if err := r.AwaitCommitted(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, last, err := r.CommittedBounds(); err != nil || last < index {
		t.Errorf("CommittedBounds ends at %d, %v; want at least %d", last, err, index)
	}
	if err := receive(t, "the response", submitted); err != nil {
		t.Error(err)
	}
	r.mustEnd()
}

func TestSweepGivesUpOnArchive(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	cfg.Archiver, cfg.maxArchiveWait = &stuckArchiver{}, time.Millisecond
	r := start(t, cfg)
	r.erase("anna")
	if err := r.sweepFiles(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := r.ReadCommitted(1); !errors.Is(err, ErrCompacted) {
		t.Errorf("ReadCommitted(1) after the sweep = %v; want %v", err, ErrCompacted)
	}
	r.mustEnd()
}

func TestDropSpoolKeepsWhatRaftNeeds(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	cfg.Archiver, cfg.TrailingEntries = &stuckArchiver{}, 1
	r := start(t, cfg)
	r.erase("anna")
	if err := errors.Join(r.TakeSnapshot(), r.trimLog()); err != nil {
		t.Fatal(err)
	}
	if first, _, err := r.CommittedBounds(); err != nil || first != 1 {
		t.Errorf("with a spool the log begins at %d, %v; want 1", first, err)
	}
	if err := r.DropSpool(); err != nil {
		t.Fatal(err)
	}
	snapshot := r.storage.snapshotIndex()
	if first, _, err := r.CommittedBounds(); err != nil || first < snapshot || first > snapshot+1 {
		t.Errorf("without it the log begins at %d, %v; want that at the snapshot, %d", first, err, snapshot)
	}
	r.mustEnd()
}
