package diskspace

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"syscall"

	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/internal/lib/wait"
)

// ReplicaBytes returns the last measured size of this node's replica of a group, or 0.
func (g *Gauge) ReplicaBytes(group int) int64 { return g.replicaBytes[group].Load() }

// MeasureReplicas keeps [Gauge.ReplicaBytes] up to date until ctx ends. A large replica has many thousands of files,
// so this has its own goroutine.
func (g *Gauge) MeasureReplicas(ctx context.Context) {
	for {
		for id := range g.replicaBytes {
			bytes, err := sumFiles(datadir.GroupDirIn(g.cfg.Dir, id))
			if err != nil {
				g.cfg.Log.Warn("size of a replica is not known", "group", id, "err", err)
				continue
			}
			g.replicaBytes[id].Store(bytes)
		}
		if !wait.Sleep(ctx, sampleEvery) {
			return
		}
	}
}

// sumFiles counts a file once even if it has several names, as those have that a snapshot shares with the state.
func sumFiles(dir string) (bytes int64, err error) {
	seen := map[uint64]bool{}
	err = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil // files come and go while the replica runs
		}
		if err != nil || info.IsDir() {
			return err
		}
		if inode := info.Sys().(*syscall.Stat_t).Ino; !seen[inode] {
			seen[inode] = true
			bytes += info.Size()
		}
		return nil
	})
	return bytes, err
}
