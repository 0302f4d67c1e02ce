//go:build !faults

package raftlog

import (
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"
)

// newFS and newMeta return the real disk. The faults build tag replaces them.
func newFS() types.VFS { return dataFS{fs.New()} }

func newMeta() types.MetaStore { return &metadb.BoltMetaDB{} }
