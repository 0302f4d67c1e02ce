package supervision

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/index"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/archiver"
	"anabranch.dev/engine/node/internal/cluster"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/feed"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/intergroup"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/wait"
)

// Opener opens replicas and connects their callbacks to the parts that serve them. The
// callbacks run on the group's goroutines.
type Opener struct {
	cfg        *config.Config
	dir        *datadir.Directory
	changes    *wait.Notifier
	placements *replica.Placements
	watchers   *feed.Watchers
	transport  *rpc.Transport
	lanes      *intergroup.Lanes
	poller     *ingest.Poller
	balancer   *cluster.Balancer
	absences   *cluster.Absences
	index      *index.Index
	archiver   *archiver.Archiver

	stalled chan<- error // makes Run return
}

// NewOpener returns an opener whose replicas report a hanging disk to stalled, if that has room.
func NewOpener(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, placements *replica.Placements,
	watchers *feed.Watchers, transport *rpc.Transport, lanes *intergroup.Lanes, poller *ingest.Poller,
	balancer *cluster.Balancer, absences *cluster.Absences, index *index.Index, archiver *archiver.Archiver,
	stalled chan<- error,
) *Opener {
	return &Opener{cfg: cfg, dir: dir, changes: changes, placements: placements, watchers: watchers,
		transport: transport, lanes: lanes, poller: poller, balancer: balancer, absences: absences, index: index,
		archiver: archiver, stalled: stalled}
}

// ErrFilesGone means that node.json records files of a replica, and its folder is missing or empty.
var ErrFilesGone = errors.New("its files are gone")

// openGroup opens or creates the files of a slot's replica and puts it into the slot.
func (o *Opener) openGroup(s *replica.Slot) error {
	dir := o.dir.GroupDir(s.GroupID())
	if s.LoadRecord().Made {
		if entries, err := os.ReadDir(dir); errors.Is(err, fs.ErrNotExist) || err == nil && len(entries) == 0 {
			return fmt.Errorf("group %d: %w: %s", s.GroupID(), ErrFilesGone, dir)
		}
	}
	g, err := group.Open(o.groupConfig(s))
	if err != nil {
		return err
	}
	s.SetGroup(g)
	return nil
}

func (o *Opener) groupConfig(s *replica.Slot) group.Config {
	cfg, id := o.cfg, s.GroupID()
	identity := o.dir.Identity()
	var founders []string // set only if this replica is one of them
	if r := identity.Replicas[id]; r.Generation == datadir.FoundingGeneration && (!r.Made || len(identity.Members) == 1) {
		nodes := r.Founders
		if nodes == nil {
			nodes = identity.FounderIDs()
		}
		for _, node := range nodes {
			founders = append(founders, datadir.ReplicaID(node, datadir.FoundingGeneration))
		}
	}
	return group.Config{
		Dir: o.dir.GroupDir(id), Replica: s.ReplicaID(), Voters: founders, Level: identity.Level,
		Core:       cfg.CoreConfig(id, identity.Incarnation, identity.Sharding()),
		Durability: raftlog.Durability(cfg.Durability),
		OpenStore: func(dir string, copy bool) (group.Store, error) {
			store, err := cfg.StoreOpener(id)(dir, copy)
			if err == nil && !copy {
				o.index.FollowStore(id, store)
			}
			return store, err
		},
		NewSink: func() (connectors.Sink, error) {
			return cfg.NewSink(config.SinkOptions{Cluster: cfg.Cluster, Origin: identity.Origin(), Incarnation: identity.Incarnation, Group: id, Groups: cfg.Groups})
		},
		Encoder: cfg.Encoder, Gap: leader.GapPolicy(cfg.OnGap), First: cfg.IsReadFirst, ResendWindow: cfg.ResendWindow,
		Topics: cfg.Topics,
		Reads:  cfg.HasInputs(), Limits: leader.Limits{OutboxBytes: cfg.MaxOutboxBytes}, MaxRequests: cfg.MaxRequests,
		SnapshotBytes: cfg.SnapshotBytes, CopyRate: func(replica string) int64 { return o.limitCopy(id, replica) },
		Port: o.transport.Port(), Records: o.watchers.NewPublisher(id), Placed: o.placements.MergeNewer, Changed: o.changes.NotifyAll,
		Excused: o.absences.IsExcused, Archiver: o.archiver.ForGroup(id),
		Opening: func(step string) { o.reportProgress(id, step) },
		Remains: s.CheckErasedRemains, Wall: cfg.WallClock, MayServe: func(ctx context.Context) error { return o.balancer.CheckClockBeforeLeading(ctx, id) },
		Fetch:    func(leadership uint64, actions []leader.Action) { o.poller.EnqueueActions(id, leadership, actions) },
		SendLane: o.lanes.SendMessages, SendLaneAck: o.lanes.SendAck,
		Stalled: o.reportStall, Log: cfg.Log, Metrics: cfg.Metrics.Group(id), Spans: cfg.Spans, Disk: cfg.Disk,
	}
}

// limitCopy returns the bytes a second at which a replica gets a snapshot, or 0 for no limit. Only a
// move is slowed down: any other replica that needs a snapshot is missing from its group meanwhile.
func (o *Opener) limitCopy(id int, replica string) int64 {
	if o.dir.Layout().IsArriving(peer.NodeOf(replica), id) {
		return o.cfg.CopyRate
	}
	return 0
}

func (o *Opener) reportProgress(id int, step string) {
	if o.cfg.Progress != nil {
		o.cfg.Progress(fmt.Sprintf("group %d is being opened: %s", id, step))
	}
}

func (o *Opener) reportStall(err error) {
	select {
	case o.stalled <- err:
	default: // another group was first
	}
}
