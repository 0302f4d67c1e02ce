package ingest

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/nodetest"
)

// notes is a fetcher that only writes down what it is told.
type notes struct {
	connectors.Fetcher
	told []string
}

func (n *notes) Assign(_ connectors.PartitionID, offset int64) {
	n.told = append(n.told, fmt.Sprint("assign ", offset))
}
func (n *notes) Remove(connectors.PartitionID) { n.told = append(n.told, "remove") }
func (n *notes) Pause(connectors.PartitionID)  { n.told = append(n.told, "pause") }
func (n *notes) Resume(connectors.PartitionID) { n.told = append(n.told, "resume") }
func (n *notes) Poll(context.Context) ([]connectors.Fetch, error) {
	return nil, nil
}

// TestReaderOfAPartition has a partition's shard move between two groups that
// are led by one node. The leadership that read it may hear of that before or after
// the one that reads it now has begun to.
func TestReaderOfAPartition(t *testing.T) {
	t.Parallel()
	const oldLeadership, newLeadership = 11, 22
	for _, tt := range []struct {
		name string
		do   []fetchAction
		want []string
	}{
		{"the old reader ends first", []fetchAction{
			{leader.Action{Kind: leader.Remove}, 0, oldLeadership},
			{leader.Action{Kind: leader.Assign, Offset: 7}, 1, newLeadership},
			{leader.Action{Kind: leader.Pause}, 1, newLeadership},
		}, []string{"remove", "assign 7", "pause"}},
		{"the old reader ends last", []fetchAction{
			{leader.Action{Kind: leader.Assign, Offset: 7}, 1, newLeadership},
			{leader.Action{Kind: leader.Pause}, 0, oldLeadership},
			{leader.Action{Kind: leader.Resume}, 0, oldLeadership},
			{leader.Action{Kind: leader.Remove}, 0, oldLeadership},
			{leader.Action{Kind: leader.Remove}, 1, newLeadership},
		}, []string{"assign 7", "remove"}},
		{"the old reader begins again", []fetchAction{
			{leader.Action{Kind: leader.Assign, Offset: 7}, 1, newLeadership},
			{leader.Action{Kind: leader.Assign, Offset: 3}, 0, oldLeadership},
			{leader.Action{Kind: leader.Remove}, 0, oldLeadership},
		}, []string{"assign 7"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			cfg := nodetest.NewConfig(t)
			cfg.Groups = 2
			po, f := newIdleInputs(t, cfg).poller, &notes{}
			id := connectors.PartitionID{Topic: "t.numbers", TopicID: "x"}
			to, _ := po.findRoute(id)
			shard := to.shard
			tell := func(w fetchAction) {
				t.Helper()
				w.Partition = id
				po.EnqueueActions(w.group, w.leadership, []leader.Action{w.Action})
				if _, err := po.pollOnce(t.Context(), f); err != nil {
					t.Fatal(err)
				}
			}
			po.placements.MergeNewer([]core.Placement{{Shard: shard, Group: 0, Version: 1}})
			tell(fetchAction{leader.Action{Kind: leader.Assign}, 0, oldLeadership})
			po.placements.MergeNewer([]core.Placement{{Shard: shard, Group: 1, Version: 2}})
			for _, w := range tt.do {
				tell(w)
			}
			if want := append([]string{"assign 0"}, tt.want...); !slices.Equal(f.told, want) {
				t.Errorf("the fetcher was told %q; want %q", f.told, want)
			}
		})
	}
}
