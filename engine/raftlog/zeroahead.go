package raftlog

import "github.com/hashicorp/raft-wal/types"

// zeroingFile is a segment that is appended to. It fills the blocks ahead of small appends with zeros.
//
// A new segment's blocks are only reserved. The first write to such a block changes the file's metadata, and its
// sync then needs another write, or a commit of the file system's journal. A sync of blocks that were written
// before needs neither; see [syncData].
//
// The zeros never touch an append, and are what recovery expects after the last one. So a crash may keep any
// part of them. They end with the reserved space, and take no more of the disk.
type zeroingFile struct {
	types.WritableFile
	size   int64 // reserved
	zeroed int64 // end of the zeros
}

const (
	// zeroBytes are written at once. All replicas write them for the same entry, and more would delay the next one too.
	zeroBytes = 64 << 10
	diskBlock = 4 << 10
	// smallAppend is the most for which zeros pay. Larger appends would only have every block written twice.
	smallAppend = diskBlock
)

var zeros [zeroBytes]byte

// WriteAt implements io.WriterAt, for appends only. The append's sync covers the zeros.
func (f *zeroingFile) WriteAt(b []byte, off int64) (int, error) {
	end := off + int64(len(b))
	if len(b) <= smallAppend && end > f.zeroed && end < f.size {
		// The zeros come first, so that an append which fails for them has left no record.
		limit := min((end+zeroBytes)/diskBlock*diskBlock, f.size)
		if _, err := f.WritableFile.WriteAt(zeros[:limit-end], end); err != nil {
			return 0, err
		}
		f.zeroed = limit
	}
	return f.WritableFile.WriteAt(b, off)
}
