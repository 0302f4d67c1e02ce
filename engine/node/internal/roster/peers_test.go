package roster

import (
	"errors"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

func newUnprobedPeers(t *testing.T) *Peers {
	cfg := nodetest.NewConfig(t)
	dir := nodetest.OpenMember(t, cfg)
	return NewPeers(cfg, dir, wait.NewNotifier(), replica.NewPlacements(state.Sharding{Shards: cfg.Shards}, cfg.Groups), replica.NewSet(cfg, dir))
}

func TestReportedLeader(t *testing.T) {
	p := newUnprobedPeers(t)
	for node, commit := range map[string]uint64{"n2": 5, "n3": 9} {
		p.RecordAnswer(node, &View{Hello: &Hello{Replicas: []ReplicaReport{{Serves: true, Commit: commit}}}})
	}
	for _, want := range []string{"n3", "n2", ""} {
		if got := p.ReportedLeader(0); got != want {
			t.Errorf("reportedLeader(0) = %q; want %q", got, want)
		}
		p.RecordFailure(want, errors.New("silent"))
	}
}

func TestOnlyNewerMembersAreAdopted(t *testing.T) {
	p := newUnprobedPeers(t)
	p.RecordFailure("n3", errors.New("silent"))
	for _, list := range []*core.Members{
		{ClusterID: "C", Version: 2, List: []core.Member{{ID: "n1"}, {ID: "n2"}}},
		{ClusterID: "C", Version: 1},
		{ClusterID: "other", Version: 3},
	} {
		if err := p.AdoptMembers(list); err != nil {
			t.Fatal(err)
		}
	}
	if got := datadir.MemberIDs(p.dir.Identity().Members); !slices.Equal(got, []string{"n1", "n2"}) || p.ViewOf("n3") != nil {
		t.Errorf("members = %v, view of n3 = %v; want n1 and n2, and no view", got, p.ViewOf("n3"))
	}
}
