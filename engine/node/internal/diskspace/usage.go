package diskspace

import (
	"fmt"
	"syscall"
	"time"
)

// Usage is the state of a file system at one moment.
type Usage struct {
	SizeBytes int64 // 0 if the file system does not tell
	FreeBytes int64 // for a user without privileges
	// NoInodes says that hardly another file can be made, whatever FreeBytes says.
	NoInodes bool
	// Refused says that a write has just failed for lack of space. A quota shows only in this way.
	Refused bool
	// OverQuota says that this was so in the last minutes despite free space, which is then not to be trusted with a new replica.
	OverQuota bool
	// Full says that the node must take no entries.
	Full bool
	// FullIn is when the disk will be full at its present rate, or 0 if that is not in sight.
	FullIn time.Duration
}

const (
	// The floor leaves room for what is written after the last entry: a segment of the log, which takes its 64 MiB
	// at once, and the rows that are still in memory.
	minFloorBytes = 80 << 20
	maxFloorBytes = 512 << 20
	// maxAlarmBytes keeps a large disk from raising the alarm for years. The forecast warns of one that fills.
	maxAlarmBytes = 4 << 30
	// Opening a replica writes a few small files.
	openingBytes  = 1 << 20
	openingInodes = 32
)

// FloorBytes returns the free space below which the disk counts as full.
func (u Usage) FloorBytes() int64 {
	return min(max(u.SizeBytes/20, minFloorBytes), maxFloorBytes, u.SizeBytes/4)
}

// ResumeBytes returns the free space from which a full disk has room again. It is above the floor, or else every
// deleted file would start the replicas for a moment.
func (u Usage) ResumeBytes() int64 { return u.FloorBytes() * 5 / 4 }

// AlarmBytes returns the free space below which the node warns.
func (u Usage) AlarmBytes() int64 {
	return max(2*u.FloorBytes(), min(u.SizeBytes/5, maxAlarmBytes))
}

// SpareBytes returns what the node can take before it warns. It is -1 if that is nothing, and 0 if it is not known.
func (u Usage) SpareBytes() int64 {
	switch {
	case u.Full, u.OverQuota:
		return -1
	case u.SizeBytes == 0:
		return 0
	case u.FreeBytes <= u.AlarmBytes():
		return -1
	}
	return u.FreeBytes - u.AlarmBytes()
}

// CanOpenReplica reports whether it is worth trying to open a replica, if only to read it.
func (u Usage) CanOpenReplica() bool {
	return !u.Refused && !u.NoInodes && (u.SizeBytes == 0 || u.FreeBytes >= openingBytes)
}

func (u Usage) countsAsFull(wasFull bool) bool {
	needed := u.FloorBytes()
	if wasFull {
		needed = u.ResumeBytes()
	}
	return u.Refused || u.NoInodes || u.FreeBytes < needed
}

func readUsage(dir string) (Usage, error) {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return Usage{}, fmt.Errorf("statfs %s: %w", dir, err)
	}
	return Usage{
		SizeBytes: int64(fs.Blocks) * blockBytes(&fs),
		FreeBytes: int64(fs.Bavail) * blockBytes(&fs),
		NoInodes:  fs.Files > 0 && fs.Ffree < openingInodes,
	}, nil
}
