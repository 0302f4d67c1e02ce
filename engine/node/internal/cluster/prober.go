package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
)

// Prober exchanges hellos with the other nodes and records the results in [roster.Peers]. An answer
// counts only if it comes from the expected node, and not from another cluster. The prober also
// finds out who is at the join addresses, and which of them is this node's.
type Prober struct {
	cfg        *config.Config
	dir        *datadir.Directory
	changes    *wait.Notifier
	placements *replica.Placements
	replicas   *replica.Set
	peers      *roster.Peers
	absences   *Absences
	transport  *rpc.Transport
	inputs     *ingest.Inputs
	readiness  *Readiness
	disk       *diskspace.Gauge

	instance   string                 // random; tells this process from another with the same node id
	ownAddress atomic.Pointer[string] // the join address that leads to this process
	discovered atomic.Bool            // the join addresses have been tried
}

// NewProber returns a prober with a new name for this process. Nothing runs before [Prober.Run].
func NewProber(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, placements *replica.Placements,
	replicas *replica.Set, peers *roster.Peers, absences *Absences, transport *rpc.Transport, inputs *ingest.Inputs,
	readiness *Readiness, disk *diskspace.Gauge,
) *Prober {
	return &Prober{cfg: cfg, dir: dir, changes: changes, placements: placements, replicas: replicas, peers: peers,
		absences: absences, transport: transport, inputs: inputs, readiness: readiness, disk: disk, instance: rand.Text()}
}

const (
	probeTimeout   = time.Second
	fastProbeEvery = 50 * time.Millisecond // while this node is not ready,
	maxFastProbes  = 50                    // at most this often in a row
)

// Run probes the other members until ctx ends. An error means that the data directory can't be
// written.
func (pr *Prober) Run(ctx context.Context) error {
	for fast := 0; ; {
		if pr.dir.IsAlone() {
			if !wait.Sleep(ctx, roster.ProbeEvery) {
				return nil
			}
			continue
		}
		if err := pr.ProbeAll(ctx); err != nil {
			return err
		}
		pr.changes.NotifyAll()
		pause := roster.ProbeEvery
		switch {
		case pr.readiness.WhyNotReady() == "":
			fast = 0
		case fast < maxFastProbes:
			pause, fast = fastProbeEvery, fast+1
		}
		if !wait.Sleep(ctx, pause) {
			return nil
		}
	}
}

// ProbeAll probes the other members in parallel. A silent member is no error.
func (pr *Prober) ProbeAll(ctx context.Context) error {
	var probes errgroup.Group
	for _, m := range pr.dir.Identity().Members {
		if m.ID != pr.cfg.ID {
			probes.Go(func() error { return pr.probeMember(ctx, m.ID) })
		}
	}
	return probes.Wait()
}

func (pr *Prober) probeMember(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	sent, start := pr.cfg.WallClock(), time.Now()
	h, err := rpc.CallNode[roster.Hello](ctx, pr.transport, node, rpc.CallHello, pr.buildHello())
	took := time.Since(start)
	if err == nil {
		err = pr.checkSender(node, h)
	}
	if err != nil {
		if pr.peers.RecordFailure(node, err) && ctx.Err() != context.Canceled {
			pr.cfg.Log.Warn("health check of node failed", "node", node, "err", err)
		}
		if ctx.Err() != context.Canceled {
			pr.absences.recordSilence(node, err)
		}
		return nil
	}
	pr.absences.recordAnswer(h)
	ahead := time.UnixMicro(h.Wall).Sub(sent.Add(took / 2))
	behind := map[uint64]uint64{}
	for id, g := range pr.replicas.All() {
		if r := h.ReplicaOf(id); r != nil {
			behind[r.Group] = max(g.CommitIndex(), r.Applied) - r.Applied
		}
	}
	next := &roster.View{Hello: h, ClockAhead: ahead, SentWall: sent.Round(0), SentAt: start, Lag: behind}
	if h.Stage == string(datadir.StageFormed) {
		own := roster.SettingsOf(pr.cfg)
		next.Differs = strings.Join(own.ListDifferences(&h.Settings), "; ")
	}
	before := pr.peers.RecordAnswer(node, next)
	if before.Fault != "" {
		pr.cfg.Log.Info("node responds again", "node", node)
	}
	if next.Differs != "" && next.Differs != before.Differs {
		pr.cfg.Log.Error("node has different settings: each leader uses its own", "node", node, "differs", next.Differs)
	}
	return errors.Join(pr.peers.UpdateAddresses(h), pr.peers.AdoptMembersOf(h))
}

// checkSender refuses an answer from a stranger at a member's address.
func (pr *Prober) checkSender(node string, h *roster.Hello) error {
	id := pr.dir.Identity()
	switch {
	case h.Node != node:
		return fmt.Errorf("the wrong node responded: node %s is at the address of node %s", h.Node, node)
	case h.Stage == string(datadir.StageFormed) && h.ClusterID != id.ClusterID:
		return fmt.Errorf("node %s is a member of another cluster with the same name", node)
	}
	return nil
}

// ServeHello answers a probe. It records the caller's addresses, because the caller may have
// moved to where nobody would look for it.
func (pr *Prober) ServeHello(from string, q *roster.Hello) *roster.Hello {
	id := pr.dir.Identity()
	if id.Stage == datadir.StageFormed && q.Node == from && q.ClusterID == id.ClusterID {
		if err := errors.Join(pr.peers.UpdateAddresses(q), pr.peers.AdoptMembersOf(q)); err != nil {
			pr.cfg.Log.Warn("cannot save a node's address or the member list", "node", from, "err", err)
		}
		if q.Layout() != nil {
			pr.peers.RecordAnnouncement(q)
			pr.changes.NotifyAll()
		}
	}
	return pr.buildHello()
}

func (pr *Prober) buildHello() *roster.Hello {
	id := pr.dir.Identity()
	h := &roster.Hello{
		Node: pr.cfg.ID, Instance: pr.instance, Peer: pr.AdvertisedAddr(), HTTP: pr.cfg.HTTP, Version: pr.cfg.Version,
		Wall: pr.cfg.WallClock().UnixMicro(), Settings: roster.SettingsOf(pr.cfg),
		Stage: string(id.Stage), ClusterID: id.ClusterID, Members: id.Members, Changes: id.Version, Gone: id.Gone,
	}
	h.Incarnation, h.Snapshot = id.Lineage().Incarnation, id.Lineage().Snapshot
	h.Knows, h.Level = pr.cfg.MaxLevel, id.Level
	h.Holding = &roster.Holding{Zone: pr.cfg.Zone, Factor: int64(pr.cfg.ReplicationFactor), Layout: id.Layout, Unseeded: id.Unseeded}
	h.Holding.SpareBytes = pr.disk.Usage().SpareBytes()
	h.Holding.Moved = pr.placements.ListMoved()
	if id.Layout != nil {
		h.Holding.Silences = pr.peers.ListSilences()
	}
	if id.Stage == datadir.StageFormed {
		for s := range pr.replicas.ListHeldSlots() {
			h.Replicas = append(h.Replicas, pr.describeReplica(s))
		}
	}
	return h
}

func (pr *Prober) describeReplica(s *replica.Slot) roster.ReplicaReport {
	now := s.LoadState()
	g := now.Group
	v := roster.ReplicaReport{Group: uint64(s.GroupID()), Replica: s.ReplicaID(), Damaged: now.Damage, Bytes: pr.disk.ReplicaBytes(s.GroupID())}
	if g == nil {
		return v
	}
	v.Members, v.Index = replica.MemberReplicas(g)
	v.Leader, v.Serves = g.Leader(), g.Leading()
	if g.Err() == nil { // a replica that has failed votes no more, even if it takes long to close
		v.Healthy, v.Votes = !pr.disk.Usage().Full, g.IsVoter()
	}
	v.Applied, v.Commit, v.Level = g.AppliedIndex(), g.CommitIndex(), g.Level()
	v.FirstRead = pr.inputs.HasReadFirstTopics(s.GroupID(), g)
	return v
}

// AdvertisedAddr returns where other nodes can reach this one, or "" if that is not known.
func (pr *Prober) AdvertisedAddr() string {
	if pr.cfg.Advertise != "" {
		return pr.cfg.Advertise
	}
	if own := pr.ownAddress.Load(); own != nil {
		return *own
	}
	a, ok := pr.transport.Port().Addr().(*net.TCPAddr)
	if ok && a.IP.IsUnspecified() || len(pr.cfg.Join) > 0 && !pr.discovered.Load() {
		return ""
	}
	return pr.transport.ListenAddr()
}
