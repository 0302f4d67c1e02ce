package replica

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
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/state"
)

// Slot holds this node's replica of one group, or the reason why there is none, and keeps the
// directories of damaged replicas in quarantine. Only the supervisor fills and empties it.
type Slot struct {
	id  int // of the group
	dir *datadir.Directory

	mu    sync.Mutex // guards state; nothing is called while it is held
	state SlotState
}

// SlotState is what a slot holds at one moment.
type SlotState struct {
	Group           *group.Group // nil: not opened yet, suspended or damaged
	Damage          string       // why the replica's files are not used
	Activity        string       // what is being done to get a voting replica
	Suspended       bool         // the replica is closed because the disk is full
	Disputed        bool         // digests differ without a majority: the files must stay
	Quarantines     int          // since the process started
	LastQuarantines [2]time.Time // of the last two, the older first
}

const (
	maxQuarantined = 2 // directories kept per group, the newest
	reasonFile     = "reason.txt"
	quarantineTime = "20060102T150405.000Z" // ends the name of a quarantined directory
	// quarantineSuspect is how long after a sweep a newly quarantined replica may still have
	// missed its own sweep.
	quarantineSuspect = 24 * time.Hour
)

// GroupID returns the number of the group.
func (s *Slot) GroupID() int { return s.id }

// Group returns the replica, or nil if there is none now.
func (s *Slot) Group() *group.Group {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.Group
}

// LoadState returns a copy of the slot's state.
func (s *Slot) LoadState() SlotState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state
}

// SetGroup puts a replica that was just opened into the slot.
func (s *Slot) SetGroup(g *group.Group) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Group, s.state.Damage, s.state.Activity = g, "", ""
	s.state.Suspended = false
}

// ClearState empties the slot of a group that has moved away. Only the count of quarantines stays.
func (s *Slot) ClearState() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state = SlotState{Quarantines: s.state.Quarantines}
}

// MarkDamaged takes the replica out of the slot, and records why.
func (s *Slot) MarkDamaged(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Group, s.state.Damage, s.state.Activity = nil, err.Error(), "asking the other members"
	s.state.Suspended = false
}

// MarkSuspended takes a closed replica out of the slot. Its files are intact, and will be opened again.
func (s *Slot) MarkSuspended() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Group, s.state.Suspended = nil, true
}

// MarkDisputed records that nobody can tell which replica is right, so this one's files must stay.
func (s *Slot) MarkDisputed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Disputed = true
}

// SetActivity records what is being done to get a voting replica, and reports whether that is news.
func (s *Slot) SetActivity(activity string) (changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed = s.state.Activity != activity
	s.state.Activity = activity
	return changed
}

// LoadRecord returns the replica's entry in node.json.
// A node that is no member yet has only vacant slots.
func (s *Slot) LoadRecord() datadir.ReplicaRecord {
	if records := s.dir.Identity().Replicas; s.id < len(records) {
		return records[s.id]
	}
	return datadir.ReplicaRecord{Vacant: true}
}

// SaveRecord replaces the replica's entry in node.json.
func (s *Slot) SaveRecord(record datadir.ReplicaRecord) error {
	return s.dir.UpdateIdentity(func(id *datadir.Identity) error {
		id.Replicas[s.id] = record
		return nil
	})
}

// ReplicaID returns the name of the slot's current replica.
func (s *Slot) ReplicaID() string {
	return datadir.ReplicaID(s.dir.Identity().Node, s.LoadRecord().Generation)
}

// DeleteFiles deletes what a vacant slot has on disk, also in quarantine, where no erasure would reach it any more.
func (s *Slot) DeleteFiles() error {
	dirs, err := s.listQuarantined()
	for _, dir := range append(dirs, s.dir.GroupDir(s.id)) {
		err = errors.Join(err, faultdisk.RemoveAll(dir))
	}
	if err = errors.Join(err, faultdisk.SyncDir(s.dir.Path())); err != nil {
		return fmt.Errorf("group %d: delete the replica that has moved away: %w", s.id, err)
	}
	return nil
}

// QuarantineFiles moves the replica's files, if any, into quarantine with a note of the
// reason, and deletes the oldest directories there.
func (s *Slot) QuarantineFiles(now time.Time) (moved string, err error) {
	from := s.dir.GroupDir(s.id)
	if _, err := os.Stat(from); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	parent := filepath.Join(s.dir.Path(), datadir.QuarantineDir)
	if err := raftlog.MakeDir(parent); err != nil {
		return "", fmt.Errorf("quarantine: %w", err)
	}
	moved = filepath.Join(parent, fmt.Sprintf("group-%d-%s", s.id, now.UTC().Format(quarantineTime)))
	reason := fmt.Sprintf("replica %s, set aside %s\n%s\n", s.ReplicaID(), now.UTC().Format(time.RFC3339), s.LoadState().Damage)
	if err := errors.Join(faultdisk.Rename(from, moved), os.WriteFile(filepath.Join(moved, reasonFile), []byte(reason), 0o644),
		faultdisk.SyncDir(parent), faultdisk.SyncDir(s.dir.Path())); err != nil {
		return "", fmt.Errorf("quarantine: %w", err)
	}
	s.mu.Lock()
	s.state.Quarantines++
	s.state.LastQuarantines = [2]time.Time{s.state.LastQuarantines[1], time.Now()}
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
func (s *Slot) listQuarantined() ([]string, error) {
	dirs, err := filepath.Glob(filepath.Join(s.dir.Path(), datadir.QuarantineDir, fmt.Sprintf("group-%d-*", s.id)))
	if err != nil {
		return nil, fmt.Errorf("quarantine: %w", err)
	}
	slices.Sort(dirs)
	return dirs, nil
}

// CheckErasedRemains reports whether a quarantined directory may still hold erased data. With
// remove it deletes all of the group's instead.
func (s *Slot) CheckErasedRemains(swept state.Time, remove bool) (bool, error) {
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
