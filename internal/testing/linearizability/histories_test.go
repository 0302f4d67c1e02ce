package linearizability

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/internal/testing/tier"
)

var onlySeed = flag.Uint64("seed", 0, "run this history alone")

const (
	coverageHistories = 50 // are enough for every fault and outcome to happen
	clients           = 4
	lasts             = 8 * time.Second // of virtual time
	healed            = 30 * time.Second
)

// runHistory runs clients and faults in virtual time and returns the violations.
func runHistory(t *testing.T, seed uint64, counts map[string]int) (faults []error) {
	t.Helper()
	var shop *Shop
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, seed)
		shop = &Shop{API: c.sendRequest, Nodes: nodes, Seed: seed, Timeout: 1500 * time.Millisecond, Pause: 120 * time.Millisecond, History: &History{}}
		ctx, cancel := context.WithTimeout(t.Context(), healed)
		defer cancel()
		if err := shop.Open(ctx); err != nil {
			t.Fatal(err)
		}
		x := &nemesis{cluster: c, dice: rand.New(rand.NewPCG(seed, 2)), counts: counts}
		busy, over := context.WithTimeout(t.Context(), lasts)
		defer over()
		troubled := make(chan struct{})
		go func() { defer close(troubled); x.run(busy) }()
		shop.Run(busy, clients)
		<-troubled
		ctx, cancel = context.WithTimeout(t.Context(), healed)
		defer cancel()
		for _, err := range []error{c.awaitReady(ctx), shop.Close(ctx)} {
			if err != nil {
				faults = append(faults, err)
			}
		}
		c.stopNodes()
	})
	// Check outside the bubble, where the checker's timeout works.
	countOutcomes(shop.History, counts)
	return append(faults, shop.History.Check()...)
}

func countOutcomes(h *History, counts map[string]int) {
	for _, o := range h.Operations() {
		counts[o.Kind.name(o.Stale)+" "+o.Outcome.name()]++
	}
}

// TestHistories checks many histories. Raft draws its own timeouts, so a seed fixes
// requests and faults but not races.
func TestHistories(t *testing.T) {
	n := tier.Pick[uint64](t, 5, 5, 250)
	first := uint64(1)
	if *onlySeed > 0 {
		first, n = *onlySeed, 1
	}
	counts := map[string]int{}
	for seed := first; seed < first+n; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			for _, err := range runHistory(t, seed, counts) {
				t.Error(err)
			}
			if t.Failed() {
				t.Logf("replay with: go test ./internal/testing/linearizability -run TestHistories -seed %d -count 20", seed)
			}
		})
	}
	t.Log(counts)
	must := []string{"place maybe", "place key reused", "cancel done", "receive maybe", "receive again", "read done", "read maybe", "stale read done"}
	for _, f := range faults {
		must = append(must, f.name)
	}
	for _, what := range must {
		if n >= coverageHistories && counts[what] == 0 {
			t.Errorf("%s: never", what)
		}
	}
}
