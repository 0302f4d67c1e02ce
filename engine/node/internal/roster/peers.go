package roster

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/internal/lib/wait"
)

// Peers is what this node knows of the other members: who they are (kept in node.json) and what
// each last reported to the prober. It makes no calls.
//
// A stored view is immutable, and is trusted only while it is fresh. The member list is only
// ever replaced by a higher version.
type Peers struct {
	cfg        *config.Config
	dir        *datadir.Directory
	changes    *wait.Notifier
	placements *replica.Placements
	replicas   *replica.Set

	mu    sync.Mutex       // guards what follows; nothing is called while it is held
	views map[string]*View // by node
	// announced has, by node, a hello that the node has sent since it was last probed. It names
	// a new leader at once to a node that has no replica to learn it from.
	announced map[string]*View
}

// NewPeers returns peers that have not been probed.
func NewPeers(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, placements *replica.Placements,
	replicas *replica.Set,
) *Peers {
	return &Peers{cfg: cfg, dir: dir, changes: changes, placements: placements, replicas: replicas,
		views: map[string]*View{}, announced: map[string]*View{}}
}

// maxTransferLag is how many entries the next leader may be behind.
const maxTransferLag = 100

// errNotNewer aborts an update of the identity that another one has overtaken.
var errNotNewer = errors.New("the list is not newer")

// ViewOf returns the result of a member's last probe, or nil if there was none. It must not be modified.
func (p *Peers) ViewOf(node string) *View {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.views[node]
}

// RecordAnswer stores a view and returns the previous one.
func (p *Peers) RecordAnswer(node string, next *View) (before View) {
	p.mu.Lock()
	defer p.mu.Unlock()
	next.receivedAt, next.prevCommit = time.Now(), map[uint64]uint64{}
	if old := p.views[node]; old != nil {
		before = *old
		if old.Hello != nil {
			for _, r := range old.Hello.Replicas {
				next.prevCommit[r.Group] = r.Commit
			}
		}
	}
	next.presentAt, next.wasPresent = cmp.Or(before.presentAt, next.receivedAt), before.wasPresent
	if next.IsPresent() {
		next.presentAt, next.wasPresent = next.receivedAt, true
	}
	p.views[node] = next
	if a := p.announced[node]; a != nil && a.receivedAt.Before(next.SentAt) {
		delete(p.announced, node)
	}
	return before
}

// RecordAnnouncement stores a hello that another node has sent.
func (p *Peers) RecordAnnouncement(h *Hello) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.announced[h.Node] = &View{Hello: h, receivedAt: time.Now()}
}

// RecordFailure records a failed probe and reports whether it is the first in a row.
func (p *Peers) RecordFailure(node string, err error) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := &View{presentAt: time.Now()}
	if old := p.views[node]; old != nil {
		*next = *old
	}
	changed := next.Fault == ""
	next.Fault = err.Error()
	p.views[node] = next
	delete(p.announced, node)
	return changed
}

// ReportedLeader returns the peer that claims to lead a group, or "".
func (p *Peers) ReportedLeader(group int) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	leader, index := "", uint64(0)
	for node, v := range p.views {
		if a := p.announced[node]; a.IsFresh() {
			v = a
		}
		if !v.IsFresh() {
			continue
		}
		// Of two claims, the one with the higher commit index is the later.
		if r := v.Hello.ReplicaOf(group); r != nil && r.Serves && r.Commit >= index {
			leader, index = node, r.Commit
		}
	}
	return leader
}

// CatchUpIndex returns the highest commit index in the peers' last answers but one, which a
// replica that keeps up has applied by now. ok is false until a healthy peer has answered.
func (p *Peers) CatchUpIndex(group int) (index uint64, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, v := range p.views {
		if !v.IsFresh() {
			continue
		}
		r := v.Hello.ReplicaOf(group)
		if r == nil || !r.Healthy && !r.Serves {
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

// ListFreshFirst returns the other members, those that answer first.
func (p *Peers) ListFreshFirst() (list []datadir.Member) {
	var silent []datadir.Member
	for _, m := range p.dir.Identity().Members {
		switch {
		case m.ID == p.cfg.ID:
		case p.ViewOf(m.ID).IsFresh():
			list = append(list, m)
		default:
			silent = append(silent, m)
		}
	}
	return append(list, silent...)
}

// CanTakeOver reports whether a member is fit to take over a group that is led here.
func (p *Peers) CanTakeOver(node string, id int) bool {
	v := p.ViewOf(node)
	lag, ok := v.LagOf(id)
	if !ok || lag > maxTransferLag {
		return false
	}
	r := v.Hello.ReplicaOf(id)
	return r != nil && r.Healthy && r.Votes && p.dir.MayLead(node) && p.dir.WantsReplica(node, id)
}

// HasReadFirstTopics reports whether the remote leader of a group has read the first topics,
// which hold the reference data for the others.
func (p *Peers) HasReadFirstTopics(id int) bool {
	v := p.ViewOf(p.ReportedLeader(id))
	if !v.IsFresh() {
		return false
	}
	r := v.Hello.ReplicaOf(id)
	return r != nil && r.Serves && r.FirstRead
}

// AdoptMembers stores a member list, and its layout, if they are newer than this node's. An error
// means that the data directory can't be written.
func (p *Peers) AdoptMembers(m *core.Members) error {
	newer := func(id *datadir.Identity) bool {
		return id.Stage == datadir.StageFormed && m.ClusterID == id.ClusterID && (m.Version > id.Version || id.IsNewerLayout(m.Layout))
	}
	before := p.dir.Identity()
	if !newer(&before) {
		return nil
	}
	err := p.dir.UpdateIdentity(func(id *datadir.Identity) error {
		if !newer(id) {
			return errNotNewer
		}
		if m.Version > id.Version {
			id.SetMembers(m)
		}
		if id.IsNewerLayout(m.Layout) {
			id.Layout = m.Layout.Clone()
		}
		return nil
	})
	if errors.Is(err, errNotNewer) {
		return nil
	}
	if err != nil {
		return err
	}
	id := p.dir.Identity()
	p.retainViews(id.Members)
	if id.Layout != nil {
		p.replicas.LearnLevel(id.Level)
	}
	if !slices.Equal(before.Members, id.Members) { // the layout controller logs a change of the layout
		p.cfg.Log.Info("members changed", "version", m.Version, "members", id.DescribeMembers())
	}
	p.changes.NotifyAll()
	return nil
}

func (p *Peers) retainViews(members []datadir.Member) {
	p.mu.Lock()
	defer p.mu.Unlock()
	isGone := func(node string, _ *View) bool { return !slices.Contains(datadir.MemberIDs(members), node) }
	maps.DeleteFunc(p.views, isGone)
	maps.DeleteFunc(p.announced, isGone)
}

// AdoptMembersOf takes over whatever is newer in the hello of another member.
func (p *Peers) AdoptMembersOf(h *Hello) error {
	if h.Stage != string(datadir.StageFormed) {
		return nil
	}
	theirs := datadir.Identity{ClusterID: h.ClusterID, Version: h.Changes, Members: h.Members, Gone: h.Gone, Layout: h.Layout()}
	if theirs.Layout != nil {
		p.replicas.LearnLevel(h.LevelInForce())
	}
	if theirs.Layout != nil || h.Holding != nil && p.replicas.HasSuspended() { // no replica here may tell of a shard's move
		p.placements.MergeMoved(h.Holding.Moved, p.cfg.Groups)
	}
	return p.AdoptMembers(theirs.MemberList())
}

// UpdateAddresses stores a member's addresses if they have changed.
func (p *Peers) UpdateAddresses(h *Hello) error {
	id := p.dir.Identity()
	m := id.FindMember(h.Node)
	if m == nil || (h.Peer == "" || m.Peer == h.Peer) && m.HTTP == h.HTTP {
		return nil
	}
	p.cfg.Log.Info("node's addresses changed", "node", h.Node, "peer", h.Peer, "http", h.HTTP)
	return p.dir.UpdateIdentity(func(id *datadir.Identity) error {
		if m := id.FindMember(h.Node); m != nil {
			m.HTTP = h.HTTP
			if h.Peer != "" {
				m.Peer = h.Peer
			}
		}
		return nil
	})
}
