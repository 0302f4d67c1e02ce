package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/backup"
	"anabranch.dev/engine/group"
)

// saveBackup writes the closed states of the workspace to the backup's folder.
func (r *restorer) saveBackup(ctx context.Context) (*backup.Manifest, error) {
	local := &localSnapshot{snapshot: r.saved, dir: filepath.Join(r.Dir, "checkpoint"), buffer: make([]byte, 4<<20)}
	if err := os.Mkdir(local.dir, 0o700); err != nil {
		return nil, err
	}
	cfg := r.deriveNodeConfig(r.Snapshot)
	for g := range r.saved.Parts {
		r.Progress("rewriting the files of group %d", g)
		err := group.CheckpointSaved(ctx, cfg.StoreOpener(g), r.stateDir(g), backup.GroupDir(local.dir, g), r.hasErased)
		if err != nil {
			return nil, fmt.Errorf("group %d: %w", g, err)
		}
	}
	progress := func(done, total int64) { r.Progress("writing the backup: %d of %d MiB", done>>20, total>>20) }
	return backup.Saver{Dir: r.BackupDir, From: local, Progress: progress}.Save(ctx)
}

// localSnapshot implements [connectors.Snapshots] for files on this disk, so that backups have only one writer.
type localSnapshot struct {
	snapshot connectors.Snapshot // without files
	dir      string
	buffer   []byte
}

func (l *localSnapshot) TakeSnapshot(context.Context) (connectors.Snapshot, error) {
	return l.snapshot, nil
}

func (l *localSnapshot) DescribeSnapshot(context.Context, string) (connectors.Snapshot, error) {
	described := l.snapshot
	described.Parts = nil
	for _, part := range l.snapshot.Parts {
		entries, err := os.ReadDir(backup.GroupDir(l.dir, part.Group))
		if err != nil {
			return described, err
		}
		for _, entry := range entries {
			info, err := entry.Info()
			if err != nil {
				return described, err
			}
			part.Files = append(part.Files, connectors.SnapshotFile{Name: entry.Name(), Size: info.Size()})
		}
		described.Parts = append(described.Parts, part)
	}
	return described, nil
}

func (l *localSnapshot) ReadSnapshot(ctx context.Context, _ string, g int, name string, offset int64) ([]byte, error) {
	file, err := os.Open(filepath.Join(backup.GroupDir(l.dir, g), name))
	if err != nil {
		return nil, err
	}
	n, err := file.ReadAt(l.buffer, offset)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return l.buffer[:n], errors.Join(err, file.Close(), ctx.Err())
}

func (l *localSnapshot) DropSnapshot(context.Context, string) error { return os.RemoveAll(l.dir) }
