package pebblestate

import (
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// startWriteback has the kernel begin to write a part of a file, and does not wait for the disk.
func startWriteback(f vfs.File, from, bytes int64) {
	if fd := f.Fd(); fd != vfs.InvalidFd {
		_ = unix.SyncFileRange(int(fd), from, bytes, unix.SYNC_FILE_RANGE_WRITE) // only a hint: the file's sync reports any fault
	}
}
