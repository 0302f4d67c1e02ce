package core

import "testing"

func TestGapIsAcceptedOnce(t *testing.T) {
	c, p := newBareCore(t), Partition{Topic: "in"}
	for !c.ServesShard(c.txn.cfg.ShardOfPartition(p)) {
		p.Partition++
	}
	gap := &Control{Partition: &p, From: 5, To: 9}
	checkEqual(t, "gap before opening", c.inputs.acceptGap(gap), "partition_unknown")
	checkEqual(t, "opening", c.inputs.openPartition(&Control{Partition: &p, From: 5}), "")
	checkEqual(t, "gap", c.inputs.acceptGap(gap), "")
	checkEqual(t, "gap again", c.inputs.acceptGap(gap), "gap_elsewhere")
	c.inputs.flushPositions()
	c.loadParts()
	checkEqual(t, "next offset", c.Partitions()[0].Next, 9)
}
