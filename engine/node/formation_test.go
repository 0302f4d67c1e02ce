package node

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// A node that was away when the cluster was decided learns it by asking.
func TestSecondPhaseMissed(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3, nil)
	r.startAll()
	q := r.nodes[0].formation.TestingProposeCluster(patient(t))
	for _, n := range r.nodes {
		if err := n.formation.TestingPromise(t.Context(), q); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.nodes[0].formation.TestingCommit(q); err != nil {
		t.Fatal(err)
	}
	r.clusterID()
	r.ready()
	for i := range r.nodes {
		if got := r.replica(i).Replica; got != fmt.Sprintf("n%d.1", i+1) {
			t.Errorf("node %d has replica %s; want a founding one", i+1, got)
		}
	}
}

// A wiped node that doesn't fit the cluster stays out, and says why.
func TestRefusedByTheCluster(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	for _, tt := range []struct {
		change func(c *Config)
		want   string
	}{
		{func(c *Config) { c.Fingerprint = "f2" }, "fingerprint is f2, not f1"},
		{func(c *Config) { c.Cluster = "other" }, "cluster is test, not other"},
		{func(c *Config) { c.ID = "n9" }, "n9 is not a member"},
	} {
		r.stop(2)
		if err := os.RemoveAll(r.cfgs[2].Dir); err != nil {
			t.Fatal(err)
		}
		good := r.cfgs[2]
		tt.change(&r.cfgs[2])
		r.start(2)
		n := r.nodes[2]
		eventually(t, "a reason", func() bool { return strings.Contains(n.gate.WhyClosed(), tt.want) })
		if err := n.Init(patient(t)); err == nil || n.gate.IsOpen() {
			t.Errorf("Init with %+v = %v; want it refused", tt.want, err)
		}
		if list, err := r.nodes[0].Nodes(patient(t)); err != nil || list[2].Unreachable == "" {
			t.Errorf("Nodes = %+v, %v; want n3 not to answer", list, err)
		}
		r.stop(2)
		r.cfgs[2] = good
		if err := os.RemoveAll(r.cfgs[2].Dir); err != nil {
			t.Fatal(err)
		}
		r.start(2)
		r.ready()
	}
}
