package group

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/state"
)

// backups keeps copies of the state on disk while a snapshot of the cluster is fetched. Unlike
// a Raft snapshot, a copy leaves the log alone. There are at most maxBackups, and none
// survives a restart.
type backups struct {
	cfg       *Config
	replica   *replica
	consensus *consensus

	mu   sync.Mutex // guards byID and each backup's used
	byID map[string]*backup
}

type backup struct {
	copy Copy
	dir  string
	done chan struct{} // closed once copy.Files or err is set
	err  error
	used time.Time
}

// Copy describes a copy of the group's state as of one entry.
type Copy struct {
	Index, Term uint64
	LogTime     state.Time
	Files       []CopiedFile // sorted by name
}

// CopiedFile is one file of a copy.
type CopiedFile struct {
	Name string
	Size int64
}

const (
	backupKept    = 5 * time.Minute // after its last read
	maxBackups    = 2               // each pins files that the state no longer needs
	maxBackupRead = 4 << 20         // bytes per call
)

// BeginCopy fixes the index of a copy. Its files are written in the background.
func (s *backups) BeginCopy(id string) (Copy, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.byID[id] != nil:
		return Copy{}, fmt.Errorf("snapshot %s already exists", id)
	case len(s.byID) >= maxBackups:
		return Copy{}, fmt.Errorf("%w: group %d already has %d snapshots that are being downloaded",
			connectors.ErrOverloaded, s.cfg.Core.Group, maxBackups)
	case !s.consensus.started.Load():
		return Copy{}, fmt.Errorf("%w: %w", connectors.ErrUnavailable, errReplaying)
	}
	dir := filepath.Join(s.cfg.Dir, backupDir, id)
	if err := faultdisk.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return Copy{}, err
	}
	c, err := s.replica.beginCheckpoint(dir)
	if errors.Is(err, errHalted) || errors.Is(err, errReplaying) {
		err = fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
	}
	if err != nil {
		return Copy{}, err
	}
	begun := Copy{Index: c.index, Term: s.consensus.raft.CurrentTerm(), LogTime: c.logTime}
	b := &backup{copy: begun, dir: dir, done: make(chan struct{}), used: time.Now()}
	s.byID[id] = b
	s.consensus.tasks.Go(func() {
		defer close(b.done)
		if b.err = c.awaitFiles(); b.err == nil {
			b.copy.Files, b.err = copiedFiles(dir)
		}
	})
	return begun, nil
}

func copiedFiles(dir string) (files []CopiedFile, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		info, err := e.Info()
		if err != nil {
			return nil, err
		}
		files = append(files, CopiedFile{Name: e.Name(), Size: info.Size()})
	}
	return files, nil
}

// touchBackup returns a backup, or nil, and marks it as used.
func (s *backups) touchBackup(id string) *backup {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.byID[id]
	if b != nil {
		b.used = time.Now()
	}
	return b
}

// AwaitCopy waits until a copy's files are written, and lists them.
func (s *backups) AwaitCopy(ctx context.Context, id string) (Copy, error) {
	b := s.touchBackup(id)
	if b == nil {
		return Copy{}, fmt.Errorf("%w: group %d has no snapshot %s on this node",
			connectors.ErrNotFound, s.cfg.Core.Group, id)
	}
	select {
	case <-b.done:
		return b.copy, b.err
	case <-ctx.Done():
		return Copy{}, ctx.Err()
	}
}

// ReadCopy reads up to 4 MiB of a copy's file, from an offset.
func (s *backups) ReadCopy(ctx context.Context, id, name string, offset int64) ([]byte, error) {
	c, err := s.AwaitCopy(ctx, id)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(c.Files, func(f CopiedFile) bool { return f.Name == name })
	if i < 0 || offset < 0 || offset > c.Files[i].Size {
		return nil, fmt.Errorf("%w: snapshot %s of group %d has no file %s that reaches offset %d",
			connectors.ErrNotFound, id, s.cfg.Core.Group, name, offset)
	}
	f, err := faultdisk.Open(filepath.Join(s.cfg.Dir, backupDir, id, name))
	if err != nil {
		return nil, err
	}
	b := make([]byte, min(maxBackupRead, c.Files[i].Size-offset))
	_, err = io.ReadFull(io.NewSectionReader(f, offset, int64(len(b))), b)
	return b, errors.Join(err, f.Close())
}

// DropCopy deletes a copy, if it exists.
func (s *backups) DropCopy(id string) error {
	b := s.touchBackup(id)
	if b == nil {
		return nil
	}
	<-b.done
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID[id] != b {
		return nil
	}
	delete(s.byID, id)
	return faultdisk.RemoveAll(b.dir)
}

// hasCopyUpTo reports whether a copy made at or before an index is kept.
func (s *backups) hasCopyUpTo(index uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.byID {
		if b.copy.Index <= index {
			return true
		}
	}
	return false
}

// dropUnused deletes the finished copies that were not read for backupKept.
func (s *backups) dropUnused() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, b := range s.byID {
		select {
		case <-b.done:
		default:
			continue
		}
		if time.Since(b.used) > backupKept {
			delete(s.byID, id)
			if err := faultdisk.RemoveAll(b.dir); err != nil {
				s.cfg.Log.Warn("cannot delete an unused snapshot", "id", id, "err", err)
			}
		}
	}
}
