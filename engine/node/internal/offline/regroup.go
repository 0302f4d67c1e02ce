package offline

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/state"
)

// regroup makes seeds from a snapshot of another number of groups. It first reads every old group:
// a new one needs the clocks of all, and none may have been saved with a message under way.
func (r *restorer) regroup(ctx context.Context, groups []int) error {
	old := &savedGroups{ctx: ctx, restorer: *r, dir: filepath.Join(r.partial, "old"), copied: -1}
	old.cfg.Groups = len(r.Parts)
	if r.GoLive {
		old.cfg.Clock = config.ClockReplay
	}
	var regrouping core.Regrouping
	var term uint64
	paused := true
	addGroup := func(c *core.Core, _ state.Reader) error {
		paused = paused && c.IsPaused()
		return regrouping.AddGroup(c)
	}
	for g, p := range r.Parts {
		if err := old.ReadGroup(g, addGroup); err != nil {
			return fmt.Errorf("group %d of the snapshot: %w", g, err)
		}
		term = max(term, p.Term)
	}
	if !paused && old.cfg.Clock == config.ClockWall {
		r.cfg.Log.Warn("the cluster was not paused when it was saved; " +
			"input that it has processed since will be processed again")
	}
	fill := func(c *core.Core, _ uint64) (uint64, uint64, error) {
		index, err := regrouping.FillGroup(c, old)
		return index, term, err
	}
	for _, g := range groups {
		if err := r.makeSeed(ctx, g, func(string) error { return nil }, &group.SeedConfig{Replay: fill}); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(old.dir); err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	return nil
}

// savedGroups implements [core.OldGroups]. It keeps a copy of one group of the snapshot at a time, so a
// node needs room for its own groups and the largest old one.
type savedGroups struct {
	restorer // with the snapshot's groups and clock
	ctx      context.Context
	dir      string
	copied   int // the group in dir, or -1
}

func (s *savedGroups) ReadGroup(g int, read func(*core.Core, state.Reader) error) error {
	if s.copied != g {
		if err := makeEmptyDir(s.dir); err != nil {
			return fmt.Errorf("data directory %w", err)
		}
		if err := s.Extract(g, s.dir); err != nil {
			return fmt.Errorf("copy state: %w", err)
		}
		s.copied = g
	}
	return group.ReadSaved(s.ctx, s.cfg.CoreConfig(g, s.Incarnation, s.sharding), s.cfg.StoreOpener(g), s.dir, read)
}
