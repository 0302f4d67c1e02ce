package archiver

import (
	"time"

	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/engine/raftlog"
)

// spool bounds the log that this node's replicas keep for the archive. It never calls the store, so it goes on
// while that hangs.
type spool struct {
	limitBytes int64
	disk       *diskspace.Gauge
	pace       *pace
	logs       []*groupLog
}

// measureAndLimit gives up the oldest entries if there are too many. Each group loses the same share, so that all
// keep about the same period.
func (s *spool) measureAndLimit() {
	var total int64
	var replicas int // whose log waits
	for _, l := range s.logs {
		wasEventful := l.wasEventful.Swap(false)
		if wasEventful {
			s.pace.markBusy()
		}
		bytes := l.measureSpool()
		if bytes > 0 {
			total += bytes
			replicas++
		}
	}
	share := 1.0
	if room := computeRoom(s.limitBytes, total, replicas, s.disk.Usage()); total > room {
		share = float64(room) / float64(total)
	}
	for _, l := range s.logs {
		l.keepShare(share)
	}
}

// computeRoom returns how large the spool may be. It leaves the disk twice the space at which decisions would stop.
func computeRoom(limitBytes, usedBytes int64, replicas int, disk diskspace.Usage) int64 {
	switch {
	case disk.Refused || disk.OverQuota:
		return 0
	case disk.SizeBytes == 0:
		return limitBytes
	}
	spare := disk.FreeBytes - 2*disk.FloorBytes()
	if spare < 0 {
		// Only whole files are deleted. Shared among the replicas, the shortage may be less than a file of any.
		spare -= int64(replicas) * raftlog.DefaultSegmentBytes
	}
	return min(limitBytes, max(0, usedBytes+spare))
}

// measureSpool samples the replica's log, and returns how many bytes of it wait.
func (l *groupLog) measureSpool() int64 {
	g := l.slot.Group()
	l.mu.Lock()
	defer l.mu.Unlock()
	if g != l.measured {
		l.measured, l.gauge = g, spoolGauge{}
	}
	if g == nil {
		return 0
	}
	first, applied, err := g.CommittedBounds()
	if err != nil {
		return 0 // The replica is being closed.
	}
	last, bytes := g.MeasureLog()
	l.gauge.addSample(first, sample{last, bytes})
	// Nobody knows what the entries from before the start were about, so they count as eventful.
	if l.gauge.due == 0 && applied > 0 || g.IsReplaying() {
		l.pace.markBusy()
	}
	if l.pace.wasBusyWithin(dueFor) {
		l.gauge.markDue(applied, time.Now())
	}
	l.gauge.dropArchived(l.shipped.Archived)
	return l.gauge.measureBytes(l.shipped.Archived)
}

func (l *groupLog) keepShare(share float64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.givenUp = 0
	if share < 1 {
		waiting := l.gauge.measureBytes(l.shipped.Archived)
		l.givenUp = l.gauge.findIndexBeforeTail(int64(share * float64(waiting)))
	}
}
