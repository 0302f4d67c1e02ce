package raftlog

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
)

// Another version of raft-wal might return other types, whose files would be synced in full without notice.
func TestDataSyncReachesCreatedAndOpenedFiles(t *testing.T) {
	disk, dir := dataFS{fs.New()}, t.TempDir()
	created, err := disk.Create(dir, "f", diskBlock)
	if err != nil {
		t.Fatal(err)
	}
	opened, err := disk.OpenWriter(dir, "f")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range []types.WritableFile{created, opened} {
		if _, ok := f.(*dataFile); !ok {
			t.Errorf("file is a %T; want a dataFile", f)
		}
		if err := errors.Join(f.Sync(), f.Sync(), f.Close()); err != nil {
			t.Error(err)
		}
		if f.Sync() == nil {
			t.Error("Sync of a closed file = nil")
		}
	}
}
