package acceptance

import (
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Syncs of a node's log are slow, hang, and fail, on a follower and on the leader.
// Slow ones cost time and nothing else. A leader whose disk hangs ends, and others
// take over; a replica whose sync has failed is replaced.
func TestSyncsGoWrong(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full)
	r := newFaultyTrial(t, "")
	lead, others := r.followers()
	for _, i := range []int{others[0], lead} {
		began := time.Now()
		r.order(i, `{"slow_sync_ms": 200, "of": ".wal"}`)
		r.decide(500)
		t.Logf("n%d's syncs take 200 ms: longest time without a decision %v", i+1, r.gaps.within(began, time.Now()))
		r.order(i, `{}`)
		r.caughtUp(i)
	}

	lead = r.leader()
	began := time.Now()
	r.order(lead, `{"slow_sync_ms": 60000, "of": ".wal"}`)
	select {
	case <-r.nodes[lead].Done():
	case <-time.After(process.Timeout):
		t.Fatalf("n%d goes on though its disk hangs", lead+1)
	}
	r.decide(100)
	t.Logf("the leader's disk hangs: longest time without a decision %v", r.gaps.within(began, time.Now()))
	r.order(lead, `{}`)
	r.start(lead)
	r.caughtUp(lead)

	lead, others = r.followers()
	for _, i := range []int{others[0], lead} {
		name, began := r.replica(i), time.Now()
		r.order(i, `{"fail_sync": ".wal"}`)
		r.nodes[i].AwaitOutput(`"replica is damaged"`)
		r.order(i, `{}`) // the disk is changed for a good one
		r.replaced(t, i, name, began)
		r.quarantined(t, i, name)
	}
	r.finish()
}
