package raftlog

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/lib/reclaim"
	"anabranch.dev/internal/lib/stored"
)

// Snapshots is a group's snapshot store. A snapshot is a directory
// <term>-<index> with its metadata and a checkpoint of the state: the files of
// the state itself, hard-linked. Nothing is copied to make one; one that is
// sent to another replica is streamed from those files.
type Snapshots struct {
	dir    string
	verify func(dir string) error // of what is received; see SetVerifier

	receiving atomic.Int32 // sinks that hold another replica's files

	mu       sync.Mutex // guards what follows
	metas    []*storedMeta
	inUse    map[string]int // readers per snapshot
	obsolete map[string]bool
	sent     map[string]sentSnapshot // those opened lately; see RetainLogFrom
}

const (
	snapshotMeta  = "meta.json"
	snapshotState = "state"    // directory of the checkpoint inside a snapshot
	unfinished    = ".partial" // suffix of a snapshot that is being made
	// keepSnapshots is how many snapshots are kept: the newest one. Raft
	// lists it before it asks for another.
	keepSnapshots = 1
)

// sentSnapshot is a snapshot that is being sent to another replica, or just was.
type sentSnapshot struct {
	index uint64
	size  int64 // bytes of log that may still be kept for it
}

var _ raft.SnapshotStore = (*Snapshots)(nil)

// storedMeta is the content of meta.json. Another version of Raft may add fields to Meta.
type storedMeta struct {
	Meta  raft.SnapshotMeta
	Files []snapshotFile
}

// metaFormat is the format of [snapshotMeta]. Its checksum is the XXH3-64 of the text
// with Sum set to 0.
var metaFormat = stored.Format{VersionMember: "Format", Version: 1, First: 1, ChecksumMember: "Sum",
	Sum: func(o stored.Object) (any, error) {
		return xxh3.Hash(o.WithMember("Sum", []byte("0")).MarshalCompact()), nil
	}}

// snapshotFile is one file of a checkpoint. Small files, such as the list of
// tables, have a checksum; tables carry one per block.
type snapshotFile struct {
	Name string
	Size int64
	Sum  uint64 // 0: not summed
}

// OpenSnapshots opens the store in a directory, deletes unfinished snapshots, and checks
// the files of the others.
func OpenSnapshots(dir string) (*Snapshots, error) {
	s := &Snapshots{dir: dir, inUse: map[string]int{}, obsolete: map[string]bool{}, sent: map[string]sentSnapshot{}}
	if err := MakeDir(dir); err != nil {
		return nil, fmt.Errorf("open snapshots %s: %w", dir, err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if strings.HasSuffix(e.Name(), unfinished) {
			if err := faultdisk.RemoveAll(path); err != nil {
				return nil, fmt.Errorf("open snapshots: %w", err)
			}
			continue
		}
		m, err := readSnapshot(path)
		if err != nil {
			return nil, fmt.Errorf("snapshot %s: %w", path, err)
		}
		s.metas = append(s.metas, m)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s, s.pruneLocked()
}

// SetVerifier sets the check that a received snapshot must pass before it replaces anything. fn
// gets a working copy of the state. It must be set before Raft runs.
func (s *Snapshots) SetVerifier(fn func(dir string) error) { s.verify = fn }

// readSnapshot reads a snapshot's metadata and checks its files against it.
func readSnapshot(path string) (*storedMeta, error) {
	m, err := readSnapshotMeta(path)
	if err != nil {
		return nil, err
	}
	files, err := listFiles(filepath.Join(path, snapshotState))
	if err != nil {
		return nil, err
	}
	if !slices.Equal(files, m.Files) {
		return nil, fmt.Errorf("%w: files differ from %s", ErrCorrupt, snapshotMeta)
	}
	return m, nil
}

func readSnapshotMeta(path string) (*storedMeta, error) {
	b, err := faultdisk.ReadFile(filepath.Join(path, snapshotMeta))
	if err != nil {
		return nil, err
	}
	var m storedMeta
	if _, err := metaFormat.Read(b, &m); errors.Is(err, stored.ErrDamaged) {
		return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, snapshotMeta, err)
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", snapshotMeta, err)
	}
	return &m, nil
}

// listFiles describes the files of a checkpoint, sorted by name.
func listFiles(dir string) ([]snapshotFile, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var files []snapshotFile
	for _, e := range entries {
		if e.IsDir() {
			continue // a copy that a scrub of the state was reading
		}
		if !e.Type().IsRegular() {
			return nil, fmt.Errorf("%s is not a file", filepath.Join(dir, e.Name()))
		}
		info, err := e.Info()
		if err != nil {
			return nil, err
		}
		f := snapshotFile{Name: e.Name(), Size: info.Size()}
		if !strings.HasSuffix(e.Name(), ".sst") && !strings.HasSuffix(e.Name(), ".blob") {
			b, err := faultdisk.ReadFile(filepath.Join(dir, e.Name()))
			if err != nil {
				return nil, err
			}
			f.Sum = xxh3.Hash(b)
		}
		files = append(files, f)
	}
	return files, nil
}

// Newest is the index and term of the newest snapshot, 0 if there is none.
func (s *Snapshots) Newest() (index, term uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.metas) == 0 {
		return 0, 0
	}
	return s.metas[0].Meta.Index, s.metas[0].Meta.Term
}

// Configuration returns the newest snapshot's configuration and its entry's index, 0 if
// there is no snapshot.
func (s *Snapshots) Configuration() (index uint64, c raft.Configuration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.metas) == 0 {
		return 0, raft.Configuration{}
	}
	return s.metas[0].Meta.ConfigurationIndex, s.metas[0].Meta.Configuration.Clone()
}

// List implements raft.SnapshotStore.
func (s *Snapshots) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var list []*raft.SnapshotMeta
	for _, m := range s.metas {
		meta := m.Meta
		list = append(list, &meta)
	}
	return list, nil
}

// Open implements raft.SnapshotStore. The stream is read by [unpackSnapshot].
func (s *Snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.metas, func(m *storedMeta) bool { return m.Meta.ID == id })
	if i < 0 {
		return nil, nil, fmt.Errorf("snapshot %s: not found", id)
	}
	m := s.metas[i]
	s.inUse[id]++
	meta := m.Meta
	s.sent[id] = sentSnapshot{meta.Index, meta.Size}
	return &meta, &packer{dir: filepath.Join(s.dir, id, snapshotState), files: m.Files, release: func() error { return s.releaseReader(id) }}, nil
}

func (s *Snapshots) releaseReader(id string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inUse[id]--; s.inUse[id] > 0 {
		return nil
	}
	delete(s.inUse, id)
	if !s.obsolete[id] {
		return nil
	}
	delete(s.obsolete, id)
	return s.removeSnapshot(id)
}

// RetainLogFrom returns the first index that compaction must keep, or 0. A replica that is
// receiving an older snapshot needs the log after it, or it would need one snapshot after
// another. It still does once the snapshot is sent, for as long as the caller says that it is catching up.
//
// Each call stands for about log bytes of new entries. Once these exceed the snapshot's
// size, the receiver is too slow ever to catch up, and is given up.
func (s *Snapshots) RetainLogFrom(log int64, catchingUp bool) (index uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, to := range s.sent {
		if index == 0 || to.index < index {
			index = to.index
		}
		if to.size -= log; to.size <= 0 || s.inUse[id] == 0 && !catchingUp {
			delete(s.sent, id)
		} else {
			s.sent[id] = to
		}
	}
	return index
}

// HasObsolete reports whether a reader still keeps an older snapshot on disk.
func (s *Snapshots) HasObsolete() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.obsolete) > 0
}

// IsReceiving reports whether another replica's snapshot is on disk, but not yet accepted or deleted.
func (s *Snapshots) IsReceiving() bool { return s.receiving.Load() > 0 }

// pruneLocked sorts the snapshots, newest first, and deletes those beyond what
// is kept, or lets their last reader do it.
func (s *Snapshots) pruneLocked() error {
	slices.SortFunc(s.metas, func(a, b *storedMeta) int {
		return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
	})
	var errs []error
	for len(s.metas) > keepSnapshots {
		last := len(s.metas) - 1
		id := s.metas[last].Meta.ID
		s.metas = s.metas[:last]
		if s.inUse[id] > 0 {
			s.obsolete[id] = true
			continue
		}
		errs = append(errs, s.removeSnapshot(id))
	}
	return errors.Join(errs...)
}

// removeSnapshot deletes a snapshot. It is first renamed durably, so that a crash leaves it either
// complete or marked as unfinished.
func (s *Snapshots) removeSnapshot(id string) error {
	path := filepath.Join(s.dir, id)
	if err := faultdisk.Rename(path, path+unfinished); err != nil {
		return err
	}
	if !planted.Is("disk: a removed snapshot may come back in part") {
		if err := faultdisk.SyncDir(s.dir); err != nil {
			return err
		}
	}
	return reclaim.Remove(path+unfinished, faultdisk.RemoveAll)
}

// ExtractNewest makes a working copy of the newest snapshot's state in dir, which must not
// exist.
func (s *Snapshots) ExtractNewest(dir string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.metas) == 0 {
		return errors.New("extract snapshot: there is none")
	}
	m := s.metas[0]
	if err := copyState(filepath.Join(s.dir, m.Meta.ID, snapshotState), dir, m.Files); err != nil {
		return fmt.Errorf("extract snapshot %s: %w", m.Meta.ID, err)
	}
	return nil
}
