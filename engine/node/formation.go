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

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/layout"
	"anabranch.dev/internal/feature"
)

// formation makes this node a member of a cluster, exactly once: it forms a new cluster
// (init.go) or joins one that exists. It writes the stage in node.json and opens the gate.
//
// Forming has two phases. First every node durably promises to join the cluster with a given
// id. Then the coordinator, if its own promise still stands, records the cluster as formed; that
// is the commit point. It tells the others, and any it can't reach find out by asking.
//
// A promise may be replaced only by one for a smaller cluster id. Each attempt needs every
// node's promise, so at most one of several concurrent attempts succeeds.
type formation struct {
	cfg        *Config
	dir        *directory
	changes    *notifier
	gate       *gate
	placements *placements
	replicas   *replicas
	transport  *transport
	prober     *prober

	initMu   sync.Mutex // held throughout initCluster
	gateOnce sync.Once
}

// searchEvery is how often a node without a cluster asks the others for one.
const searchEvery = time.Second

// errForming means that a node has promised to join another cluster.
var errForming = errors.New("another cluster is being formed")

// resumeOrFormAlone opens the gate if that needs no other node: this one is a member already, or
// has nobody to join.
func (fm *formation) resumeOrFormAlone() error {
	if fm.dir.identity().Stage != stageFormed {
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

func (fm *formation) formAlone() error {
	return fm.dir.updateIdentity(func(id *identity) error {
		if id.Stage == stageForming {
			return fmt.Errorf("data directory %s: an init of %s was interrupted; join the same nodes again, or name an empty directory",
				fm.dir.path, strings.Join(memberIDs(id.Members), ", "))
		}
		id.Level = id.foundingLevel(fm.cfg.maxLevel)
		id.ClusterID, id.Members = fm.cfg.foundClusterID(id, id.Level), []member{{ID: fm.cfg.ID, Peer: cmp.Or(fm.cfg.Advertise, fm.transport.listenAddr()), HTTP: fm.cfg.HTTP}}
		q := &formRequest{Level: id.Level}
		if err := fm.addLayout(q, []*hello{{Node: fm.cfg.ID, Knows: fm.cfg.maxLevel, Holding: &holding{Factor: int64(fm.cfg.ReplicationFactor), Unseeded: id.Unseeded}}}); err != nil {
			return err
		}
		id.Level, id.Layout = q.Level, q.Layout
		id.markFormed(fm.cfg.Groups)
		return nil
	})
}

// servePromise is the first phase on one node.
func (fm *formation) servePromise(_ context.Context, q *formRequest) error {
	if err := fm.checkFit(q); err != nil {
		return err
	}
	return fm.dir.updateIdentity(func(id *identity) error {
		if err := id.checkLineage(q); err != nil && id.Stage != stageFormed {
			return err
		}
		switch {
		case id.Stage == stageFormed && id.ClusterID == q.ClusterID:
			return nil
		case id.Stage == stageFormed, id.Stage == stageRemoved, id.Stage == stageForming && id.ClusterID < q.ClusterID:
			return fmt.Errorf("%w at node %s", errForming, fm.cfg.ID)
		}
		id.Stage, id.ClusterID, id.Members, id.Level, id.Layout = stageForming, q.ClusterID, q.Members, q.Level, q.Layout
		return nil
	})
}

// checkFit returns why this node can't be a member of the cluster, or nil.
func (fm *formation) checkFit(q *formRequest) error {
	if q.InForce > fm.cfg.maxLevel {
		return fmt.Errorf("node %s does not fit the cluster: %w", fm.cfg.ID, &core.UnknownLevel{Knows: fm.cfg.maxLevel, Needs: q.InForce})
	}
	if !slices.ContainsFunc(q.Members, func(m member) bool { return m.ID == fm.cfg.ID }) {
		return fmt.Errorf("the cluster's members are %s: node %s is not a member", strings.Join(memberIDs(q.Members), ", "), fm.cfg.ID)
	}
	ours := settingsOf(fm.cfg)
	if d := q.Settings.listDifferences(&ours); len(d) > 0 {
		return fmt.Errorf("node %s does not fit the cluster: %s", fm.cfg.ID, strings.Join(d, ", "))
	}
	if err := fm.cfg.checkSharding(q.ClusterID); err != nil {
		return fmt.Errorf("node %s does not fit the cluster: %w", fm.cfg.ID, err)
	}
	return nil
}

// commitCluster forms the cluster that all nodes have promised to join.
func (fm *formation) commitCluster(q *formRequest) error {
	err := fm.dir.updateIdentity(func(id *identity) error {
		if id.ClusterID != q.ClusterID {
			return errForming
		}
		id.markFormed(fm.cfg.Groups)
		return nil
	})
	if err == nil {
		fm.openGate()
	}
	return err
}

// serveFormed is the second phase on one node.
func (fm *formation) serveFormed(_ context.Context, q *formRequest) error {
	return fm.joinCluster(q, 0)
}

// joinClusterOf joins the cluster that another node reports.
func (fm *formation) joinClusterOf(ctx context.Context, f discovery) error {
	h, err := fm.prober.fetchFullHello(ctx, f)
	if err != nil {
		return err
	}
	last := uint64(0)
	for _, r := range h.Replicas {
		last = max(last, r.lastGeneration(fm.cfg.ID))
	}
	return fm.joinCluster(&formRequest{ClusterID: h.ClusterID, Members: h.Members, Settings: h.Settings, Changes: h.Changes, Gone: h.Gone,
		Incarnation: h.Incarnation, Snapshot: h.Snapshot, Level: h.Level, InForce: h.levelInForce(), Layout: h.layout()}, last)
}

// joinCluster joins a formed cluster that lists this node. A node that had promised to join is
// a founder. Any other is new or has lost its data, so its replicas get a generation above
// last, the highest that the other members know of.
func (fm *formation) joinCluster(q *formRequest, last uint64) error {
	if now := fm.dir.identity(); now.Stage == stageFormed && now.ClusterID == q.ClusterID {
		return nil
	}
	if err := fm.checkFit(q); err != nil {
		return err
	}
	err := fm.dir.updateIdentity(func(id *identity) error {
		switch id.Stage {
		case stageFormed, stageRemoved:
			return fmt.Errorf("node %s is a member of another cluster", fm.cfg.ID)
		case stageForming:
			if q.Changes > 0 {
				id.Founders = memberIDs(id.Members) // the promised members, not the current ones
			}
		case stageNew:
			if id.Snapshot != "" {
				return fmt.Errorf("node %s was restored after its cluster had been formed without it: name an empty directory, and it takes the others' data", fm.cfg.ID)
			}
			id.Incarnation = max(q.Incarnation, 1)
			for g := range fm.cfg.Groups {
				id.Replicas = append(id.Replicas, replicaRecord{Generation: max(unusedGeneration(time.Now()), last+1), Vacant: !q.Layout.Holds(id.Node, g)})
			}
		}
		id.ClusterID, id.Members, id.Version, id.Gone, id.Level = q.ClusterID, q.Members, q.Changes, q.Gone, q.Level
		id.markFormed(fm.cfg.Groups) // by the layout that was promised, if any
		if id.isNewerLayout(q.Layout) {
			id.Layout = q.Layout
		}
		return nil
	})
	if err == nil {
		fm.openGate()
	}
	return err
}

// unusedGeneration returns a generation that a wiped node can't have had before: the Unix time
// in milliseconds. Other nodes count up from 1.
func unusedGeneration(now time.Time) uint64 {
	return uint64(max(now.UnixMilli(), foundingGeneration+1))
}

func (fm *formation) openGate() {
	fm.gateOnce.Do(func() {
		id := fm.dir.identity()
		fm.cfg.Log.Info("cluster is formed", "cluster", id.Cluster, "members", memberIDs(id.Members))
		fm.placements.dealShards(id.sharding(), fm.cfg.Groups)
		if id.Layout != nil {
			fm.replicas.learnLevel(id.Level)
		}
		fm.gate.open()
		fm.changes.notifyAll()
	})
}

// awaitFormed looks for a cluster until this node is a member of one. It returns false if ctx
// ended.
func (fm *formation) awaitFormed(ctx context.Context) bool {
	logged := ""
	for !fm.gate.isOpen() {
		why := fm.lookForCluster(ctx)
		fm.gate.setReason(why)
		if why != logged && ctx.Err() == nil {
			fm.cfg.Log.Info(why, "join", fm.cfg.Join)
			logged = why
			fm.changes.notifyAll()
		}
		sleepOrWake(ctx, searchEvery, fm.gate.opened)
		if ctx.Err() != nil {
			return false
		}
	}
	return true
}

// lookForCluster joins a cluster that another node knows, or returns what this node waits for.
func (fm *formation) lookForCluster(ctx context.Context) string {
	why := waitingForInit + ": run `anabranch cluster init` once, on any node, or `anabranch cluster add` if the cluster runs already"
	for _, f := range fm.prober.discoverNodes(ctx) {
		if f.err != nil {
			why += fmt.Sprintf("; %v", f.err)
			continue
		}
		if f.hello.Stage != string(stageFormed) {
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
	ClusterID   string   `v:"cluster_id"`
	Members     []member `v:"members"`
	Settings    settings `v:"settings"`
	Changes     uint64   `v:"changes"` // version of the member list; 0 while forming
	Gone        []string `v:"gone"`
	Incarnation uint64   `v:"incarnation"` // as in hello
	Snapshot    string   `v:"snapshot"`
	Level       uint64   `v:"level"`    // as in hello
	InForce     uint64   `v:"in_force"` // the highest feature level in force, that a member must know

	Layout *layout.Layout `v:"layout" since:"feature.ReplicaLayout"`
}

// encodingLevel returns the lowest feature level that carries the whole request.
func (q *formRequest) encodingLevel() uint64 {
	if q.Layout != nil {
		return feature.ReplicaLayout
	}
	return core.FirstLevel
}
