package node

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/testing/countertest"
)

// clusterID waits until all nodes are members, of the same cluster.
func (r *rig) clusterID() string {
	r.t.Helper()
	ids := map[string]bool{}
	id := ""
	for _, n := range r.nodes {
		eventually(r.t, "node "+n.cfg.ID+" is a member", n.gate.IsOpen)
		id = n.dir.Identity().ClusterID
		ids[id] = true
	}
	if len(ids) != 1 {
		r.t.Fatalf("clusters %v were formed; want one", ids)
	}
	return id
}

func TestInit(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3, nil)
	r.startAll()
	eventually(t, "waiting for init", func() bool {
		s, err := r.nodes[0].Status(patient(t))
		return err == nil && !s.Ready && strings.Contains(s.NotReady, "anabranch cluster init")
	})
	if _, err := r.nodes[1].Submit(patient(t), countertest.Event("1", "a", 1), false); err == nil || !strings.Contains(err.Error(), roster.WaitingForInit) {
		t.Errorf("Submit before init = %v; want %q", err, roster.WaitingForInit)
	}
	list, err := r.nodes[2].Nodes(patient(t))
	if err != nil || len(list) != 3 || list[0].Node != "n1" || list[0].NotReady != roster.WaitingForInit {
		t.Errorf("Nodes before init = %+v, %v; want three that wait", list, err)
	}
	r.nodes[1].mustForm()
	r.ready()
	id := r.clusterID()
	for i := range r.nodes {
		if err := r.nodes[i].Init(patient(t)); err != nil {
			t.Errorf("node %d: Init of a formed cluster = %v; want nil", i+1, err)
		}
	}
	if again := r.clusterID(); again != id {
		t.Errorf("cluster is %s after another init; want %s", again, id)
	}
}

// Two inits at once make one cluster, whatever the order of their steps.
func TestInitOnAllNodesAtOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3, nil)
	r.startAll()
	var inits sync.WaitGroup
	for _, n := range r.nodes {
		inits.Go(func() {
			if err := n.Init(patient(t)); err != nil {
				t.Errorf("node %s: Init = %v", n.cfg.ID, err)
			}
		})
	}
	inits.Wait()
	r.clusterID()
	r.ready()
}

// An init that was interrupted is completed by the next one; of two, the one
// with the smaller id.
func TestInitGoesOn(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3, nil)
	r.startAll()
	q := r.nodes[0].formation.TestingProposeCluster(patient(t))
	for i, id := range []string{"B", "A", "B"} {
		p := *q
		p.ClusterID = id
		if err := r.nodes[i].formation.TestingPromise(t.Context(), &p); err != nil {
			t.Fatal(err)
		}
	}
	for i := range r.nodes { // the promises outlive the processes
		r.stop(i)
		r.start(i)
	}
	r.nodes[2].mustForm()
	if id := r.clusterID(); id != "A" {
		t.Errorf("cluster is %s; want A", id)
	}
	r.ready()
}

// Every difference is named, all at once, and nothing is written.
func TestInitNamesAllFaults(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3, func(i int, cfg *Config) {
		switch i {
		case 1:
			cfg.Shards, cfg.Durability, cfg.Fingerprint, cfg.Clock = 32, DurabilityMemory, "f2", ClockReplay
		case 2:
			cfg.Delivery, cfg.OnGap, cfg.Lateness = AtLeastOnce, GapSkip, time.Minute
		}
	})
	r.startAll()
	err := r.nodes[0].Init(patient(t))
	for _, want := range []string{
		"node n2", "shards is 32, not 16", "durability is memory, not disk", "fingerprint is f2, not f1", "clock is replay, not wall",
		"node n3", "delivery is at_least_once, not exactly_once", "on_gap is skip, not stop", "lateness is 1m0s, not 10s",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Init = %v; want it to say %q", err, want)
		}
	}
	for _, n := range r.nodes {
		if id := n.dir.Identity(); id.Stage != datadir.StageNew {
			t.Errorf("node %s is %s after an init that was refused; want it new", n.cfg.ID, id.Stage)
		}
	}
}

func TestInitNeedsAllNodes(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3, func(i int, cfg *Config) {
		if i == 2 {
			cfg.ID = "n1"
		}
	})
	r.start(0)
	r.start(1)
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	if err := r.nodes[0].Init(ctx); err == nil || !strings.Contains(err.Error(), r.cfgs[2].Peer+" does not respond") {
		t.Errorf("Init without node 3 = %v; want it to name its address", err)
	}
	r.start(2)
	if err := r.nodes[0].Init(ctx); err == nil || !strings.Contains(err.Error(), "both have the id n1") {
		t.Errorf("Init with an id twice = %v; want it to say so", err)
	}
}
