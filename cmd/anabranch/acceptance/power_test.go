package acceptance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// order tells a node's disk and clock what is to go wrong.
func (r *trial) order(i int, orders string) { process.InjectFaults(r.t, r.faultyDir(i), orders) }

// losePower has the machines of some nodes stop at once, with what was not synced
// gone, and starts them again. It returns the names that their replicas had.
func (r *trial) losePower(nodes ...int) map[int]string {
	r.t.Helper()
	names := map[int]string{}
	for _, i := range nodes {
		names[i] = r.replica(i)
	}
	for _, i := range nodes {
		r.order(i, `{"cut_power": "all is lost that was not synced"}`)
	}
	for _, i := range nodes {
		select {
		case <-r.nodes[i].Done():
		case <-time.After(process.Timeout):
			r.t.Fatalf("n%d goes on without power", i+1)
		}
	}
	for _, i := range nodes {
		r.start(i)
	}
	return names
}

// Machines lose their power while orders are decided: a follower's, the leader's,
// and two of three at once. In durability disk they come back as who they were, and
// nothing that was acknowledged is missing or done twice.
func TestPowerLoss(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // builds a program of its own
	r := newFaultyTrial(t, "")
	lead, others := r.followers()
	for _, nodes := range [][]int{others[:1], {lead}, others} {
		r.decide(200)
		began := time.Now()
		for i, name := range r.losePower(nodes...) {
			r.caughtUp(i)
			if now := r.replica(i); now != name {
				t.Errorf("n%d has replica %s in place of %s; want the same", i+1, now, name)
			}
		}
		r.decide(100)
		t.Logf("%d of three without power; longest time without a decision %v", len(nodes), r.gaps.within(began, time.Now()))
	}
	r.finish()
}

// In durability memory a machine that loses its power may have lost what it had
// acknowledged last. It says so and is replaced while the others have it. Two of
// three are not: nothing is made up in place of what may be gone.
func TestPowerLossInMemory(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full)
	r := newFaultyTrial(t, ", durability: memory")
	lead, others := r.followers()
	for _, i := range []int{others[0], lead} {
		r.decide(200)
		began := time.Now()
		name := r.losePower(i)[i]
		r.replaced(t, i, name, began)
		r.quarantined(t, i, name)
	}
	r.finish()

	r.orders = r.shop.flow(200)
	lead, others = r.followers()
	r.decide(200)
	names := r.losePower(others...)
	for n, i := range others {
		r.nodes[i].AwaitOutput(fmt.Sprintf(`"replica is not replaced".*n%d is damaged too`, others[1-n]+1))
		if now := r.replica(i); now != names[i] {
			t.Errorf("n%d has replica %s in place of %s; want the same", i+1, now, names[i])
		}
		code, out := r.nodes[lead].RunCommand("cluster", "status")
		if want := fmt.Sprintf("group 0 on node n%d is corrupt: ", i+1); code != 3 || !strings.Contains(out, want) || !strings.Contains(out, "graceful shutdown") {
			t.Errorf("cluster status = %d, lacks %q and why:\n%s", code, want, out)
		}
	}
	r.log.good()
}
