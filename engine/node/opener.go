package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/index"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/peer"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/state"
)

// opener opens replicas and connects their callbacks to the parts that serve them. The
// callbacks run on the group's goroutines.
type opener struct {
	cfg        *Config
	dir        *directory
	changes    *notifier
	placements *placements
	watchers   *watchers
	transport  *transport
	lanes      *lanes
	poller     *poller
	balancer   *balancer
	absences   *absences
	index      *index.Index

	stalled chan<- error // makes Run return
}

var errFilesGone = errors.New("its files are gone")

// openGroup opens or creates the files of a slot's replica and puts it into the slot.
func (o *opener) openGroup(s *slot) error {
	dir := o.dir.groupDir(s.id)
	if s.loadRecord().Made {
		if entries, err := os.ReadDir(dir); errors.Is(err, fs.ErrNotExist) || err == nil && len(entries) == 0 {
			return fmt.Errorf("group %d: %w: %s", s.id, errFilesGone, dir)
		}
	}
	g, err := group.Open(o.groupConfig(s))
	if err != nil {
		return err
	}
	s.setGroup(g)
	return nil
}

func (o *opener) groupConfig(s *slot) group.Config {
	cfg, id := o.cfg, s.id
	identity := o.dir.identity()
	var founders []string // set only if this replica is one of them
	if r := identity.Replicas[id]; r.Generation == foundingGeneration && (!r.Made || len(identity.Members) == 1) {
		nodes := r.Founders
		if nodes == nil {
			nodes = identity.founderIDs()
		}
		for _, node := range nodes {
			founders = append(founders, replicaID(node, foundingGeneration))
		}
	}
	return group.Config{
		Dir: o.dir.groupDir(id), Replica: s.replicaID(), Voters: founders, Level: identity.Level,
		Core:       cfg.coreConfig(id, identity.Incarnation, identity.sharding()),
		Durability: raftlog.Durability(cfg.Durability),
		OpenStore: func(dir string, copy bool) (group.Store, error) {
			store, err := cfg.storeOpener(id)(dir, copy)
			if err == nil && !copy {
				o.index.FollowStore(id, store)
			}
			return store, err
		},
		NewSink: func() (connectors.Sink, error) {
			return cfg.NewSink(SinkOptions{Cluster: cfg.Cluster, Origin: identity.origin(), Incarnation: identity.Incarnation, Group: id, Groups: cfg.Groups})
		},
		Encoder: cfg.Encoder, Gap: leader.GapPolicy(cfg.OnGap), First: cfg.isReadFirst,
		Reads: cfg.hasInputs(), Limits: leader.Limits{OutboxBytes: cfg.MaxOutboxBytes}, MaxRequests: cfg.MaxRequests,
		SnapshotBytes: cfg.SnapshotBytes, CopyRate: func(replica string) int64 { return o.limitCopy(id, replica) },
		Port: o.transport.port, Records: o.watchers.newPublisher(id), Placed: o.placements.mergeNewer, Changed: o.changes.notifyAll,
		Excused: o.absences.isExcused,
		Remains: s.checkErasedRemains, Wall: cfg.wallClock, MayServe: func(ctx context.Context) error { return o.balancer.checkClockBeforeLeading(ctx, id) },
		Fetch:    func(leadership uint64, actions []leader.Action) { o.poller.enqueueActions(id, leadership, actions) },
		SendLane: o.lanes.sendMessages, SendLaneAck: o.lanes.sendAck,
		Stalled: o.reportStall, Log: cfg.Log, Metrics: cfg.Metrics.Group(id), Disk: cfg.Disk,
	}
}

// limitCopy returns the bytes a second at which a replica gets a snapshot, or 0 for no limit. Only a
// move is slowed down: any other replica that needs a snapshot is missing from its group meanwhile.
func (o *opener) limitCopy(id int, replica string) int64 {
	if o.dir.layout().IsArriving(peer.NodeOf(replica), id) {
		return o.cfg.CopyRate
	}
	return 0
}

func (o *opener) reportStall(err error) {
	select {
	case o.stalled <- err:
	default: // another group was first
	}
}

func (c *Config) coreConfig(g int, incarnation uint64, sharding state.Sharding) core.Config {
	return core.Config{Plan: c.Plan, Codec: c.Codec, Shards: sharding.Shards, Reserved: sharding.Reserved, Group: g, Groups: c.Groups,
		GroupOf:     func(s state.Shard) int { return sharding.FirstGroup(s, c.Groups) },
		Incarnation: incarnation, Lateness: state.Time(c.Lateness.Microseconds()), Clock: core.Clock(c.Clock), Fields: c.Fields, Knows: c.maxLevel}
}

func (c *Config) storeOpener(g int) func(dir string, copy bool) (group.Store, error) {
	tables := core.Tables(c.Plan)
	return func(dir string, copy bool) (group.Store, error) {
		return c.OpenStore(StoreOptions{Group: g, Dir: dir, Copy: copy, Tables: tables, HotMemory: c.HotMemory / int64(c.Groups)})
	}
}
