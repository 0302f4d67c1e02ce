package simload_test

import (
	"fmt"
	"os"
	"runtime/debug"
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload"
	"anabranch.dev/internal/testing/tier"
)

// TestTenThousandOrdersWithFailovers: after orders with every kind of change, book and shelf agree, and no hold
// was granted above what could be promised. The seeds take turns with 1, 2 and 4 groups; -seeds adds more.
func TestTenThousandOrdersWithFailovers(t *testing.T) {
	tier.Require(t, tier.Full)
	const ordersPerSeed = 250
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // the heap is small, and collecting it took a fifth of the time
	total := runSeeds(t, max(10_000/ordersPerSeed, *seeds), func(seed uint64) (*sim.Report, error) {
		cfg := sim.Config{Seed: seed, Groups: []int{1, 2, 1, 4, 1}[seed%5], Replicas: 2, SkipReapplying: true,
			Without: []string{sim.Brokers, sim.Halts, sim.ProgressLosses, sim.Twins}, // these only keep the shop waiting

			ReplayCommand: fmt.Sprintf("ANABRANCH_TIER=full go test ./internal/testing/simload -run %s -seed %d", t.Name(), seed)}
		if *only != 0 {
			cfg.Trace = os.Stdout
		}
		return simload.RunOrders(cfg, ordersPerSeed)
	})
	t.Log(total.String())
	for _, path := range simload.OrderPaths() {
		if total.Counts[path] == 0 && *only == 0 {
			t.Errorf("never happened: %s", path)
		}
	}
	if n := total.Counts[simload.OrdersPlaced]; n < 10_000 && *only == 0 {
		t.Errorf("%d orders; want 10,000", n)
	}
}
