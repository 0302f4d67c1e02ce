package cluster

import (
	"reflect"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/nodetest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/wait"
)

func TestNodeTakesOnlyWhatFits(t *testing.T) {
	sizes := measureGroups([]*roster.Hello{nil,
		{Replicas: []roster.ReplicaReport{{Group: 0, Bytes: 100}, {Group: 1, Bytes: 10}}},
		{Replicas: []roster.ReplicaReport{{Group: 0, Bytes: 1}}}}, 2)
	for free, want := range map[int64]layout.Node{0: {}, 201: {}, 150: {Barred: []int{0}}, -1: {Barred: []int{0, 1}, Unfit: true}} {
		var got layout.Node
		judgeRoom(&got, free, sizes)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("judgeRoom(%d) = %+v; want %+v", free, got, want)
		}
	}
}

func TestFormerReplicaHoldsUpAStepButNoForecast(t *testing.T) {
	cfg := nodetest.NewConfig(t)
	dir := nodetest.OpenMember(t, cfg)
	ms := &Membership{cfg: cfg, peers: roster.NewPeers(cfg, dir, wait.NewNotifier(), nil, replica.NewSet(cfg, dir))}
	l := &layout.Layout{Factor: 1, Groups: []layout.Group{{Holders: []string{"n2"}}}}
	list := &core.Members{Layout: l, List: []core.Member{{ID: "n2", State: datadir.MemberLeaving}, {ID: "n3"}}}
	for _, m := range list.List {
		ms.peers.RecordAnswer(m.ID, &roster.View{Hello: &roster.Hello{Stage: string(datadir.StageFormed), Holding: &roster.Holding{},
			Replicas: []roster.ReplicaReport{{Healthy: true, Votes: true}}}})
	}
	if why := whyNodeStays(l, "n2", ms.listNodes(list)); why != "" {
		t.Errorf("whyNodeStays(n2) = %q; want no reason", why)
	}
	if next := l.BeginMove(ms.listTargets(list)); next != nil {
		t.Errorf("BeginMove = %+v; want none before n3 has deleted its replica", next.Move)
	}
}
