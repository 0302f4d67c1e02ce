package raftlog

import (
	"os"
	"sync/atomic"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
)

// dataFS is raft-wal's file system, whose files are synced by [syncData].
type dataFS struct{ *fs.FS }

// Create implements types.VFS.
func (d dataFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	return wrapDataFile(d.FS.Create(dir, name, size))
}

// OpenWriter implements types.VFS.
func (d dataFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	return wrapDataFile(d.FS.OpenWriter(dir, name))
}

func wrapDataFile(f types.WritableFile, err error) (types.WritableFile, error) {
	if err != nil {
		return nil, err
	}
	switch file := f.(type) {
	case *fs.File:
		return &dataFile{WritableFile: f, file: &file.File}, nil
	case *os.File:
		return &dataFile{WritableFile: f, file: file}, nil
	}
	return f, nil
}

type dataFile struct {
	types.WritableFile
	file   *os.File
	synced atomic.Bool
}

// Sync implements types.WritableFile. The first is raft-wal's, which also syncs the directory of a new file.
func (f *dataFile) Sync() error {
	if f.synced.Load() {
		return syncData(f.file)
	}
	err := f.WritableFile.Sync()
	f.synced.Store(err == nil)
	return err
}
