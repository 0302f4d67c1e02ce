package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/testing/faultdisk"
	"anabranch.dev/state"
)

// slot holds this node's replica of one group, or the reason why there is none, and keeps the
// directories of damaged replicas in quarantine. Only the supervisor fills and empties it.
type slot struct {
	id  int // of the group
	dir *directory

	mu    sync.Mutex // guards state; nothing is called while it is held
	state slotState
}

type slotState struct {
	group           *group.Group // nil: not opened yet, or damaged
	damage          string       // why the replica's files are not used
	activity        string       // what is being done to get a voting replica
	disputed        bool         // digests differ without a majority: the files must stay
	quarantines     int          // since the process started
	lastQuarantines [2]time.Time // of the last two, the older first
}

const (
	maxQuarantined = 2 // directories kept per group, the newest
	reasonFile     = "reason.txt"
	quarantineTime = "20060102T150405.000Z" // ends the name of a quarantined directory
	// quarantineSuspect is how long after a sweep a newly quarantined replica may still have
	// missed its own sweep.
	quarantineSuspect = 24 * time.Hour
)

func (s *slot) group() *group.Group {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.group
}

func (s *slot) loadState() slotState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state
}

func (s *slot) setGroup(g *group.Group) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.group, s.state.damage, s.state.activity = g, "", ""
}

func (s *slot) clearState() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state = slotState{quarantines: s.state.quarantines}
}

func (s *slot) markDamaged(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.group, s.state.damage, s.state.activity = nil, err.Error(), "asking the other members"
}

func (s *slot) markDisputed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.disputed = true
}

func (s *slot) setActivity(activity string) (changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed = s.state.activity != activity
	s.state.activity = activity
	return changed
}

// loadRecord returns the replica's entry in node.json.
// A node that is no member yet has only vacant slots.
func (s *slot) loadRecord() replicaRecord {
	if records := s.dir.identity().Replicas; s.id < len(records) {
		return records[s.id]
	}
	return replicaRecord{Vacant: true}
}

func (s *slot) saveRecord(record replicaRecord) error {
	return s.dir.updateIdentity(func(id *identity) error {
		id.Replicas[s.id] = record
		return nil
	})
}

func (s *slot) replicaID() string { return replicaID(s.dir.identity().Node, s.loadRecord().Generation) }

// deleteFiles deletes what a vacant slot has on disk, also in quarantine, where no erasure would reach it any more.
func (s *slot) deleteFiles() error {
	dirs, err := s.listQuarantined()
	for _, dir := range append(dirs, s.dir.groupDir(s.id)) {
		err = errors.Join(err, faultdisk.RemoveAll(dir))
	}
	if err = errors.Join(err, raftlog.SyncDir(s.dir.path)); err != nil {
		return fmt.Errorf("group %d: delete the replica that has moved away: %w", s.id, err)
	}
	return nil
}

// quarantineFiles moves the replica's files, if any, into quarantine with a note of the
// reason, and deletes the oldest directories there.
func (s *slot) quarantineFiles(now time.Time) (moved string, err error) {
	from := s.dir.groupDir(s.id)
	if _, err := os.Stat(from); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	parent := filepath.Join(s.dir.path, quarantineDir)
	if err := raftlog.MakeDir(parent); err != nil {
		return "", fmt.Errorf("quarantine: %w", err)
	}
	moved = filepath.Join(parent, fmt.Sprintf("group-%d-%s", s.id, now.UTC().Format(quarantineTime)))
	reason := fmt.Sprintf("replica %s, set aside %s\n%s\n", s.replicaID(), now.UTC().Format(time.RFC3339), s.loadState().damage)
	if err := errors.Join(faultdisk.Rename(from, moved), os.WriteFile(filepath.Join(moved, reasonFile), []byte(reason), 0o644),
		raftlog.SyncDir(parent), raftlog.SyncDir(s.dir.path)); err != nil {
		return "", fmt.Errorf("quarantine: %w", err)
	}
	s.mu.Lock()
	s.state.quarantines++
	s.state.lastQuarantines = [2]time.Time{s.state.lastQuarantines[1], time.Now()}
	s.mu.Unlock()
	old, err := s.listQuarantined()
	if err != nil {
		return "", err
	}
	for _, dir := range old[:max(0, len(old)-maxQuarantined)] {
		if err := faultdisk.RemoveAll(dir); err != nil {
			return "", fmt.Errorf("quarantine: %w", err)
		}
	}
	return moved, nil
}

// listQuarantined returns the group's quarantined directories, the oldest first.
func (s *slot) listQuarantined() ([]string, error) {
	dirs, err := filepath.Glob(filepath.Join(s.dir.path, quarantineDir, fmt.Sprintf("group-%d-*", s.id)))
	if err != nil {
		return nil, fmt.Errorf("quarantine: %w", err)
	}
	slices.Sort(dirs)
	return dirs, nil
}

// checkErasedRemains reports whether a quarantined directory may still hold erased data. With
// remove it deletes all of the group's instead.
func (s *slot) checkErasedRemains(swept state.Time, remove bool) (bool, error) {
	dirs, err := s.listQuarantined()
	if err != nil {
		return false, err
	}
	if remove {
		var errs []error
		for _, dir := range dirs {
			errs = append(errs, os.RemoveAll(dir))
		}
		return false, errors.Join(errs...)
	}
	for _, dir := range dirs {
		_, stamp, _ := strings.Cut(filepath.Base(dir), fmt.Sprintf("group-%d-", s.id))
		moved, err := time.Parse(quarantineTime, stamp)
		if err != nil || moved.Before(swept.Wall().Add(quarantineSuspect)) {
			return true, nil
		}
	}
	return false, nil
}
