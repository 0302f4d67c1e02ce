package raftlog

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

// Inspection reads and verifies a log offline, without changing its files. No process may
// have the log open.
type Inspection struct {
	Dir   string
	Group uint64
	// Snapshot is the index of the newest snapshot: the log may end there.
	Snapshot uint64
	// Entry receives the data of every command in the log. May be nil.
	Entry func(index uint64, data []byte) error
	// Record receives the index and term of every intact record, before Entry. May be nil.
	Record func(index, term uint64)
	// Fault receives each problem and where it was found.
	Fault func(place string, err error)
}

// Inspected summarises an inspected log.
type Inspected struct {
	First, Last uint64 // records that are there, 0 if there are none
	Records     int64  // read
	Mark        uint64
	// Replicas are the members of all configurations in the log, sorted.
	Replicas []string
}

// Run reads the whole log, continuing after faults.
func (n Inspection) Run() Inspected {
	r := &inspector{Inspection: n, names: map[string]bool{}}
	if _, err := os.Stat(n.Dir); err != nil {
		r.Fault("log", err)
		return r.found
	}
	left := r.checkMark()
	if meta := r.checkMeta(); meta != nil {
		r.checkLog(meta)
		if end := max(r.found.Last, n.Snapshot); end < left.index {
			r.Fault("log", fmt.Errorf("%w: it ends at entry %d, but had reached entry %d", ErrBehind, end, left.index))
		}
	}
	r.found.Replicas = slices.Sorted(maps.Keys(r.names))
	return r.found
}

// inspector is the state of one run.
type inspector struct {
	Inspection
	found Inspected
	names map[string]bool // of replicas
	term  uint64          // of the last good record
}

// checkMark reads the mark, and checks how the log was closed.
func (r *inspector) checkMark() mark {
	path := filepath.Join(r.Dir, markName)
	b, err := os.ReadFile(path)
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("%w: there is none", ErrCorrupt)
		}
		r.Fault("log/"+markName, err)
		return mark{}
	}
	var last mark
	valid := 0
	for slot := range 2 {
		at := slot * markSpace
		if len(b) < at+markSlot || allZero(b[at:at+markSlot]) { // not written yet
			continue
		}
		m, ok := decodeMark(b[at : at+markSlot])
		switch {
		case !ok:
			r.Fault("log/"+markName, fmt.Errorf("%w: checksum of slot %d does not match", ErrCorrupt, slot))
		case valid == 0 || m.sequence > last.sequence:
			last, valid = m, valid+1
		}
	}
	r.found.Mark = last.index
	if last.memory && !last.clean {
		if boot, err := BootID(); err == nil && boot != last.boot {
			r.Fault("log/"+markName, ErrUnclean)
		}
	}
	return last
}

func allZero(b []byte) bool { return !slices.ContainsFunc(b, func(c byte) bool { return c != 0 }) }

// checkMeta reads the meta store, nil if it can't be used.
func (r *inspector) checkMeta() *memoryMeta {
	place := "log/" + metaFile
	meta, err := readMeta(filepath.Join(r.Dir, metaFile))
	if err != nil {
		r.Fault(place, err)
		return nil
	}
	for _, err := range meta.listFaults() {
		r.Fault(place, err)
	}
	return meta
}

// checkLog reads every record, as raft-wal would after opening the files.
func (r *inspector) checkLog(meta *memoryMeta) {
	d := newDisk(Options{FS: scratchFS{}, OnFault: func(error) {}, OnSync: func(time.Duration) {}})
	store := &metaStore{MetaStore: meta, d: d}
	f := newFiler(r.Dir, d, new(atomic.Bool))
	l := &Log{disk: d}
	err := repairTail(r.Dir, d, store, f)
	if err == nil {
		l.wal, err = wal.Open(r.Dir, wal.WithCodec(codec{r.Group}), wal.WithMetaStore(store), wal.WithSegmentFiler(f), wal.WithLogger(hclog.NewNullLogger()))
	}
	if err != nil {
		r.Fault("log", classifyOpenError(err))
		return
	}
	r.readRecords(l)
	r.checkVotes(l, meta)
	if err := l.wal.Close(); err != nil {
		r.Fault("log", err)
	}
}

func (r *inspector) readRecords(l *Log) {
	first, last, err := l.Bounds()
	if err != nil {
		r.Fault("log", classifyOpenError(err))
		return
	}
	r.found.First, r.found.Last = first, last
	l.first.Store(first)
	if first == 0 {
		return
	}
	for i := first; i <= r.found.Last; i++ {
		var entry raft.Log
		if err := l.GetLog(i, &entry); err != nil {
			r.Fault(recordPlace(i), err)
			continue
		}
		r.checkRecord(&entry)
	}
}

func recordPlace(index uint64) string { return fmt.Sprintf("log record %d", index) }

// checkRecord checks a record whose checksum is valid.
func (r *inspector) checkRecord(entry *raft.Log) {
	r.found.Records++
	if r.Record != nil {
		r.Record(entry.Index, entry.Term)
	}
	if entry.Term < r.term {
		r.Fault(recordPlace(entry.Index), fmt.Errorf("%w: its term is %d, an earlier record's %d", ErrCorrupt, entry.Term, r.term))
	}
	r.term = max(r.term, entry.Term)
	switch entry.Type {
	case raft.LogConfiguration:
		for _, s := range raft.DecodeConfiguration(entry.Data).Servers {
			r.names[string(s.ID)] = true
		}
	case raft.LogCommand:
		if r.Entry == nil {
			return
		}
		if err := r.Entry(entry.Index, entry.Data); err != nil {
			r.Fault(recordPlace(entry.Index), err)
		}
	}
}

// checkVotes compares the stored terms with each other and with the records'.
func (r *inspector) checkVotes(l *Log, meta *memoryMeta) {
	if meta.broken { // already reported
		return
	}
	term, err := l.GetUint64([]byte("CurrentTerm"))
	if err != nil {
		r.Fault("log/"+metaFile, classifyOpenError(err))
		return
	}
	voted, err := l.GetUint64([]byte("LastVoteTerm"))
	switch {
	case err != nil:
		r.Fault("log/"+metaFile, classifyOpenError(err))
	case voted > term:
		r.Fault("log/"+metaFile,
			fmt.Errorf("%w: the last vote is in term %d, which is later than the current term %d", ErrCorrupt, voted, term))
	case r.term > term:
		r.Fault("log/"+metaFile, fmt.Errorf("%w: the term is %d, a record's %d", ErrCorrupt, term, r.term))
	}
}
