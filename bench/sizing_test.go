package bench

import (
	"bytes"
	"strings"
	"testing"
	"time"
)

func testSizingOfProcesses(t *testing.T, binary string) {
	cfg := SizingConfig{Customers: 3000, Events: 1000, Binary: binary}
	cfg.Rate, cfg.Warmup, cfg.Duration, cfg.tamper = 100, 50*time.Millisecond, 250*time.Millisecond, loseAndDouble
	var progress bytes.Buffer
	r, err := Sizing(t.Context(), cfg, &progress)
	if err != nil {
		t.Fatalf("%v\n%s", err, progress.String())
	}
	s := r.Sizing
	if err := s.CheckGoals(); err != nil || s.Ratio < 0.5 {
		t.Errorf("ratio = %g, goals: %v; want them met, and at least an even share", s.Ratio, err)
	}
	if want := (Checks{Lost: 3, Doubled: 3}); r.Checks != want {
		t.Errorf("checks = %+v; want only each cluster's lost and doubled decision\n%s", r.Checks, progress.String())
	}
	for _, n := range s.Six.Nodes {
		if len(n.Groups) != 2 || n.Customers == 0 || n.Customers >= 3000 || n.DiskBytes == 0 {
			t.Errorf("one of six nodes = %+v; want two groups, with a part of the customers", n)
		}
	}
	if s.Six.Phases[0].LaneMessages == 0 || s.Six.ClickToAlert.P50 <= 0 {
		t.Errorf("six nodes = %+v; want messages between groups counted, and alerts timed", s.Six)
	}
	customer, order := s.One.Phases[0].Bytes, s.One.Phases[3].Bytes
	// Timers of the shop's stock may still fire while the customers are loaded, which adds a few bytes to each.
	if customer.Lasting <= 100*customer.LastingReserved || order.LastingReserved <= 0 || order.Lasting >= order.Rows {
		t.Errorf("bytes of a customer = %+v, of an order %+v; want only the order in reserved shards, and a part of it expiring", *customer, *order)
	}
}

func TestSizingGoals(t *testing.T) {
	for _, c := range []struct {
		ratio, commits float64
		want           string
	}{{0.7, 1, ""}, {0.701, 1, "holds 0.701"}, {0.5, 1.00001, "takes 1.00001 commits"}} {
		one := ClusterSize{CommitsPerOrder: 1}
		s := SizingResult{Ratio: c.ratio, One: one, Three: one, Six: ClusterSize{CommitsPerOrder: c.commits}}
		if err := s.CheckGoals(); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("CheckGoals(ratio %g, %g commits) = %v; want %q", c.ratio, c.commits, err, c.want)
		}
	}
}
