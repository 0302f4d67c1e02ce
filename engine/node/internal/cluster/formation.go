package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// Formation makes this node a member of a cluster, exactly once: it forms a new cluster
// (init.go) or joins one that exists. It writes the stage in node.json and opens the gate.
//
// Forming has two phases. First every node durably promises to join the cluster with a given
// id. Then the coordinator, if its own promise still stands, records the cluster as formed; that
// is the commit point. It tells the others, and any it can't reach find out by asking.
//
// A promise may be replaced only by one for a smaller cluster id. Each attempt needs every
// node's promise, so at most one of several concurrent attempts succeeds.
type Formation struct {
	cfg        *config.Config
	dir        *datadir.Directory
	changes    *wait.Notifier
	gate       *roster.Gate
	placements *replica.Placements
	replicas   *replica.Set
	transport  *rpc.Transport
	prober     *Prober

	initMu   sync.Mutex // held throughout InitCluster
	gateOnce sync.Once
}

// NewFormation returns the formation that opens the gate.
func NewFormation(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, gate *roster.Gate,
	placements *replica.Placements, replicas *replica.Set, transport *rpc.Transport, prober *Prober,
) *Formation {
	return &Formation{cfg: cfg, dir: dir, changes: changes, gate: gate, placements: placements, replicas: replicas,
		transport: transport, prober: prober}
}

// searchEvery is how often a node without a cluster asks the others for one.
const searchEvery = time.Second

// ResumeOrFormAlone opens the gate if that needs no other node: this one is a member already, or
// has nobody to join.
func (fm *Formation) ResumeOrFormAlone() error {
	if fm.dir.Identity().Stage != datadir.StageFormed {
		if len(fm.cfg.Join) > 1 {
			return nil
		}
		if err := fm.formAlone(); err != nil {
			return err
		}
	}
	fm.openGate()
	return nil
}

func (fm *Formation) formAlone() error {
	return fm.dir.UpdateIdentity(func(id *datadir.Identity) error {
		if id.Stage == datadir.StageForming {
			return fmt.Errorf("data directory %s: 'cluster init' with nodes %s was interrupted; "+
				"list the same nodes in cluster.join again, or use an empty directory",
				fm.dir.Path(), strings.Join(datadir.MemberIDs(id.Members), ", "))
		}
		id.Level = id.FoundingLevel(fm.cfg.MaxLevel)
		id.ClusterID = datadir.FoundClusterID(fm.cfg, id, id.Level)
		id.Members = []datadir.Member{{ID: fm.cfg.ID, Peer: cmp.Or(fm.cfg.Advertise, fm.transport.ListenAddr()), HTTP: fm.cfg.HTTP}}
		q := &formRequest{Level: id.Level}
		holding := &roster.Holding{Factor: int64(fm.cfg.ReplicationFactor), Unseeded: id.Unseeded}
		if err := fm.addLayout(q, []*roster.Hello{{Node: fm.cfg.ID, Knows: fm.cfg.MaxLevel, Holding: holding}}); err != nil {
			return err
		}
		id.Level, id.Layout = q.Level, q.Layout
		id.MarkFormed(fm.cfg.Groups)
		return nil
	})
}

// servePromise is the first phase on one node.
func (fm *Formation) servePromise(_ context.Context, q *formRequest) error {
	if err := fm.checkFit(q); err != nil {
		return err
	}
	return fm.dir.UpdateIdentity(func(id *datadir.Identity) error {
		if err := checkLineage(id, q); err != nil && id.Stage != datadir.StageFormed {
			return err
		}
		switch {
		case id.Stage == datadir.StageFormed && id.ClusterID == q.ClusterID:
			return nil
		case id.Stage == datadir.StageFormed, id.Stage == datadir.StageRemoved, id.Stage == datadir.StageForming && id.ClusterID < q.ClusterID:
			return fmt.Errorf("%w at node %s", rpc.ErrForming, fm.cfg.ID)
		}
		id.Stage, id.ClusterID, id.Members, id.Level, id.Layout = datadir.StageForming, q.ClusterID, q.Members, q.Level, q.Layout
		return nil
	})
}

// checkFit returns why this node can't be a member of the cluster, or nil.
func (fm *Formation) checkFit(q *formRequest) error {
	if q.InForce > fm.cfg.MaxLevel {
		return fmt.Errorf("node %s does not fit the cluster: %w", fm.cfg.ID, &core.UnknownLevel{Knows: fm.cfg.MaxLevel, Needs: q.InForce})
	}
	if !slices.ContainsFunc(q.Members, func(m datadir.Member) bool { return m.ID == fm.cfg.ID }) {
		return fmt.Errorf("the cluster's members are %s: node %s is not a member", strings.Join(datadir.MemberIDs(q.Members), ", "), fm.cfg.ID)
	}
	ours := roster.SettingsOf(fm.cfg)
	if d := q.Settings.ListDifferences(&ours); len(d) > 0 {
		return fmt.Errorf("node %s does not fit the cluster: %s", fm.cfg.ID, strings.Join(d, ", "))
	}
	if err := datadir.CheckSharding(fm.cfg, q.ClusterID); err != nil {
		return fmt.Errorf("node %s does not fit the cluster: %w", fm.cfg.ID, err)
	}
	return nil
}

// checkLineage requires that all founders are new, or all were restored from one snapshot.
func checkLineage(id *datadir.Identity, q *formRequest) error {
	if own, theirs := id.Lineage(), (datadir.Lineage{Incarnation: q.Incarnation, Snapshot: q.Snapshot}); own != theirs {
		return fmt.Errorf("node %s is %s, but the other nodes are %s: "+
			"restore all nodes from the same snapshot, or start them all empty", id.Node, own, theirs)
	}
	return nil
}

// commitCluster forms the cluster that all nodes have promised to join.
func (fm *Formation) commitCluster(q *formRequest) error {
	err := fm.dir.UpdateIdentity(func(id *datadir.Identity) error {
		if id.ClusterID != q.ClusterID {
			return rpc.ErrForming
		}
		id.MarkFormed(fm.cfg.Groups)
		return nil
	})
	if err == nil {
		fm.openGate()
	}
	return err
}

// serveFormed is the second phase on one node.
func (fm *Formation) serveFormed(_ context.Context, q *formRequest) error {
	return fm.joinCluster(q, 0)
}

// joinClusterOf joins the cluster that another node reports.
func (fm *Formation) joinClusterOf(ctx context.Context, f discovery) error {
	h, err := fm.prober.fetchFullHello(ctx, f)
	if err != nil {
		return err
	}
	last := uint64(0)
	for _, r := range h.Replicas {
		last = max(last, r.LastGeneration(fm.cfg.ID))
	}
	return fm.joinCluster(&formRequest{ClusterID: h.ClusterID, Members: h.Members, Settings: h.Settings, Changes: h.Changes, Gone: h.Gone,
		Incarnation: h.Incarnation, Snapshot: h.Snapshot, Level: h.Level, InForce: h.LevelInForce(), Layout: h.Layout()}, last)
}

// joinCluster joins a formed cluster that lists this node. A node that had promised to join is
// a founder. Any other is new or has lost its data, so its replicas get a generation above
// last, the highest that the other members know of.
func (fm *Formation) joinCluster(q *formRequest, last uint64) error {
	if now := fm.dir.Identity(); now.Stage == datadir.StageFormed && now.ClusterID == q.ClusterID {
		return nil
	}
	if err := fm.checkFit(q); err != nil {
		return err
	}
	err := fm.dir.UpdateIdentity(func(id *datadir.Identity) error {
		switch id.Stage {
		case datadir.StageFormed, datadir.StageRemoved:
			return fmt.Errorf("node %s is a member of another cluster", fm.cfg.ID)
		case datadir.StageForming:
			if q.Changes > 0 {
				id.Founders = datadir.MemberIDs(id.Members) // the promised members, not the current ones
			}
		case datadir.StageNew:
			if id.Snapshot != "" {
				return fmt.Errorf("node %s was restored from a snapshot, "+
					"but the cluster was already created without this node: "+
					"start the node with an empty directory, and it copies the data from the other nodes", fm.cfg.ID)
			}
			id.Incarnation = max(q.Incarnation, 1)
			for g := range fm.cfg.Groups {
				id.Replicas = append(id.Replicas, datadir.ReplicaRecord{Generation: max(datadir.UnusedGeneration(time.Now()), last+1), Vacant: !q.Layout.Holds(id.Node, g)})
			}
		}
		id.ClusterID, id.Members, id.Version, id.Gone, id.Level = q.ClusterID, q.Members, q.Changes, q.Gone, q.Level
		id.MarkFormed(fm.cfg.Groups) // by the layout that was promised, if any
		if id.IsNewerLayout(q.Layout) {
			id.Layout = q.Layout
		}
		return nil
	})
	if err == nil {
		fm.openGate()
	}
	return err
}

func (fm *Formation) openGate() {
	fm.gateOnce.Do(func() {
		id := fm.dir.Identity()
		fm.cfg.Log.Info("cluster was created", "cluster", id.Cluster, "members", datadir.MemberIDs(id.Members))
		fm.placements.DealShards(id.Sharding(), fm.cfg.Groups)
		if id.Layout != nil {
			fm.replicas.LearnLevel(id.Level)
		}
		fm.gate.Open()
		fm.changes.NotifyAll()
	})
}

// AwaitFormed looks for a cluster until this node is a member of one. It returns false if ctx
// ended.
func (fm *Formation) AwaitFormed(ctx context.Context) bool {
	logged := ""
	for !fm.gate.IsOpen() {
		why := fm.lookForCluster(ctx)
		fm.gate.SetReason(why)
		if why != logged && ctx.Err() == nil {
			fm.cfg.Log.Info(why, "join", fm.cfg.Join)
			logged = why
			fm.changes.NotifyAll()
		}
		wait.SleepOrWake(ctx, searchEvery, fm.gate.Opened())
		if ctx.Err() != nil {
			return false
		}
	}
	return true
}

// lookForCluster joins a cluster that another node knows, or returns what this node waits for.
func (fm *Formation) lookForCluster(ctx context.Context) string {
	why := roster.WaitingForInit + ": run `anabranch cluster init` once, on any node, or `anabranch cluster add` if the cluster already exists"
	for _, f := range fm.prober.discoverNodes(ctx) {
		if f.err != nil {
			why += fmt.Sprintf("; %v", f.err)
			continue
		}
		if f.hello.Stage != string(datadir.StageFormed) {
			continue
		}
		if err := fm.joinClusterOf(ctx, f); err != nil {
			return fmt.Sprintf("a cluster is there, but can't be joined: %v", err)
		}
	}
	return why
}

// formRequest asks a node to promise to join a cluster, or tells it that the cluster is
// formed.
type formRequest struct {
	ClusterID   string           `v:"cluster_id"`
	Members     []datadir.Member `v:"members"`
	Settings    roster.Settings  `v:"settings"`
	Changes     uint64           `v:"changes"` // version of the member list; 0 while forming
	Gone        []string         `v:"gone"`
	Incarnation uint64           `v:"incarnation"` // as in hello
	Snapshot    string           `v:"snapshot"`
	Level       uint64           `v:"level"`    // as in hello
	InForce     uint64           `v:"in_force"` // the highest feature level in force, that a member must know

	Layout *layout.Layout `v:"layout" since:"feature.ReplicaLayout"`
}

// encodingLevel returns the lowest feature level that carries the whole request.
func (q *formRequest) encodingLevel() uint64 {
	if q.Layout != nil {
		return feature.ReplicaLayout
	}
	return core.FirstLevel
}
