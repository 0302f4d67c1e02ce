package restore

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/backup"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node"
	"anabranch.dev/state"
)

// Workspace is an archive, with a folder to replay it in. All fields are required.
type Workspace struct {
	Reader  *archive.Reader
	Catalog *archive.Catalog
	// Node supplies the plan, the stores and their memory. Shards, groups, clock and lateness are each snapshot's own.
	Node node.Config
	// Dir is an empty folder. The caller removes it, since it may hold people who were erased.
	Dir string
	// Progress is told often what is being done, as by fmt.Printf.
	Progress func(format string, args ...any)
}

// deriveNodeConfig returns the node's configuration as it was for a snapshot.
func (w *Workspace) deriveNodeConfig(s *archive.Snapshot) *node.Config {
	cfg := w.Node
	cfg.Shards, cfg.Groups, cfg.Clock, cfg.Lateness = s.Shards, len(s.Groups), s.Clock, s.Lateness
	return new(cfg.WithDefaults())
}

func (w *Workspace) openSource(timeline *archive.Timeline) replay.Source {
	return replay.Source{Reader: w.Reader, Catalog: w.Catalog, Timeline: timeline, Codec: w.Node.Codec}
}

func (w *Workspace) stateDir(g int) string { return backup.GroupDir(filepath.Join(w.Dir, "state"), g) }

// checkSnapshot refuses a snapshot that this program cannot replay.
func (w *Workspace) checkSnapshot(s *archive.Snapshot) error {
	switch {
	case s.Topology != w.Node.Plan.Name:
		return fmt.Errorf("the archive was written by the topology %s, but this program runs %s",
			s.Topology, w.Node.Plan.Name)
	case s.FeatureLevel > core.Level:
		return fmt.Errorf("the archive is at feature level %d, but this build supports only up to %d; use version %s",
			s.FeatureLevel, core.Level, s.Program)
	}
	return nil
}

// downloadSnapshot replaces the states in the folder.
func (w *Workspace) downloadSnapshot(ctx context.Context, s *archive.Snapshot) error {
	if err := w.checkSnapshot(s); err != nil {
		return err
	}
	for g, part := range s.Groups {
		w.Progress("downloading group %d of the snapshot of %s, %d MiB in total", g, s.Time, s.Bytes()>>20)
		if err := os.RemoveAll(w.stateDir(g)); err != nil {
			return err
		}
		if err := w.Reader.DownloadGroup(ctx, part, w.stateDir(g)); err != nil {
			return err
		}
	}
	return nil
}

// useSnapshot downloads a snapshot, and keeps all of its groups open while use runs.
func (w *Workspace) useSnapshot(ctx context.Context, s *archive.Snapshot, use func(*replay.Replay, []group.Store) error) error {
	if err := w.downloadSnapshot(ctx, s); err != nil {
		return err
	}
	cfg := w.deriveNodeConfig(s)
	sharding, err := node.FindSharding(cfg, s.Origin)
	if err != nil {
		return err
	}
	var groups []replay.Group
	var stores []group.Store
	// A store is open only during a call, so each group's call opens the next.
	var openFrom func(g int) error
	openFrom = func(g int) error {
		if g == len(s.Groups) {
			r, err := replay.New(groups)
			if err != nil {
				return err
			}
			return use(r, stores)
		}
		coreConfig := cfg.CoreConfig(g, s.Timeline.Incarnation, sharding)
		return group.UseSaved(coreConfig, cfg.StoreOpener(g), w.stateDir(g), func(_ *core.Core, store group.Store) error {
			view := func() (state.Reader, error) { return store.View(ctx) }
			groups = append(groups, replay.Group{Config: coreConfig, Store: store, View: view, Index: s.Groups[g].Index})
			stores = append(stores, store)
			return openFrom(g + 1)
		})
	}
	return openFrom(0)
}
