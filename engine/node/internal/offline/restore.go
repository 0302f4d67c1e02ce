package offline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/state"
)

// Restore creates a node's data directory from a snapshot, offline: a new identity and, for
// each group that it is to hold, an initial state (a seed) that differs from the snapshot only in the group's own
// row, or that has its shards from several groups of the snapshot; see [core.Regrouping]. The nodes
// restored from one snapshot then form a cluster as new nodes do.
//
// The directory is built under a temporary name and renamed. After a failure the temporary
// directory stays as a marker.
func Restore(ctx context.Context, cfg config.Config, r RestoreOptions) error {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return err
	}
	if len(r.Parts) != cfg.Groups && !r.Regroup || len(r.Parts) == 0 {
		return fmt.Errorf("the number of groups must match: %d groups in the snapshot, %d in the configuration",
			len(r.Parts), cfg.Groups)
	}
	if entries, err := os.ReadDir(cfg.Dir); err == nil && len(entries) > 0 {
		return fmt.Errorf("%w: %s already contains a node's data; specify an empty or new directory",
			datadir.ErrForeign, cfg.Dir)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("data directory %w", err)
	}
	partial := cfg.Dir + PartialSuffix
	if err := makeEmptyDir(partial); err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	cfg.MaxLevel = cmp.Or(r.MaxLevel, cfg.MaxLevel)
	id := datadir.NewIdentity(&cfg)
	id.Incarnation, id.Snapshot = r.Incarnation, r.Snapshot
	id.RestoreOrigin(r.Origin)
	if err := datadir.CheckSharding(&cfg, id.ClusterID); err != nil {
		return fmt.Errorf("the snapshot is incompatible with this node: %w", err)
	}
	id.Unseeded = maskUnseededGroups(&cfg)
	if err := (&restorer{r, cfg, id.Sharding(), partial}).makeSeeds(ctx, foundingGroups(&cfg)); err != nil {
		return errors.Join(err, makeEmptyDir(partial))
	}
	if err := datadir.WriteIdentity(filepath.Join(partial, datadir.IdentityFile), id); err != nil {
		return err
	}
	if err := os.Remove(cfg.Dir); err != nil && !errors.Is(err, fs.ErrNotExist) { // it is empty
		return fmt.Errorf("data directory %w", err)
	}
	return errors.Join(os.Rename(partial, cfg.Dir), faultdisk.SyncDir(filepath.Dir(filepath.Clean(cfg.Dir))))
}

// restorer makes the seeds of a restore.
type restorer struct {
	RestoreOptions
	cfg      config.Config
	sharding state.Sharding
	partial  string // the data directory that is being built
}

// makeSeeds makes the seeds of some groups, and reads no other group of the snapshot unless it regroups.
func (r *restorer) makeSeeds(ctx context.Context, groups []int) error {
	if len(r.Parts) != r.cfg.Groups {
		return r.regroup(ctx, groups)
	}
	for _, g := range groups {
		seed := &group.SeedConfig{Index: r.Parts[g].Index, Term: r.Parts[g].Term}
		if err := r.makeSeed(ctx, g, func(to string) error { return r.Extract(g, to) }, seed); err != nil {
			return err
		}
	}
	return nil
}

func (r *restorer) makeSeed(ctx context.Context, g int, copyState func(to string) error, s *group.SeedConfig) error {
	s.Core, s.Lanes, s.GoLive = r.cfg.CoreConfig(g, r.Incarnation, r.sharding), core.LanesContinue, r.GoLive
	seed, err := buildSeed(ctx, &r.cfg, r.partial, g, copyState, s)
	switch {
	case err != nil || seed.OutboxRecords == 0:
	case r.GoLive:
		r.cfg.Log.Warn("the live cluster will deliver records from before the snapshot; "+
			"to avoid that, save another snapshot when the outbox is empty", "group", g, "records", seed.OutboxRecords)
	case len(r.Parts) != r.cfg.Groups:
		r.cfg.Log.Warn("the snapshot has undelivered records; "+
			"any that the old cluster delivered later will be delivered again, with the same ids",
			"group", g, "records", seed.OutboxRecords)
	}
	return err
}

// RestoreOptions describes the snapshot that [Restore] reads.
type RestoreOptions struct {
	Incarnation uint64
	Snapshot    string // identifies the snapshot; the same on all nodes
	Origin      string // of the cluster that was saved, if it has one
	MaxLevel    uint64 // a state of a higher feature level is a [core.UnknownLevel]. 0: this build's
	Parts       []RestorePart
	GoLive      bool // the snapshot is of the replay clock, and the configuration of the wall clock
	Regroup     bool // the snapshot may have another number of groups than the configuration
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

// buildSeed builds a group's seed from the state that copyState puts into an empty directory.
func buildSeed(ctx context.Context, c *config.Config, partial string, g int, copyState func(to string) error, s *group.SeedConfig) (group.SeedInfo, error) {
	s.Dir = datadir.GroupDirIn(partial, g)
	s.From = filepath.Join(partial, "work")
	if err := errors.Join(os.RemoveAll(s.From), os.RemoveAll(s.Dir), os.MkdirAll(s.Dir, 0o700), os.Mkdir(s.From, 0o700)); err != nil {
		return group.SeedInfo{}, fmt.Errorf("data directory %w", err)
	}
	if err := copyState(s.From); err != nil {
		return group.SeedInfo{}, fmt.Errorf("group %d: copy state: %w", g, err)
	}
	s.OpenStore = c.StoreOpener(g)
	return group.MakeSeed(ctx, *s)
}

// SeedDir returns the directory of a restored replica's initial state, which exists until the
// replica is first opened.
func (r *Replica) SeedDir() (dir string, ok bool) { return group.SeedState(r.Dir) }

// foundingGroups returns the groups that a restore gives this node. Nodes are restored without hearing of each
// other, so the groups are dealt in turn to the addresses to join. A node that can't tell its own gets all.
func foundingGroups(c *config.Config) (groups []int) {
	own := slices.Index(c.Join, c.OwnPeer())
	for g := range c.Groups {
		dealt := own < 0 || c.ReplicationFactor == 0
		for replica := 0; replica < c.ReplicationFactor && !dealt; replica++ {
			dealt = (g*c.ReplicationFactor+replica)%len(c.Join) == own
		}
		if dealt {
			groups = append(groups, g)
		}
	}
	return groups
}

// maskUnseededGroups returns a bit for each group that is not among [foundingGroups].
func maskUnseededGroups(c *config.Config) (bits uint64) {
	seeded := foundingGroups(c)
	for g := range c.Groups {
		if !slices.Contains(seeded, g) {
			bits |= 1 << g
		}
	}
	return bits
}
