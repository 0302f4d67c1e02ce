package acceptance

import (
	"fmt"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// The leader's wall clock is set an hour forward, later another leader's an hour
// back. Each gives the leadership up, also when it is started again with that clock
// and made leader. Log time never goes back nor ahead, so that nothing ends early.
func TestClockSteps(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full)
	r := newFaultyTrial(t, "")
	for _, step := range []int{3600, -3600} {
		lead := r.leader()
		before := r.logTime(time.Time{})
		r.order(lead, fmt.Sprintf(`{"clock_step_s": %d}`, step))
		gone := fmt.Sprintf("n%d, whose clock is %d s off, gives the leadership up", lead+1, step)
		process.WaitUntil(t, process.Timeout, gone, func() bool { return r.leader() != lead })
		r.decide(100)
		before = r.logTime(before)

		r.kill(lead)
		r.start(lead)
		r.caughtUp(lead)
		for range 3 {
			code, out := r.nodes[lead].RunCommand("cluster", "transfer", "0", "--to", fmt.Sprint("n", lead+1))
			t.Logf("transfer to n%d = %d: %s", lead+1, code, out)
			process.WaitUntil(t, process.Timeout, gone, func() bool { return r.leader() != lead })
			r.decide(100)
			before = r.logTime(before)
		}
		r.order(lead, `{}`)
	}
	r.finish()
	if n := r.released(); n > 0 {
		t.Errorf("%d orders were released; want none", n)
	}
}

// logTime is the group's clock, which may not have gone back since before, nor be
// ahead of ours.
func (r *trial) logTime(before time.Time) (now time.Time) {
	r.t.Helper()
	var v struct {
		Groups []struct {
			LogTime time.Time `json:"log_time"`
		}
	}
	process.WaitUntil(r.t, process.Timeout, "log time", func() bool {
		lead := r.leader()
		return r.nodes[lead].Get("/v1/cluster", &v) == nil && len(v.Groups) > 0
	})
	now = v.Groups[0].LogTime
	if now.Before(before) || time.Until(now) > 2*time.Second {
		r.t.Errorf("log time is %v after %v, %v ahead of the clock here", now, before, time.Until(now))
	}
	return now
}
