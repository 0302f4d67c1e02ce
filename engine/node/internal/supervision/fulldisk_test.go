package supervision

import (
	"errors"
	"testing"

	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// n1 has room and knows nothing of n3, so all depends on what n2 has reported.
func TestOnlyFullDiskMakesGroupReadOnly(t *testing.T) {
	for name, tt := range map[string]struct {
		report         roster.ReplicaReport
		knows          uint64
		isSilent, want bool
	}{
		"sound":                    {report: roster.ReplicaReport{Votes: true, Healthy: true}, knows: feature.Healing},
		"full":                     {report: roster.ReplicaReport{Votes: true}, knows: feature.Healing, want: true},
		"full, and silent since":   {report: roster.ReplicaReport{Votes: true}, knows: feature.Healing, isSilent: true},
		"damaged":                  {report: roster.ReplicaReport{Damaged: "bad record"}, knows: feature.Healing},
		"failed in an older build": {report: roster.ReplicaReport{Votes: true}, knows: feature.Healing - 1},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := nodetest.NewConfig(t)
			dir := nodetest.OpenMember(t, cfg)
			replicas := replica.NewSet(cfg, dir)
			placements := replica.NewPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups)
			sv := &Supervisor{cfg: cfg, dir: dir, peers: roster.NewPeers(cfg, dir, wait.NewNotifier(), placements, replicas)}
			sv.peers.RecordAnswer("n2", &roster.View{Hello: &roster.Hello{Knows: tt.knows, Replicas: []roster.ReplicaReport{tt.report}}})
			if tt.isSilent {
				sv.peers.RecordFailure("n2", errors.New("no answer"))
			}
			if count := sv.countRoom(replicas.Slots()[0], false); count.isReadOnly() != tt.want {
				t.Errorf("read-only with %+v = %v; want %v", count, count.isReadOnly(), tt.want)
			}
		})
	}
}
