package node

import (
	"context"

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
	_ connectors.ResourceReader = (*Node)(nil)
	_ connectors.LevelReader    = (*Node)(nil)
)

// PeerAddr returns the address that the peer port listens on.
func (n *Node) PeerAddr() string {
	return n.transport.ListenAddr()
}

// HotMemory returns the part of [Config.HotMemory] that the groups on this node may fill. A node without groups counts one.
func (n *Node) HotMemory() int64 { return n.replicas.HotMemory() }

// SpareDiskBytes returns what the disk can take before the node warns. It is -1 if that is nothing, and 0 if it is not known.
func (n *Node) SpareDiskBytes() int64 { return n.disk.Usage().SpareBytes() }

// IsFromFirstRelease reports whether the cluster was formed at the first feature level. Upgrades,
// restores and recoveries do not change that.
func (n *Node) IsFromFirstRelease() bool {
	id := n.dir.Identity()
	return id.Origin() == ""
}

// Ready waits until the cluster is formed, every group has a leader, this node's replicas vote
// and have caught up, and the groups led here have read their reference data. If ctx ends
// first, the error says what is missing.
func (n *Node) Ready(ctx context.Context) error {
	return n.readiness.AwaitReady(ctx)
}

// Ask implements [connectors.Cluster].
func (n *Node) Ask(ctx context.Context, stage, query, key string, question state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	return n.requests.AskQuery(ctx, stage, query, key, question, c)
}

// OpenView implements [connectors.Viewer].
func (n *Node) OpenView(ctx context.Context, c connectors.Consistency) (connectors.View, error) {
	v, err := n.views.OpenView(ctx, c)
	if err != nil {
		return nil, err
	}
	return v, nil
}

// ReadPage implements [connectors.Lister].
func (n *Node) ReadPage(ctx context.Context, q connectors.PageQuestion) (connectors.Page, error) {
	return n.lists.ReadPage(ctx, q)
}

// Submit implements [connectors.Cluster].
func (n *Node) Submit(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	return n.requests.SubmitTraced(ctx, e, answer)
}

// FindDecision implements [connectors.Cluster].
func (n *Node) FindDecision(ctx context.Context, id string) (stage, key string, err error) {
	return n.requests.FindDecision(ctx, id)
}

// Skip implements [connectors.Cluster].
func (n *Node) Skip(ctx context.Context, group int, index, message uint64) error {
	return n.repairer.SkipMessage(ctx, group, index, message)
}

// RepairProgress implements [connectors.Repairer].
func (n *Node) RepairProgress(ctx context.Context) (repaired []int, err error) {
	return n.repairer.RepairProgress(ctx)
}

// AcceptClock implements [connectors.Repairer].
func (n *Node) AcceptClock(ctx context.Context) (changes []connectors.ClockChange, err error) {
	return n.repairer.AcceptClock(ctx)
}

// SetPaused implements [connectors.Pauser].
func (n *Node) SetPaused(ctx context.Context, paused bool) (list []connectors.PauseProgress, err error) {
	return n.repairer.SetPaused(ctx, paused)
}

// Init implements [connectors.Cluster].
func (n *Node) Init(ctx context.Context) error {
	return n.formation.InitCluster(ctx)
}

// AddNode implements [connectors.Cluster].
func (n *Node) AddNode(ctx context.Context, node, peer string) (connectors.Membership, error) {
	return n.membership.AddNode(ctx, node, peer)
}

// DrainNode implements [connectors.Cluster].
func (n *Node) DrainNode(ctx context.Context, node string, undo bool) (connectors.Membership, error) {
	return n.membership.DrainNode(ctx, node, undo)
}

// RemoveNode implements [connectors.Cluster].
func (n *Node) RemoveNode(ctx context.Context, node string, force bool) (connectors.Membership, error) {
	return n.membership.RemoveNode(ctx, node, force)
}

// Transfer implements [connectors.Cluster].
func (n *Node) Transfer(ctx context.Context, group int, node string) error {
	return n.balancer.TransferLeadership(ctx, group, node)
}

// Upgrade implements [connectors.Cluster].
func (n *Node) Upgrade(ctx context.Context) (connectors.Upgraded, error) {
	return n.upgrader.RaiseLevel(ctx)
}

// TakeSnapshot implements [connectors.Snapshots].
func (n *Node) TakeSnapshot(ctx context.Context) (connectors.Snapshot, error) {
	return n.snapshots.TakeSnapshot(ctx)
}

// DescribeSnapshot implements [connectors.Snapshots].
func (n *Node) DescribeSnapshot(ctx context.Context, id string) (connectors.Snapshot, error) {
	return n.snapshots.DescribeSnapshot(ctx, id)
}

// ReadSnapshot implements [connectors.Snapshots].
func (n *Node) ReadSnapshot(ctx context.Context, id string, group int, file string, offset int64) ([]byte, error) {
	return n.snapshots.ReadFile(ctx, id, group, file, offset)
}

// DropSnapshot implements [connectors.Snapshots].
func (n *Node) DropSnapshot(ctx context.Context, id string) error {
	return n.snapshots.DropSnapshot(ctx, id)
}

// Erasures implements [connectors.Cluster].
func (n *Node) Erasures(ctx context.Context, now bool) ([]connectors.Erasure, error) {
	return n.erasures.ListProgress(ctx, now)
}

// Move implements [connectors.Cluster].
func (n *Node) Move(ctx context.Context, shard, to int) error {
	return n.mover.MoveShard(ctx, shard, to)
}

// Watch implements [connectors.Cluster].
func (n *Node) Watch(ctx context.Context) <-chan connectors.Watched {
	return n.relay.WatchCluster(ctx)
}

// Status implements [connectors.Cluster].
func (n *Node) Status(ctx context.Context) (connectors.Status, error) {
	return n.reporter.DescribeNode(ctx)
}

// Nodes implements [connectors.Cluster].
func (n *Node) Nodes(ctx context.Context) ([]connectors.NodeStatus, error) {
	return n.reporter.DescribeMembers(ctx)
}

// Shards implements [connectors.Cluster].
func (n *Node) Shards(ctx context.Context) ([]connectors.ShardStatus, error) {
	return n.reporter.DescribeShards(ctx)
}

// ReadLevel implements [connectors.LevelReader].
func (n *Node) ReadLevel() int { return int(n.replicas.LowestLevel()) }

// ReadArchive implements [connectors.ArchiveReader].
func (n *Node) ReadArchive() *connectors.ArchiveStatus {
	if health := n.archiver.ReadHealth(); health != nil {
		return &health.ArchiveStatus
	}
	return nil
}

// ReadActivity implements [connectors.ActivityReader].
func (n *Node) ReadActivity() []connectors.Activity {
	return n.activity.ListSteps()
}

// ReadResources implements [connectors.ResourceReader].
func (n *Node) ReadResources() []connectors.ResourceSample {
	return n.resources.ListSamples()
}

// ListTopics implements [connectors.TopicKeeper].
func (n *Node) ListTopics(ctx context.Context) ([]connectors.Topic, error) {
	return n.topicEditor.ListTopics(ctx)
}

// PutTopic implements [connectors.TopicKeeper].
func (n *Node) PutTopic(ctx context.Context, t connectors.Topic) (connectors.Topic, error) {
	return n.topicEditor.PutTopic(ctx, t)
}

// RemoveTopic implements [connectors.TopicKeeper].
func (n *Node) RemoveTopic(ctx context.Context, name string) error {
	return n.topicEditor.RemoveTopic(ctx, name)
}

// ListGroupKeys returns one key of each group that has shards, for a stage that is not among those that decide together.
func (n *Node) ListGroupKeys() (keys []string) {
	return n.requests.ListGroupKeys()
}
