package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/index"
	"anabranch.dev/state"
)

// reporter describes this node and the cluster for the API and for metrics (metrics.go). It
// changes nothing. A member that does not answer is listed as unreachable, not as an error.
type reporter struct {
	cfg              *Config
	dir              *directory
	gate             *gate
	replicas         *replicas
	peers            *peers
	transport        *transport
	router           *router
	inputs           *inputs
	readiness        *readiness
	prober           *prober
	layoutController *layoutController
	alarms           *alarms
	index            *index.Index

	started time.Time
}

// statusTimeout bounds how long another node may take to describe itself.
const statusTimeout = 2 * time.Second

// silentTimeout replaces it for a node whose last probe has failed, so that a frozen node does not slow every status.
const silentTimeout = 500 * time.Millisecond

// Roles of a replica beside Raft's.
const (
	roleDamaged = "damaged"
	roleJoining = "joining"
)

func (rp *reporter) describeNode(ctx context.Context) (connectors.Status, error) {
	cfg, id := rp.cfg, rp.dir.identity()
	s := connectors.Status{
		Node: cfg.ID, Cluster: cfg.Cluster, Version: cfg.Version, Durability: cfg.Durability, Clock: cfg.Clock,
		FeatureLevel: int(rp.cfg.maxLevel), LevelInForce: int(rp.replicas.lowestLevel()), Incarnation: id.Incarnation, Fingerprint: cfg.Fingerprint, Started: rp.started,
		Shards: id.Shards, ReservedShards: id.sharding().Reserved,
	}
	s.NotReady = rp.readiness.whyNotReady()
	s.Deciding = s.NotReady == ""
	var err error
	if s.Alarms, err = rp.alarms.listAlarms(ctx); err != nil {
		return s, err
	}
	if i := slices.IndexFunc(s.Alarms, func(a connectors.Alarm) bool { return a.Critical }); i >= 0 && s.Deciding {
		s.NotReady = s.Alarms[i].Message + "; " + s.Alarms[i].Action
	}
	s.Ready = s.NotReady == ""
	if !rp.gate.isOpen() {
		return s, nil
	}
	var groups []group.Status
	for slot := range rp.replicas.listHeldSlots() {
		one, err := rp.describeSlot(ctx, slot)
		if err != nil {
			return s, err
		}
		s.Groups = append(s.Groups, one.GroupStatus)
		groups = append(groups, one)
	}
	s.Zone, s.Layout = cfg.Zone, rp.layoutController.describeLayout()
	s.Inputs = rp.inputs.describeInputs(groups)
	return s, nil
}

// describeSlot describes a slot's replica, or why there is none.
func (rp *reporter) describeSlot(ctx context.Context, s *slot) (group.Status, error) {
	now := s.loadState()
	g := now.group
	if g == nil {
		var one group.Status
		one.Group, one.Replica, one.Role = s.id, s.replicaID(), roleDamaged
		one.Leader = rp.peers.reportedLeader(s.id)
		if one.Damaged = now.damage + "; " + now.activity; now.damage == "" {
			one.Role, one.Damaged = roleJoining, "being opened"
		}
		return one, nil
	}
	one, err := g.Status(ctx)
	one.Replica = s.replicaID()
	one.CopiedBytes, one.CopyBytes = g.CopyProgress()
	for _, d := range g.Digests() {
		one.Digests = append(one.Digests, connectors.DigestStatus{Index: d.Index, Digest: d.Sum.String()})
	}
	if g.Err() == nil && s.loadRecord().Generation != foundingGeneration && !g.IsVoter() {
		one.Role, one.Damaged = roleJoining, now.activity
	}
	return one, err
}

func (rp *reporter) describeMembers(ctx context.Context) ([]connectors.NodeStatus, error) {
	if !rp.gate.isOpen() {
		return rp.describeCandidates(ctx), nil
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	members := rp.dir.identity().Members
	list := make([]connectors.NodeStatus, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			a, err := rp.fetchStatus(ctx, m.ID)
			if err != nil {
				list[i] = connectors.NodeStatus{Node: m.ID, Peer: m.Peer, HTTP: m.HTTP, State: displayState(m.State), Unreachable: err.Error()}
				return
			}
			list[i] = a.toNodeStatus(m)
			if v := rp.peers.viewOf(m.ID); v.isFresh() {
				list[i].ClockAhead, list[i].Differs = v.clockAhead, v.differs
			}
		})
	}
	wg.Wait()
	return list, nil
}

func (rp *reporter) fetchStatus(ctx context.Context, node string) (*statusAnswer, error) {
	if node == rp.cfg.ID {
		return rp.serveStatus(ctx, &empty{})
	}
	if v := rp.peers.viewOf(node); v != nil && v.fault != "" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, silentTimeout)
		defer cancel()
	}
	return callNode[statusAnswer](ctx, rp.transport, node, callStatus, &empty{})
}

// describeCandidates lists the nodes at the join addresses, before a cluster is formed.
func (rp *reporter) describeCandidates(ctx context.Context) (list []connectors.NodeStatus) {
	for _, f := range rp.prober.discoverNodes(ctx) {
		if f.err != nil {
			list = append(list, connectors.NodeStatus{Peer: f.address, Unreachable: f.err.Error()})
			continue
		}
		list = append(list, connectors.NodeStatus{Node: f.hello.Node, Peer: f.address, HTTP: f.hello.HTTP, Version: f.hello.Version, NotReady: waitingForInit})
	}
	slices.SortFunc(list, func(a, b connectors.NodeStatus) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Peer, b.Peer))
	})
	return list
}

func (rp *reporter) serveStatus(ctx context.Context, _ *empty) (*statusAnswer, error) {
	s, err := rp.describeNode(ctx)
	if err != nil {
		return nil, err
	}
	a := &statusAnswer{Peer: rp.prober.advertisedAddr(), HTTP: rp.cfg.HTTP, Version: s.Version, Ready: s.Ready, NotReady: s.NotReady, Knows: rp.cfg.maxLevel, Zone: rp.cfg.Zone}
	for _, in := range s.Inputs {
		if in.State != "waiting" && !strings.HasPrefix(in.State, "read by ") {
			a.Inputs = append(a.Inputs, readInput{in.Name, in.TopicID, int64(in.Partition), in.End, in.State})
		}
	}
	for _, one := range s.Alarms {
		a.Alarms = append(a.Alarms, alarm(one))
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		a.Groups = append(a.Groups, groupStatus{
			Group: int64(g.Group), Replica: g.Replica, Leader: g.Leader, Role: g.Role, Damaged: g.Damaged,
			Term: g.Term, Commit: g.Commit, Applied: g.Applied, Written: g.Written, LogTime: g.LogTime,
			OutboxRecords: int64(g.OutboxRecords), LaneMessages: int64(g.LaneMessages), OutboxOldest: g.OutboxOldest, Delivery: g.Delivery, Halted: g.Halted,
			SnapshotIndex: g.SnapshotIndex, Voters: int64(g.Voters), DeadLettered: int64(g.DeadLettered), ShardsFrozen: int64(g.ShardsFrozen), Level: g.Level,
			CatchUp: newCatchUp(g.CatchUp), CopiedBytes: g.CopiedBytes, CopyBytes: g.CopyBytes,
		})
	}
	return a, nil
}

func (a *statusAnswer) toNodeStatus(m member) connectors.NodeStatus {
	s := connectors.NodeStatus{Node: m.ID, Peer: cmp.Or(a.Peer, m.Peer), HTTP: a.HTTP, State: displayState(m.State), Version: a.Version, Ready: a.Ready, NotReady: a.NotReady, FeatureLevel: int(a.Knows), Zone: a.Zone}
	for _, in := range a.Inputs {
		s.Inputs = append(s.Inputs, connectors.InputStatus{Name: in.Name, TopicID: in.TopicID, Partition: int32(in.Partition), End: in.End, State: in.State})
	}
	for _, one := range a.Alarms {
		s.Alarms = append(s.Alarms, connectors.Alarm(one))
	}
	for i := range a.Groups {
		g := &a.Groups[i]
		s.Groups = append(s.Groups, connectors.GroupStatus{
			Group: int(g.Group), Replica: g.Replica, Leader: g.Leader, Role: g.Role, Damaged: g.Damaged,
			Term: g.Term, Commit: g.Commit, Applied: g.Applied, Written: g.Written, LogTime: g.LogTime,
			OutboxRecords: int(g.OutboxRecords), LaneMessages: int(g.LaneMessages), OutboxOldest: g.OutboxOldest, Delivery: g.Delivery, Halted: g.Halted,
			SnapshotIndex: g.SnapshotIndex, Voters: int(g.Voters), DeadLettered: int(g.DeadLettered), ShardsFrozen: int(g.ShardsFrozen), Level: g.Level,
			CatchUp: g.CatchUp.toStatus(), CopiedBytes: g.CopiedBytes, CopyBytes: g.CopyBytes,
		})
	}
	return s
}

// displayState returns a member's state as the API shows it.
func displayState(state string) string { return cmp.Or(state, "member") }

// describeShards reads each group from the local replica if that votes, else from the leader.
func (rp *reporter) describeShards(ctx context.Context) ([]connectors.ShardStatus, error) {
	var all []connectors.ShardStatus
	for id := range rp.cfg.Groups {
		var a *shardsAnswer
		var err error
		q := &groupRequest{Group: uint64(id)}
		if g := rp.replicas.group(id); g != nil && g.IsVoter() {
			a, err = rp.serveShards(ctx, q)
		} else {
			a, err = routeToGroup(ctx, rp.router, id, callShards, idempotent, q, rp.serveShards)
		}
		if err != nil {
			return nil, err
		}
		for _, s := range a.Shards {
			all = append(all, connectors.ShardStatus{Shard: int(s.Shard), Group: int(s.Group), Index: s.Index, Digest: s.Digest})
		}
	}
	return all, nil
}

func (rp *reporter) serveShards(ctx context.Context, q *groupRequest) (*shardsAnswer, error) {
	g, err := rp.replicas.requireGroup(q.Group, connectors.ErrUnavailable)
	if err != nil {
		return nil, err
	}
	list, err := g.Shards(ctx)
	if errors.Is(err, state.ErrClosed) { // the store is being replaced
		err = fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
	}
	if err != nil {
		return nil, err
	}
	a := &shardsAnswer{}
	for _, s := range list {
		a.Shards = append(a.Shards, shardStatus{Shard: int64(s.Shard), Group: int64(s.Group), Index: s.Index, Digest: s.Digest})
	}
	return a, nil
}

// statusAnswer is a [connectors.NodeStatus] on the wire.
type statusAnswer struct {
	Peer     string        `v:"peer"`
	HTTP     string        `v:"http"`
	Version  string        `v:"version"`
	Ready    bool          `v:"ready"`
	NotReady string        `v:"not_ready"`
	Groups   []groupStatus `v:"groups"`
	Knows    uint64        `v:"knows"`
	Alarms   []alarm       `v:"alarms" since:"feature.NodeAlarms"`
	Inputs   []readInput   `v:"inputs" since:"feature.PeerInputs"`
	Zone     string        `v:"zone" since:"feature.ReplicaLayout"`
}

type readInput struct {
	Name      string `v:"name"`
	TopicID   string `v:"topic_id"`
	Partition int64  `v:"partition"`
	End       int64  `v:"end"`
	State     string `v:"state"`
}

type alarm struct {
	Code     string `v:"code"`
	Message  string `v:"message"`
	Action   string `v:"action"`
	Critical bool   `v:"critical"`
}

type groupStatus struct {
	Group         int64      `v:"group"`
	Replica       string     `v:"replica"`
	Leader        string     `v:"leader"`
	Role          string     `v:"role"`
	Damaged       string     `v:"damaged"`
	Term          uint64     `v:"term"`
	Commit        uint64     `v:"commit"`
	Applied       uint64     `v:"applied"`
	Written       uint64     `v:"written"`
	LogTime       state.Time `v:"log_time"`
	OutboxRecords int64      `v:"outbox_records"`
	LaneMessages  int64      `v:"lane_messages"`
	OutboxOldest  state.Time `v:"outbox_oldest"`
	Delivery      string     `v:"delivery"`
	Halted        string     `v:"halted"`
	SnapshotIndex uint64     `v:"snapshot_index"`
	Voters        int64      `v:"voters"`
	DeadLettered  int64      `v:"dead_lettered"`
	ShardsFrozen  int64      `v:"shards_frozen"`
	Level         uint64     `v:"level"`
	CatchUp       *catchUp   `v:"catch_up" since:"feature.BacklogPacing"`
	CopiedBytes   int64      `v:"copied_bytes" since:"feature.ReplicaLayout"`
	CopyBytes     int64      `v:"copy_bytes" since:"feature.ReplicaLayout"`
}

type shardsAnswer struct {
	Shards []shardStatus `v:"shards"`
}

type shardStatus struct {
	Shard  int64  `v:"shard"`
	Group  int64  `v:"group"`
	Index  uint64 `v:"index"`
	Digest string `v:"digest"`
}
