package ingest

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/nodetest"
)

func TestInputsAreListedByTopicAndPartition(t *testing.T) {
	var read group.Status
	for _, p := range []core.Partition{{Topic: "stock"}, {Topic: "sales", Partition: 2}, {Topic: "sales", Partition: 1}} {
		read.Partitions = append(read.Partitions, core.PartitionState{Partition: p})
	}
	var got []string
	for _, in := range newIdleInputs(t, nodetest.NewConfig(t)).DescribeInputs([]group.Status{read})[:3] {
		got = append(got, fmt.Sprint(in.Topic, "/", in.Partition))
	}
	if want := []string{"sales/1", "sales/2", "stock/0"}; !slices.Equal(got, want) {
		t.Errorf("describeInputs() = %v; want %v", got, want)
	}
}
