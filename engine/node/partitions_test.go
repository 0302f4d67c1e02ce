package node

import (
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
)

// TestTopicMadeAnewWhereNothingIsOpen makes a topic anew while one group has all of
// it open, and the other none. The leader of the other has no replica of the first,
// as while one is replaced: what it can't see here must not be opened all the same.
func TestTopicMadeAnewWhereNothingIsOpen(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups, cfg.BalanceEvery = 2, 100*time.Millisecond })
	r.spread(2)
	n := r.nodes[r.leader()]
	eventually(t, "all partitions open", func() bool {
		return len(n.replicas.Group(0).Partitions())+len(n.replicas.Group(1).Partitions()) == partitions
	})
	for _, p := range n.replicas.Group(0).Partitions() {
		if err := n.Move(patient(t), int(core.PartitionShard(p.Partition, n.cfg.Plan, n.placements.Sharding())), 1); err != nil {
			t.Fatal(err)
		}
	}
	r.spread(2)
	n = r.nodes[r.leader()]
	// Who leads now may yet have to apply the last move.
	eventually(t, "group 0 to have none open", func() bool { return len(n.replicas.Group(0).Partitions()) == 0 })
	there := n.replicas.Group(1)
	n.replicas.Slots()[1].SetGroup(nil)
	defer n.replicas.Slots()[1].SetGroup(there)

	adm := newAdmin(t, r.broker.Addr())
	if _, err := adm.DeleteTopics(patient(t), "t.numbers"); err != nil {
		t.Fatal(err)
	}
	const many = 20 // so that some are the first group's
	made, err := adm.CreateTopic(patient(t), many, 1, nil, "t.numbers")
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the stop", func() bool {
		if open := n.replicas.Group(0).Partitions(); len(open) > 0 {
			t.Fatalf("group 0 opens %v of topic %v, which was made anew", open[0].Partition, made.ID)
		}
		return slices.ContainsFunc(n.inputs.DescribeInputs(nil), func(in connectors.InputStatus) bool {
			return in.Topic == "numbers" && strings.HasPrefix(in.State, "stopped: the topic was re-created")
		})
	})
}
