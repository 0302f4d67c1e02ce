package bench

import (
	"testing"
	"time"
)

// Each run offers 100 orders a second: 100 as a warm-up, and 200 that are measured.
func TestAchievedRate(t *testing.T) {
	for _, c := range []struct {
		name      string
		perSecond time.Duration // of decisions
	}{{"keeping up", 100}, {"overloaded", 10}} {
		began := time.Unix(1_000_000, 0)
		m := newLatencyMeter(100, 300)
		m.setSchedule(schedule{began: began, rate: 100})
		for n := range 300 {
			m.recordDecision(n, began.Add(time.Duration(n+1)*time.Second/c.perSecond))
		}
		var r Report
		m.fillReport(&r)
		if r.AchievedPerSecond != float64(c.perSecond) || r.Events != 200 {
			t.Errorf("%s: %g a second, %d events; want %d, 200", c.name, r.AchievedPerSecond, r.Events, int(c.perSecond))
		}
	}
}
