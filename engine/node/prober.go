package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// prober exchanges hellos with the other nodes and records the results in [peers]. An answer
// counts only if it comes from the expected node, and not from another cluster. The prober also
// finds out who is at the join addresses, and which of them is this node's.
type prober struct {
	cfg        *Config
	dir        *directory
	changes    *notifier
	placements *placements
	replicas   *replicas
	peers      *peers
	absences   *absences
	transport  *transport
	inputs     *inputs
	readiness  *readiness

	instance   string                 // random; tells this process from another with the same node id
	ownAddress atomic.Pointer[string] // the join address that leads to this process
	discovered atomic.Bool            // the join addresses have been tried
}

const (
	probeEvery     = time.Second
	probeTimeout   = time.Second
	fastProbeEvery = 50 * time.Millisecond // while this node is not ready,
	maxFastProbes  = 50                    // at most this often in a row
	contactTimeout = 2 * time.Second       // for a call to a node that may not be there
)

// run probes the other members until ctx ends. An error means that the data directory can't be
// written.
func (pr *prober) run(ctx context.Context) error {
	for fast := 0; ; {
		if pr.dir.isAlone() {
			if !sleep(ctx, probeEvery) {
				return nil
			}
			continue
		}
		if err := pr.probeAll(ctx); err != nil {
			return err
		}
		pr.changes.notifyAll()
		pause := probeEvery
		switch {
		case pr.readiness.whyNotReady() == "":
			fast = 0
		case fast < maxFastProbes:
			pause, fast = fastProbeEvery, fast+1
		}
		if !sleep(ctx, pause) {
			return nil
		}
	}
}

// probeAll probes the other members in parallel. A silent member is no error.
func (pr *prober) probeAll(ctx context.Context) error {
	var probes errgroup.Group
	for _, m := range pr.dir.identity().Members {
		if m.ID != pr.cfg.ID {
			probes.Go(func() error { return pr.probeMember(ctx, m.ID) })
		}
	}
	return probes.Wait()
}

func (pr *prober) probeMember(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	sent, start := pr.cfg.wallClock(), time.Now()
	h, err := callNode[hello](ctx, pr.transport, node, callHello, pr.buildHello())
	took := time.Since(start)
	if err == nil {
		err = pr.checkSender(node, h)
	}
	if err != nil {
		if pr.peers.recordFailure(node, err) && ctx.Err() != context.Canceled {
			pr.cfg.Log.Warn("node does not answer", "node", node, "err", err)
		}
		if ctx.Err() != context.Canceled {
			pr.absences.recordSilence(node, err)
		}
		return nil
	}
	pr.absences.recordAnswer(h)
	ahead := time.UnixMicro(h.Wall).Sub(sent.Add(took / 2))
	behind := map[uint64]uint64{}
	for id, g := range pr.replicas.all() {
		if r := h.replicaOf(id); r != nil {
			behind[r.Group] = max(g.CommitIndex(), r.Applied) - r.Applied
		}
	}
	next := &peerView{hello: h, clockAhead: ahead, sentWall: sent.Round(0), sentAt: start, lag: behind}
	if h.Stage == string(stageFormed) {
		own := settingsOf(pr.cfg)
		next.differs = strings.Join(own.listDifferences(&h.Settings), "; ")
	}
	before := pr.peers.recordAnswer(node, next)
	if before.fault != "" {
		pr.cfg.Log.Info("node answers again", "node", node)
	}
	if next.differs != "" && next.differs != before.differs {
		pr.cfg.Log.Error("node has other settings: whoever leads goes by its own", "node", node, "differs", next.differs)
	}
	return errors.Join(pr.peers.updateAddresses(h), pr.peers.adoptMembersOf(h))
}

// checkSender refuses an answer from a stranger at a member's address.
func (pr *prober) checkSender(node string, h *hello) error {
	id := pr.dir.identity()
	switch {
	case h.Node != node:
		return fmt.Errorf("node %s is at the address of node %s", h.Node, node)
	case h.Stage == string(stageFormed) && h.ClusterID != id.ClusterID:
		return fmt.Errorf("node %s is a member of another cluster with the same name", node)
	}
	return nil
}

// serveHello answers a probe. It records the caller's addresses, because the caller may have
// moved to where nobody would look for it.
func (pr *prober) serveHello(from string, q *hello) *hello {
	id := pr.dir.identity()
	if id.Stage == stageFormed && q.Node == from && q.ClusterID == id.ClusterID {
		if err := errors.Join(pr.peers.updateAddresses(q), pr.peers.adoptMembersOf(q)); err != nil {
			pr.cfg.Log.Warn("address of a node, or list of members, not kept", "node", from, "err", err)
		}
		if q.layout() != nil {
			pr.peers.recordAnnouncement(q)
			pr.changes.notifyAll()
		}
	}
	return pr.buildHello()
}

func (pr *prober) buildHello() *hello {
	id := pr.dir.identity()
	h := &hello{
		Node: pr.cfg.ID, Instance: pr.instance, Peer: pr.advertisedAddr(), HTTP: pr.cfg.HTTP, Version: pr.cfg.Version,
		Wall: pr.cfg.wallClock().UnixMicro(), Settings: settingsOf(pr.cfg),
		Stage: string(id.Stage), ClusterID: id.ClusterID, Members: id.Members, Changes: id.Version, Gone: id.Gone,
	}
	h.Incarnation, h.Snapshot = id.lineage().incarnation, id.lineage().snapshot
	h.Knows, h.Level = pr.cfg.maxLevel, id.Level
	h.Holding = &holding{Zone: pr.cfg.Zone, Factor: int64(pr.cfg.ReplicationFactor), Layout: id.Layout, Unseeded: id.Unseeded}
	if id.Layout != nil {
		h.Holding.Moved = pr.placements.listMoved()
	}
	if id.Stage == stageFormed {
		for s := range pr.replicas.listHeldSlots() {
			h.Replicas = append(h.Replicas, pr.describeReplica(s))
		}
	}
	return h
}

func (pr *prober) describeReplica(s *slot) replicaView {
	now := s.loadState()
	g := now.group
	v := replicaView{Group: uint64(s.id), Replica: s.replicaID(), Damaged: now.damage}
	if g == nil {
		return v
	}
	v.Members, v.Index = memberReplicas(g)
	v.Leader, v.Serves = g.Leader(), g.Leading()
	v.Healthy, v.Votes = g.Err() == nil, g.IsVoter()
	v.Applied, v.Commit, v.Level = g.AppliedIndex(), g.CommitIndex(), g.Level()
	v.FirstRead = pr.inputs.hasReadFirstTopics(s.id, g)
	return v
}

// advertisedAddr returns where other nodes can reach this one, or "" if that is not known.
func (pr *prober) advertisedAddr() string {
	if pr.cfg.Advertise != "" {
		return pr.cfg.Advertise
	}
	if own := pr.ownAddress.Load(); own != nil {
		return *own
	}
	a, ok := pr.transport.port.Addr().(*net.TCPAddr)
	if ok && a.IP.IsUnspecified() || len(pr.cfg.Join) > 0 && !pr.discovered.Load() {
		return ""
	}
	return pr.transport.listenAddr()
}

// discovery is the result of calling one join address.
type discovery struct {
	address string
	hello   *hello
	err     error
}

// discoverNodes says hello to all join addresses in parallel.
func (pr *prober) discoverNodes(ctx context.Context) []discovery {
	ctx, cancel := context.WithTimeout(ctx, contactTimeout)
	defer cancel()
	all := make([]discovery, len(pr.cfg.Join))
	var wg sync.WaitGroup
	for i, address := range pr.cfg.Join {
		all[i].address = address
		if address == pr.cfg.Advertise {
			all[i].hello = pr.buildHello() // the advertised address may be unreachable from inside
			continue
		}
		wg.Go(func() {
			all[i].hello, all[i].err = callAddress[hello](ctx, pr.transport, address, callHello, pr.buildHello())
			if all[i].err == nil && all[i].hello.Instance == pr.instance {
				pr.ownAddress.Store(&address)
			}
		})
	}
	wg.Wait()
	pr.discovered.Store(true)
	return all
}

// refreshAddresses looks for silent members at the join addresses: all nodes may have moved at
// once.
func (pr *prober) refreshAddresses(ctx context.Context) error {
	if !pr.discovered.Load() {
		pr.discoverNodes(ctx) // to learn this node's own address
	}
	id := pr.dir.identity()
	lost := false
	for _, m := range id.Members {
		v := pr.peers.viewOf(m.ID)
		lost = lost || m.ID != pr.cfg.ID && v != nil && !v.isFresh() // nil: not asked yet
	}
	if !lost {
		return nil
	}
	for _, f := range pr.discoverNodes(ctx) {
		if f.hello == nil || f.hello.ClusterID != id.ClusterID || f.hello.Instance == pr.instance {
			continue
		}
		if f.hello.Peer == "" {
			f.hello.Peer = f.address
		}
		if err := pr.peers.updateAddresses(f.hello); err != nil {
			return err
		}
	}
	return nil
}
