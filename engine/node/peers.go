package node

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"anabranch.dev/engine/core"
)

// peers is what this node knows of the other members: who they are (kept in node.json) and what
// each last reported to the prober. It makes no calls.
//
// A stored view is immutable, and is trusted only while it is fresh. The member list is only
// ever replaced by a higher version.
type peers struct {
	cfg        *Config
	dir        *directory
	changes    *notifier
	placements *placements
	replicas   *replicas

	mu    sync.Mutex           // guards what follows; nothing is called while it is held
	views map[string]*peerView // by node
	// announced has, by node, a hello that the node has sent since it was last probed. It names
	// a new leader at once to a node that has no replica to learn it from.
	announced map[string]*peerView
}

const (
	viewTTL        = 4 * time.Second // how long an answer stays fresh
	maxTransferLag = 100             // entries that the next leader may be behind
)

// peerView is the result of probing a member. A nil view means that it was not probed yet.
type peerView struct {
	hello      *hello // its last answer; nil if it never answered
	receivedAt time.Time
	clockAhead time.Duration     // of its clock over ours, at the time of the probe
	sentWall   time.Time         // that time by our wall clock
	sentAt     time.Time         // and by the monotonic clock
	prevCommit map[uint64]uint64 // by group: its commit index in the answer before
	lag        map[uint64]uint64 // by group: entries committed here and not applied there
	fault      string            // why the last probe failed, or ""
	differs    string            // the settings in which it differs from this node
}

func (v *peerView) isFresh() bool {
	return v != nil && v.hello != nil && v.fault == "" && time.Since(v.receivedAt) < viewTTL
}

// replicaOf returns what the member last reported of its replica of a group, or nil.
func (v *peerView) replicaOf(group int) *replicaView {
	if v == nil || v.hello == nil {
		return nil
	}
	return v.hello.replicaOf(group)
}

func (v *peerView) lagOf(group int) (entries uint64, ok bool) {
	if !v.isFresh() {
		return 0, false
	}
	entries, ok = v.lag[uint64(group)]
	return entries, ok
}

// aheadOf returns how far the member's clock is ahead of ours, which now reads wall. It allows
// for our clock having been set since the probe.
func (v *peerView) aheadOf(wall time.Time) time.Duration {
	return v.clockAhead + time.Since(v.sentAt) - wall.Round(0).Sub(v.sentWall)
}

func (p *peers) viewOf(node string) *peerView {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.views[node]
}

// recordAnswer stores a view and returns the previous one.
func (p *peers) recordAnswer(node string, next *peerView) (before peerView) {
	p.mu.Lock()
	defer p.mu.Unlock()
	next.receivedAt, next.prevCommit = time.Now(), map[uint64]uint64{}
	if old := p.views[node]; old != nil {
		before = *old
		if old.hello != nil {
			for _, r := range old.hello.Replicas {
				next.prevCommit[r.Group] = r.Commit
			}
		}
	}
	p.views[node] = next
	if a := p.announced[node]; a != nil && a.receivedAt.Before(next.sentAt) {
		delete(p.announced, node)
	}
	return before
}

// recordAnnouncement stores a hello that another node has sent.
func (p *peers) recordAnnouncement(h *hello) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.announced[h.Node] = &peerView{hello: h, receivedAt: time.Now()}
}

// recordFailure records a failed probe and reports whether it is the first in a row.
func (p *peers) recordFailure(node string, err error) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := &peerView{}
	if old := p.views[node]; old != nil {
		*next = *old
	}
	changed := next.fault == ""
	next.fault = err.Error()
	p.views[node] = next
	delete(p.announced, node)
	return changed
}

// reportedLeader returns the peer that claims to lead a group, or "".
func (p *peers) reportedLeader(group int) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	leader, index := "", uint64(0)
	for node, v := range p.views {
		if a := p.announced[node]; a.isFresh() {
			v = a
		}
		if !v.isFresh() {
			continue
		}
		// Of two claims, the one with the higher commit index is the later.
		if r := v.hello.replicaOf(group); r != nil && r.Serves && r.Commit >= index {
			leader, index = node, r.Commit
		}
	}
	return leader
}

// catchUpIndex returns the highest commit index in the peers' last answers but one, which a
// replica that keeps up has applied by now. ok is false until a healthy peer has answered.
func (p *peers) catchUpIndex(group int) (index uint64, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, v := range p.views {
		if !v.isFresh() {
			continue
		}
		r := v.hello.replicaOf(group)
		if r == nil || !r.Healthy {
			continue
		}
		c, twice := v.prevCommit[r.Group]
		if !twice {
			c = r.Commit
		}
		index, ok = max(index, c), true
	}
	return index, ok
}

// listFreshFirst returns the other members, those that answer first.
func (p *peers) listFreshFirst() (list []member) {
	var silent []member
	for _, m := range p.dir.identity().Members {
		switch {
		case m.ID == p.cfg.ID:
		case p.viewOf(m.ID).isFresh():
			list = append(list, m)
		default:
			silent = append(silent, m)
		}
	}
	return append(list, silent...)
}

// canTakeOver reports whether a member is fit to take over a group that is led here.
func (p *peers) canTakeOver(node string, id int) bool {
	v := p.viewOf(node)
	lag, ok := v.lagOf(id)
	if !ok || lag > maxTransferLag {
		return false
	}
	r := v.hello.replicaOf(id)
	return r != nil && r.Healthy && r.Votes && p.dir.mayLead(node) && p.dir.wantsReplica(node, id)
}

// hasReadFirstTopics reports whether the remote leader of a group has read the first topics;
// see [inputs].
func (p *peers) hasReadFirstTopics(id int) bool {
	v := p.viewOf(p.reportedLeader(id))
	if !v.isFresh() {
		return false
	}
	r := v.hello.replicaOf(id)
	return r != nil && r.Serves && r.FirstRead
}

// adoptMembers stores a member list, and its layout, if they are newer than this node's. An error
// means that the data directory can't be written.
func (p *peers) adoptMembers(m *core.Members) error {
	newer := func(id *identity) bool {
		return id.Stage == stageFormed && m.ClusterID == id.ClusterID && (m.Version > id.Version || id.isNewerLayout(m.Layout))
	}
	before := p.dir.identity()
	if !newer(&before) {
		return nil
	}
	err := p.dir.updateIdentity(func(id *identity) error {
		if !newer(id) {
			return errUnchanged
		}
		if m.Version > id.Version {
			id.setMembers(m)
		}
		if id.isNewerLayout(m.Layout) {
			id.Layout = m.Layout.Clone()
		}
		return nil
	})
	if errors.Is(err, errUnchanged) {
		return nil
	}
	if err != nil {
		return err
	}
	id := p.dir.identity()
	p.retainViews(id.Members)
	if id.Layout != nil {
		p.replicas.learnLevel(id.Level)
	}
	if !slices.Equal(before.Members, id.Members) { // the layout controller logs a change of the layout
		p.cfg.Log.Info("members changed", "version", m.Version, "members", id.describeMembers())
	}
	p.changes.notifyAll()
	return nil
}

func (p *peers) retainViews(members []member) {
	p.mu.Lock()
	defer p.mu.Unlock()
	isGone := func(node string, _ *peerView) bool { return !slices.Contains(memberIDs(members), node) }
	maps.DeleteFunc(p.views, isGone)
	maps.DeleteFunc(p.announced, isGone)
}

// adoptMembersOf takes over whatever is newer in the hello of another member.
func (p *peers) adoptMembersOf(h *hello) error {
	if h.Stage != string(stageFormed) {
		return nil
	}
	theirs := identity{ClusterID: h.ClusterID, Version: h.Changes, Members: h.Members, Gone: h.Gone, Layout: h.layout()}
	if theirs.Layout != nil {
		p.replicas.learnLevel(h.levelInForce())
		p.placements.mergeMoved(h.Holding.Moved, p.cfg.Groups)
	}
	return p.adoptMembers(theirs.memberList())
}

// updateAddresses stores a member's addresses if they have changed.
func (p *peers) updateAddresses(h *hello) error {
	id := p.dir.identity()
	m := id.findMember(h.Node)
	if m == nil || (h.Peer == "" || m.Peer == h.Peer) && m.HTTP == h.HTTP {
		return nil
	}
	p.cfg.Log.Info("node has other addresses", "node", h.Node, "peer", h.Peer, "http", h.HTTP)
	return p.dir.updateIdentity(func(id *identity) error {
		if m := id.findMember(h.Node); m != nil {
			m.HTTP = h.HTTP
			if h.Peer != "" {
				m.Peer = h.Peer
			}
		}
		return nil
	})
}
