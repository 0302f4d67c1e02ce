package reclaim

import (
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// canShrink reports whether a file has no other name, and is on a file system that is known to keep a deleted file
// out of sight while it is open. NFS, for one, renames it, and its directory could not be removed.
// A disk that is nearly full needs the space at once.
func canShrink(name string, info fs.FileInfo) bool {
	var disk unix.Statfs_t
	if countNames(info) != 1 || unix.Statfs(name, &disk) != nil {
		return false
	}
	hasRoom := disk.Bavail*uint64(disk.Bsize) > maxHeldBytes
	return hasRoom && (disk.Type == unix.EXT4_SUPER_MAGIC || disk.Type == unix.XFS_SUPER_MAGIC)
}

// isAbandoned reports whether a file has no name, and is open nowhere else. A snapshot may still be
// on its way to a follower when it is deleted. The kernel grants a write lease only to a file's sole user.
func isAbandoned(f *os.File) bool {
	info, err := f.Stat()
	if err != nil || countNames(info) != 0 {
		return false
	}
	if _, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_WRLCK); err != nil {
		return false
	}
	_, err = unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_UNLCK)
	return err == nil
}

func countNames(info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Nlink) }
