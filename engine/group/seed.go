package group

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/lib/stored"
	"anabranch.dev/state"
)

// A seed is the initial state of a group in a new incarnation, with the index and term
// that count as its last entry's. It stays in the group's directory until the group is
// first opened with its voters known, and then becomes an ordinary snapshot.
const (
	seedDir   = "seed"
	seedFile  = "seed.json"
	seedState = "state"
)

type seed struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
}

var seedFormat = stored.Format{VersionMember: "version", Version: 1, First: 1}

// SeedConfig is the input of [MakeSeed].
type SeedConfig struct {
	Core      core.Config // of the new incarnation
	OpenStore func(dir string, copy bool) (Store, error)
	// From holds the files of a state, or none. They are changed and moved away.
	From string
	// Dir is the group's directory in the new incarnation.
	Dir   string
	Lanes core.LaneMode
	// Replay applies what the state lacks, and returns the index and term of the
	// last entry that counts. Nil: the state is at Index, of Term.
	Replay      func(c *core.Core, applied uint64) (index, term uint64, err error)
	Index, Term uint64
	GoLive      bool // the state is of the replay clock, and Core of the wall clock
}

// SeedInfo describes a seed.
type SeedInfo struct {
	Index, Term   uint64 // of the entry that the seed counts as
	LogTime       state.Time
	OutboxRecords int // not known to be in Kafka
	LaneMessages  int // not known to be applied by other groups
	// Placements is where the group believes all shards to be.
	Placements []core.Placement
}

// MakeSeed makes a group's seed in an empty directory.
func MakeSeed(ctx context.Context, s SeedConfig) (out SeedInfo, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("group %d: create the state of the new incarnation: %w", s.Core.Group, err)
		}
	}()
	err = UseSaved(s.Core, s.OpenStore, s.From, func(c *core.Core, store Store) error {
		return s.writeState(ctx, c, store, &out)
	})
	if err != nil {
		return out, err
	}
	text, err := seedFormat.Write(seed{out.Index, out.Term}, nil)
	if err != nil {
		return out, err
	}
	dir := filepath.Join(s.Dir, seedDir)
	return out, errors.Join(writeSynced(filepath.Join(dir, seedFile), text.MarshalCompact()), faultdisk.SyncDir(dir), faultdisk.SyncDir(s.Dir), faultdisk.RemoveAll(s.From))
}

// writeState brings the state to the start of the new incarnation and checkpoints it.
func (s *SeedConfig) writeState(ctx context.Context, c *core.Core, store Store, out *SeedInfo) (err error) {
	index, term := s.Index, s.Term
	if s.Replay != nil {
		if index, term, err = s.Replay(c, store.Applied()); err != nil {
			return err
		}
	}
	// Beginning the incarnation counts as one more entry, of a later term. So a seed made from
	// a longer log is ahead, and two made from the same log are equal.
	out.Index, out.Term = max(index, store.Applied())+1, term+1
	out.LogTime = c.LogTime()
	out.OutboxRecords, _ = c.OutboxDepth()
	c.VisitPendingMessages(func(l core.LaneOut) bool {
		if l.Message.Kind != core.KindWatermark {
			out.LaneMessages++
		}
		return true
	})
	out.Placements = c.Placements()
	if s.GoLive {
		c.GoLive(out.Index)
		out.Index++
	}
	c.BeginIncarnation(out.Index, s.Lanes)
	dir := filepath.Join(s.Dir, seedDir)
	if err := faultdisk.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	wait, err := store.BeginCheckpoint(filepath.Join(dir, seedState))
	if err != nil {
		return err
	}
	if _, err := wait(ctx); err != nil {
		return err
	}
	return store.Scrub(ctx, 0) // verifies the copied state against its digests
}

func writeSynced(path string, b []byte) error {
	return stored.WriteFile(faultdisk.OpenFile, path, b, os.O_TRUNC, 0o666)
}

// installSeed turns the seed, if any, into the group's first snapshot. A crash leaves the
// seed, or both: the files are linked.
func (d *storage) installSeed() error {
	dir := filepath.Join(d.cfg.Dir, seedDir)
	b, err := faultdisk.ReadFile(filepath.Join(dir, seedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if index, _ := d.snapshots.Newest(); index > 0 {
		return faultdisk.RemoveAll(dir)
	}
	var s seed
	if _, err := seedFormat.Read(b, &s); err != nil {
		return fmt.Errorf("%s: %w", filepath.Join(seedDir, seedFile), err)
	}
	if len(d.cfg.Voters) == 0 {
		return fmt.Errorf("the directory has the state of a new incarnation, "+
			"but replica %s is not one of its founding replicas", d.cfg.Replica)
	}
	k, err := d.snapshots.Create(1, s.Index, s.Term, initialConfiguration(d.cfg.Voters), s.Index, nil)
	if err != nil {
		return err
	}
	sink := k.(*raftlog.Sink) // of raftlog.Snapshots
	if err := raftlog.CopyState(filepath.Join(dir, seedState), sink.Dir()); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return err
	}
	return faultdisk.RemoveAll(dir)
}

// SeedState returns the directory of the seed's state, and whether the group has a seed.
func SeedState(dir string) (state string, ok bool) {
	_, err := os.Stat(filepath.Join(dir, seedDir, seedFile))
	return filepath.Join(dir, seedDir, seedState), err == nil
}
