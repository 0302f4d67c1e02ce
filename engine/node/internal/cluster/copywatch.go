package cluster

import (
	"sync"
	"time"

	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/feature"
)

const (
	// stallAfter leaves the leader time to take a large snapshot, and the new node time to open it.
	stallAfter = 5 * time.Minute
	// suspicionLasts is how long other nodes are preferred to one on which a copy has stalled.
	suspicionLasts = time.Hour
	// minGrowthBytes is more than the few files that a replica writes whenever it is opened.
	minGrowthBytes = 1 << 20
	// maxCopyAttempts is how many replicas a copy may use up. Each begins at a later entry, which looks like progress.
	maxCopyAttempts = 2
)

// copyWatch notices a copy that does not advance. Every node keeps its own, so that each can tell of it, and
// a new leader need not wait again.
type copyWatch struct {
	mu         sync.Mutex // guards what follows
	stallAfter time.Duration
	progress   copyProgress
	stalledAt  map[string]time.Time // by node, when a copy to it was last seen stalled
}

// copyProgress is the furthest that a copy has come. One that begins again and again does not get past that.
type copyProgress struct {
	version    uint64 // of the layout
	replica    string
	attempts   int
	bytes      int64
	applied    uint64
	advancedAt time.Time
	isStalled  bool
}

// watchCopy looks at the copy that is under way, if any.
func (lc *LayoutController) watchCopy() {
	id := lc.dir.Identity()
	l := id.Layout
	if l == nil || l.Move == nil || l.Move.Retiring || lc.replicas.HighestLevel() < feature.Healing { // below it, no node tells sizes
		return
	}
	list := id.MemberList()
	target := memberIndex(list, l.Move.To)
	if target < 0 || l.IsStuck(lc.membership.listNodes(list)) { // the new node is not to blame
		lc.copies.forgetProgress()
		return
	}
	var report *roster.ReplicaReport
	if h := lc.membership.listHellos(list)[target]; h != nil {
		report = h.ReplicaOf(int(l.Move.Group))
	}
	wasStalled := lc.copies.isStalled(l)
	lc.copies.recordReport(l, report, time.Now())
	if !wasStalled && lc.copies.isStalled(l) {
		lc.cfg.Log.Warn("replica copy has stalled", "group", l.Move.Group, "on", l.Move.To)
	}
}

// recordReport takes what the new node says of its replica, which is nil if it has none.
func (w *copyWatch) recordReport(l *layout.Layout, r *roster.ReplicaReport, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	p := &w.progress
	if p.version != l.Version {
		*p = copyProgress{version: l.Version, advancedAt: now}
	}
	if r != nil && r.Replica != p.replica {
		p.replica = r.Replica
		p.attempts++
	}
	if r != nil && p.attempts <= maxCopyAttempts && (r.Bytes > p.bytes+minGrowthBytes || r.Applied > p.applied) {
		p.bytes, p.applied = max(p.bytes, r.Bytes), max(p.applied, r.Applied)
		p.advancedAt = now
	}
	p.isStalled = now.Sub(p.advancedAt) >= w.stallAfter
	if p.isStalled {
		w.stalledAt[l.Move.To] = now
	}
}

func (w *copyWatch) forgetProgress() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.progress = copyProgress{}
}

func (w *copyWatch) isStalled(l *layout.Layout) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.progress.version == l.Version && w.progress.isStalled
}

// listSuspects returns the nodes on which a copy has stalled of late.
func (w *copyWatch) listSuspects(now time.Time) (nodes []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for node, at := range w.stalledAt {
		if now.Sub(at) < suspicionLasts {
			nodes = append(nodes, node)
		}
	}
	return nodes
}
