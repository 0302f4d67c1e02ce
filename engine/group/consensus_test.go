package group

import (
	"context"
	"errors"
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
)

func TestReplicatesAndTransfersOnStop(t *testing.T) {
	c := newTrio(t, func(_ int, cfg *Config) { cfg.Level = feature.AppendStreams - 1 })
	c.addMany("a", 50)
	c.expectSame("a", 50)
	old := c.leader()
	if err := c.close(old.node); err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	now := c.leader()
	t.Logf("serves %v after the old leader has stopped", time.Since(begun))
	c.add("more", "a")
	c.open(old.node)
	c.expectSame("a", 51)
	expectTotals(t, c.b, "a", 51)

	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	if err := old.TransferLeadership(ctx, ""); !errors.Is(err, ErrNotLeader) {
		t.Errorf("Transfer on a follower = %v; want %v", err, ErrNotLeader)
	}
	begun = time.Now()
	eventually(t, "a transfer to a replica that has just come back", func() bool {
		return now.TransferLeadership(ctx, nodeName(old.node)) == nil
	})
	eventually(t, "the named node leads", old.Leading)
	t.Logf("transferred within %v", time.Since(begun))
	eventually(t, "a follower knows who leads", func() bool { return now.Leader() == old.replica() })
}
