package monitor

import (
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/diskspace"
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): Free space on the data directory's disk is low or falling steadily. See
	// docs/operate/failures.md#a-disk-is-full.
	codeDiskFilling = "disk_filling"
	// Alarm (critical if a group cannot continue without the node): The node accepts no log entries until disk space
	// is freed. See docs/operate/failures.md#a-disk-is-full.
	codeDiskFull = "disk_full"
)

const makeRoomAdvice = "enlarge the volume or delete other files on it, but never the node's log or state"

func (al *Alarms) listDiskAlarms() []connectors.Alarm {
	u := al.disk.Usage()
	if u.Full {
		return []connectors.Alarm{describeFullDisk(u, al.cfg.Dir, al.isGroupStopped())}
	}
	if u.FreeBytes >= u.AlarmBytes() && u.FullIn == 0 {
		return nil
	}
	message := fmt.Sprintf("its disk is filling: %s has %s of %s free, "+
		"and the node stops accepting log entries below %s",
		al.cfg.Dir, formatBytes(u.FreeBytes), formatBytes(u.SizeBytes), formatBytes(u.FloorBytes()))
	if u.FullIn > 0 {
		message += ", which at this rate will happen in " + formatSpan(u.FullIn)
	}
	return []connectors.Alarm{{Code: codeDiskFilling, Message: message, Action: makeRoomAdvice}}
}

// isGroupStopped reports whether one of this node's groups decides nothing for lack of room.
func (al *Alarms) isGroupStopped() bool {
	if len(al.peers.ListFreshFirst()) == 0 {
		return true // the node is alone
	}
	for s := range al.replicas.ListHeldSlots() {
		now := s.LoadState()
		if now.Group != nil && now.Group.IsReadOnly() || now.Suspended && al.peers.ReportedLeader(s.GroupID()) == "" {
			return true
		}
	}
	return false
}

func describeFullDisk(u diskspace.Usage, dir string, stopsGroup bool) connectors.Alarm {
	cause := fmt.Sprintf("has %s of %s free", formatBytes(u.FreeBytes), formatBytes(u.SizeBytes))
	action := fmt.Sprintf("%s, until %s are free", makeRoomAdvice, formatBytes(u.AlarmBytes()))
	switch {
	case u.NoInodes:
		cause, action = "has no inodes left", makeRoomAdvice
	case u.FreeBytes >= u.ResumeBytes():
		cause, action = cause+", but has rejected a write", "raise the disk quota, or "+makeRoomAdvice
	}
	effect := "the node accepts no log entries"
	if stopsGroup {
		effect = "no events are processed"
	}
	return connectors.Alarm{Code: codeDiskFull, Critical: stopsGroup, Message: fmt.Sprintf("its disk is full, and %s: %s %s", effect, dir, cause),
		Action: action + "; the node resumes automatically, and nothing is lost"}
}

func formatBytes(n int64) string {
	if n >= 1<<30 {
		return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
	}
	return fmt.Sprintf("%d MiB", n>>20)
}

func formatSpan(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%.0f days", d.Hours()/24)
	case d >= 2*time.Hour:
		return fmt.Sprintf("%.0f hours", d.Hours())
	case d >= 2*time.Minute:
		return fmt.Sprintf("%.0f minutes", d.Minutes())
	}
	return "less than 2 minutes"
}
