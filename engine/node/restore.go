package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/raftlog"
)

// Restore creates a node's data directory from a snapshot, offline: a new identity and, for
// each group, an initial state (a seed) that differs from the snapshot only in the group's own
// row. The nodes restored from one snapshot then form a cluster as new nodes do.
//
// The directory is built under a temporary name and renamed. After a failure the temporary
// directory stays as a marker.
func Restore(ctx context.Context, cfg Config, r RestoreOptions) error {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return err
	}
	if len(r.Parts) != cfg.Groups {
		return fmt.Errorf("%d groups in the snapshot, %d in the configuration", len(r.Parts), cfg.Groups)
	}
	if entries, err := os.ReadDir(cfg.Dir); err == nil && len(entries) > 0 {
		return fmt.Errorf("%w: %s holds a node already; name an empty or new directory", ErrForeign, cfg.Dir)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("data directory %w", err)
	}
	partial := cfg.Dir + PartialSuffix
	if err := makeEmptyDir(partial); err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	cfg.maxLevel = cmp.Or(r.MaxLevel, cfg.maxLevel)
	id := cfg.newIdentity()
	id.Incarnation, id.Snapshot = r.Incarnation, r.Snapshot
	id.restoreOrigin(r.Origin)
	if err := cfg.checkSharding(id.ClusterID); err != nil {
		return fmt.Errorf("the snapshot does not fit: %w", err)
	}
	for g, p := range r.Parts {
		seed, err := cfg.makeSeed(ctx, partial, g, func(to string) error { return r.Extract(g, to) }, &group.SeedConfig{
			Core: cfg.coreConfig(g, r.Incarnation, id.sharding()), Lanes: core.LanesContinue, Index: p.Index, Term: p.Term, GoLive: r.GoLive})
		if err != nil {
			return errors.Join(err, makeEmptyDir(partial))
		}
		if r.GoLive && seed.OutboxRecords > 0 {
			cfg.Log.Warn("the live cluster will deliver records from before the snapshot; to avoid that, save another when the outbox is empty", "group", g, "records", seed.OutboxRecords)
		}
	}
	if err := writeIdentity(filepath.Join(partial, identityFile), id); err != nil {
		return err
	}
	if err := os.Remove(cfg.Dir); err != nil && !errors.Is(err, fs.ErrNotExist) { // it is empty
		return fmt.Errorf("data directory %w", err)
	}
	return errors.Join(os.Rename(partial, cfg.Dir), raftlog.SyncDir(filepath.Dir(filepath.Clean(cfg.Dir))))
}

// RestoreOptions describes the snapshot that [Restore] reads.
type RestoreOptions struct {
	Incarnation uint64
	Snapshot    string // identifies the snapshot; the same on all nodes
	Origin      string // of the cluster that was saved, if it has one
	MaxLevel    uint64 // a state of a higher feature level is a [core.UnknownLevel]. 0: this build's
	Parts       []RestorePart
	GoLive      bool // the snapshot is of the replay clock, and the configuration of the wall clock
	// Extract copies the files of a group's state into an empty directory.
	Extract func(group int, to string) error
}

// RestorePart is one group's state in a snapshot.
type RestorePart struct {
	Index, Term uint64
}

// PartialSuffix ends the name of a data directory while it is being built.
const PartialSuffix = ".partial"

// makeEmptyDir creates a directory, or empties it without removing it.
func makeEmptyDir(dir string) error {
	if err := raftlog.MakeDir(dir); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

// makeSeed builds a group's seed from the state that copyState puts into an empty directory.
func (c *Config) makeSeed(ctx context.Context, partial string, g int, copyState func(to string) error, s *group.SeedConfig) (group.SeedInfo, error) {
	s.Dir = (&directory{path: partial}).groupDir(g)
	s.From = filepath.Join(partial, "work")
	if err := errors.Join(os.RemoveAll(s.From), os.RemoveAll(s.Dir), os.MkdirAll(s.Dir, 0o700), os.Mkdir(s.From, 0o700)); err != nil {
		return group.SeedInfo{}, fmt.Errorf("data directory %w", err)
	}
	if err := copyState(s.From); err != nil {
		return group.SeedInfo{}, fmt.Errorf("group %d: copy state: %w", g, err)
	}
	s.OpenStore = c.storeOpener(g)
	return group.MakeSeed(ctx, *s)
}

// SeedDir returns the directory of a restored replica's initial state, which exists until the
// replica is first opened.
func (r *OfflineReplica) SeedDir() (dir string, ok bool) { return group.SeedState(r.Dir) }
