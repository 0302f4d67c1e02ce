package supervision

import (
	"testing"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// The leader's last report may be newer than a new replica's snapshot, and still older than its admission.
func TestNewReplicaIsNotTakenForDropped(t *testing.T) {
	cfg := nodetest.NewConfig(t)
	cfg.ID = "n2"
	dir := nodetest.OpenMember(t, cfg)
	replicas := replica.NewSet(cfg, dir)
	s := replicas.Slots()[0]
	if err := s.SaveRecord(datadir.ReplicaRecord{Generation: 7}); err != nil {
		t.Fatal(err)
	}
	report := &roster.Hello{Replicas: []roster.ReplicaReport{{Serves: true, Members: []string{"n1.1"}, Index: 20}}}
	sv := &Supervisor{peers: roster.NewPeers(cfg, dir, wait.NewNotifier(), replica.NewPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups), replicas)}
	sv.peers.RecordAnswer("n1", &roster.View{Hello: report})
	if by := sv.droppedBy(s, []group.Member{{Replica: "n1.1"}}, 10); by != "" {
		t.Errorf("before its admission is applied, the replica is dropped by %s; want nobody", by)
	}
	if by := sv.droppedBy(s, []group.Member{{Replica: "n1.1"}, {Replica: "n2.7"}}, 10); by != "n1" {
		t.Errorf("after its admission, the replica is dropped by %q; want n1", by)
	}
}
