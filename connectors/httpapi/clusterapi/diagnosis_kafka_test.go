package clusterapi

import (
	"testing"
	"time"
)

func TestGapsCountTheirPartitions(t *testing.T) {
	const gap = "stopped: a gap"
	s := ClusterBody{Inputs: []InputBody{{Name: "sales", State: gap}, {Name: "sales", Partition: 1, State: gap}, {Name: "stock", State: gap}}}
	const want = "not read: sales, stopped: a gap (2 partitions have stopped: see the inputs); not read: stock, stopped: a gap"
	if got := describeGaps(s.listKafkaSymptoms(time.Now())); got != want {
		t.Errorf("describeGaps = %q; want %q", got, want)
	}
}
