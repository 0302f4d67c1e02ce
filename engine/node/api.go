package node

import (
	"context"
	"slices"
	"strconv"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// The API of a node. Each method hands the request to the part that serves it.

var (
	_ connectors.Cluster  = (*Node)(nil)
	_ connectors.Repairer = (*Node)(nil)
	_ connectors.Lister   = (*Node)(nil)
	_ connectors.Viewer   = (*Node)(nil)

	_ connectors.ActivityReader = (*Node)(nil)
)

// PeerAddr returns the address that the peer port listens on.
func (n *Node) PeerAddr() string {
	return n.transport.listenAddr()
}

// HotMemory returns the part of [Config.HotMemory] that the groups on this node may fill. A node without groups counts one.
func (n *Node) HotMemory() int64 {
	held := len(slices.Collect(n.replicas.listHeldSlots()))
	return n.cfg.HotMemory / int64(n.cfg.Groups) * int64(max(held, 1))
}

// Ready waits until the cluster is formed, every group has a leader, this node's replicas vote
// and have caught up, and the groups led here have read their reference data. If ctx ends
// first, the error says what is missing.
func (n *Node) Ready(ctx context.Context) error {
	return n.readiness.awaitReady(ctx)
}

// Ask implements [connectors.Cluster].
func (n *Node) Ask(ctx context.Context, stage, query, key string, question state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	return n.requests.askQuery(ctx, stage, query, key, question, c)
}

// OpenView implements [connectors.Viewer].
func (n *Node) OpenView(ctx context.Context, c connectors.Consistency) (connectors.View, error) {
	v, err := n.views.openView(ctx, c)
	if err != nil {
		return nil, err
	}
	return v, nil
}

// ReadPage implements [connectors.Lister].
func (n *Node) ReadPage(ctx context.Context, q connectors.PageQuestion) (connectors.Page, error) {
	return n.lists.readPage(ctx, q)
}

// Submit implements [connectors.Cluster].
func (n *Node) Submit(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	return n.requests.submitEvent(ctx, e, answer)
}

// FindDecision implements [connectors.Cluster].
func (n *Node) FindDecision(ctx context.Context, id string) (stage, key string, err error) {
	return n.requests.findDecision(ctx, id)
}

// Skip implements [connectors.Cluster].
func (n *Node) Skip(ctx context.Context, group int, index, message uint64) error {
	return n.repairer.skipMessage(ctx, group, index, message)
}

// RepairProgress implements [connectors.Repairer].
func (n *Node) RepairProgress(ctx context.Context) (repaired []int, err error) {
	return n.repairer.repairProgress(ctx)
}

// AcceptClock implements [connectors.Repairer].
func (n *Node) AcceptClock(ctx context.Context) (changes []connectors.ClockChange, err error) {
	return n.repairer.acceptClock(ctx)
}

// Init implements [connectors.Cluster].
func (n *Node) Init(ctx context.Context) error {
	return n.formation.initCluster(ctx)
}

// AddNode implements [connectors.Cluster].
func (n *Node) AddNode(ctx context.Context, node, peer string) (connectors.Membership, error) {
	return n.membership.requestChange(ctx, &membersRequest{Action: actionAdd, Node: node, Peer: peer})
}

// DrainNode implements [connectors.Cluster].
func (n *Node) DrainNode(ctx context.Context, node string, undo bool) (connectors.Membership, error) {
	q := &membersRequest{Action: actionDrain, Node: node}
	if undo {
		q.Action = actionUndo
	}
	return n.membership.requestChange(ctx, q)
}

// RemoveNode implements [connectors.Cluster].
func (n *Node) RemoveNode(ctx context.Context, node string, force bool) (connectors.Membership, error) {
	return n.membership.requestChange(ctx, &membersRequest{Action: actionRemove, Node: node, Force: force})
}

// Transfer implements [connectors.Cluster].
func (n *Node) Transfer(ctx context.Context, group int, node string) error {
	return n.balancer.transferLeadership(ctx, group, node)
}

// Upgrade implements [connectors.Cluster].
func (n *Node) Upgrade(ctx context.Context) (connectors.Upgraded, error) {
	return n.upgrader.raiseLevel(ctx)
}

// TakeSnapshot implements [connectors.Snapshots].
func (n *Node) TakeSnapshot(ctx context.Context) (connectors.Snapshot, error) {
	return n.snapshots.takeSnapshot(ctx)
}

// DescribeSnapshot implements [connectors.Snapshots].
func (n *Node) DescribeSnapshot(ctx context.Context, id string) (connectors.Snapshot, error) {
	return n.snapshots.describeSnapshot(ctx, id)
}

// ReadSnapshot implements [connectors.Snapshots].
func (n *Node) ReadSnapshot(ctx context.Context, id string, group int, file string, offset int64) ([]byte, error) {
	return n.snapshots.readFile(ctx, id, group, file, offset)
}

// DropSnapshot implements [connectors.Snapshots].
func (n *Node) DropSnapshot(ctx context.Context, id string) error {
	return n.snapshots.dropSnapshot(ctx, id)
}

// DeadLetter implements [connectors.Cluster].
func (n *Node) DeadLetter(ctx context.Context, id string) (operators.DeadLetter, error) {
	return n.deadLetters.findLetter(ctx, id)
}

// Redrive implements [connectors.Cluster].
func (n *Node) Redrive(ctx context.Context, id string) (connectors.Reply, error) {
	return n.deadLetters.redriveLetter(ctx, id)
}

// DeadLetters implements [connectors.Cluster].
func (n *Node) DeadLetters(ctx context.Context, f connectors.DeadLetterFilter) ([]operators.DeadLetter, error) {
	return n.deadLetters.listLetters(ctx, f)
}

// Erasures implements [connectors.Cluster].
func (n *Node) Erasures(ctx context.Context, now bool) ([]connectors.Erasure, error) {
	return n.erasures.listProgress(ctx, now)
}

// Move implements [connectors.Cluster].
func (n *Node) Move(ctx context.Context, shard, to int) error {
	return n.mover.moveShard(ctx, shard, to)
}

// Watch implements [connectors.Cluster].
func (n *Node) Watch(ctx context.Context) <-chan connectors.Watched {
	return n.relay.watchCluster(ctx)
}

// Status implements [connectors.Cluster].
func (n *Node) Status(ctx context.Context) (connectors.Status, error) {
	return n.reporter.describeNode(ctx)
}

// Nodes implements [connectors.Cluster].
func (n *Node) Nodes(ctx context.Context) ([]connectors.NodeStatus, error) {
	return n.reporter.describeMembers(ctx)
}

// Shards implements [connectors.Cluster].
func (n *Node) Shards(ctx context.Context) ([]connectors.ShardStatus, error) {
	return n.reporter.describeShards(ctx)
}

// ReadActivity implements [connectors.ActivityReader].
func (n *Node) ReadActivity() []connectors.Activity {
	return n.activity.listSteps()
}

// ListTopics implements [connectors.TopicKeeper].
func (n *Node) ListTopics(ctx context.Context) ([]connectors.Topic, error) {
	return n.topicEditor.listTopics(ctx)
}

// PutTopic implements [connectors.TopicKeeper].
func (n *Node) PutTopic(ctx context.Context, t connectors.Topic) (connectors.Topic, error) {
	return n.topicEditor.putTopic(ctx, t)
}

// RemoveTopic implements [connectors.TopicKeeper].
func (n *Node) RemoveTopic(ctx context.Context, name string) error {
	return n.topicEditor.removeTopic(ctx, name)
}

// ListGroupKeys returns one key of each group that has shards, for a stage that is not among those that decide together.
func (n *Node) ListGroupKeys() (keys []string) {
	rq, shards, groups := n.requests, map[state.Shard]bool{}, map[int]bool{}
	sharding := rq.placements.sharding()
	for i := 0; len(shards) < sharding.Shards-sharding.Reserved && len(groups) < rq.cfg.Groups; i++ {
		key := strconv.Itoa(i)
		shard := sharding.ShardOf(key, false)
		if g := rq.placements.groupOf(shard); !groups[g] {
			groups[g], keys = true, append(keys, key)
		}
		shards[shard] = true
	}
	return keys
}
