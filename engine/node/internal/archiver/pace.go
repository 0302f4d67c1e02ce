package archiver

import (
	"slices"
	"sync"
	"time"

	"anabranch.dev/engine/core"
)

const ticksPerInterval = 8

// Waits, in multiples of the configured interval.
const (
	dueFor       = 2    // how long after the cluster was busy new entries count as waiting for the archive
	shipFor      = 5    // how long after it was busy logs are uploaded; above dueFor, since nodes learn of it at different times
	idleEvery    = 30   // between the uploads and checks of an idle cluster
	failingAfter = 5    // until a fault is reported
	lateAfter    = 15   // until a lag, or the lack of a snapshot, is reported
	maxBackoff   = 150  // between attempts at a snapshot or at pruning
	pruneEvery   = 1800 // between prunings
)

// pace knows when the cluster was last busy. An idle one still writes an entry every few seconds, and stores
// charge for each request, so those entries are collected for a minute.
//
// One busy group makes all of them busy: a restore can take its entries only together with the watermarks that the
// others have sent it.
type pace struct {
	interval time.Duration

	mu            sync.Mutex // guards what follows
	nodeBusyAt    time.Time
	clusterBusyAt time.Time
}

func (p *pace) markBusy() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.nodeBusyAt, p.clusterBusyAt = time.Now(), time.Now()
}

// markPeerBusy leaves the node's own time alone, or two nodes would keep each other busy.
func (p *pace) markPeerBusy(ago time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if ago < time.Since(p.clusterBusyAt) {
		p.clusterBusyAt = time.Now().Add(-ago)
	}
}

func (p *pace) measureOwnIdleness() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.nodeBusyAt)
}

func (p *pace) wasBusyWithin(intervals time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.clusterBusyAt) < intervals*p.interval
}

// hasLasted reports whether something began at least so many intervals ago. A zero time means that it has not.
func (p *pace) hasLasted(since time.Time, intervals time.Duration) bool {
	return !since.IsZero() && time.Since(since) >= intervals*p.interval
}

// isEventful reports whether an entry did more than let time pass.
func isEventful(entry *core.Entry, out *core.Output) bool {
	return len(out.Records) > 0 || slices.ContainsFunc(entry.Items, func(item core.Item) bool {
		if item.Lane != nil {
			return slices.ContainsFunc(item.Lane.Messages, func(m core.Message) bool { return m.Kind != core.KindWatermark })
		}
		return item.Inputs == nil && item.LaneAck == nil
	})
}
