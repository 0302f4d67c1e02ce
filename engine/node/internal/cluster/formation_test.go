package cluster

import (
	"testing"

	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// A decision needs the promise to stand.
func TestPromises(t *testing.T) {
	t.Parallel()
	cfg := nodetest.NewConfig(t)
	dir := nodetest.OpenEmpty(t, cfg)
	fm := &Formation{cfg: cfg, dir: dir, changes: wait.NewNotifier(), gate: roster.NewGate(),
		placements: replica.NewPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups), replicas: replica.NewSet(cfg, dir)}
	var found []discovery
	for _, node := range []string{"n1", "n2", "n3"} {
		found = append(found, discovery{address: node + ":1", hello: &roster.Hello{Node: node, Knows: cfg.MaxLevel}})
	}
	of := func(id string) *formRequest {
		q := fm.proposeCluster(new(dir.Identity()), found)
		q.ClusterID = id
		return q
	}
	b, a, c := of("B"), of("A"), of("C")
	if err := fm.servePromise(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	if err := fm.servePromise(t.Context(), c); err == nil {
		t.Error("a promise was changed for a larger id")
	}
	if err := fm.servePromise(t.Context(), a); err != nil {
		t.Errorf("promise of a smaller id = %v; want nil", err)
	}
	if err := fm.commitCluster(b); err == nil {
		t.Error("a cluster was decided whose promise was changed")
	}
	if err := fm.commitCluster(a); err != nil {
		t.Fatal(err)
	}
	if err := fm.servePromise(t.Context(), b); err == nil {
		t.Error("a member promised to be one of another cluster")
	}
	if err := fm.servePromise(t.Context(), a); err != nil {
		t.Errorf("promise of the cluster it is in = %v; want nil", err)
	}
}
