package rates_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// Sales that wait to be counted give the counts of those that are counted at once, as below level 6.
func TestWaitingSalesCountTheSame(t *testing.T) {
	want, got := recordCounts(t, 5), recordCounts(t, 6)
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("counts = %q; want %q", got, want)
	}
}

// recordCounts returns the counts after each broadcast.
func recordCounts(t *testing.T, level uint64) (counts []string) {
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	plan := storytest.CutPlan(t, &customers.Feature{}, []string{"bestseller"}, func(b *topology.Builder) {
		topology.FeedPort(b, "sales", "bestseller<item.sold", func(*event.ItemSold) string { return "mugs" })
	})
	rig, err := operatortest.NewRigAt(level, 1, plan, 20_000*state.Day)
	must(nil, err)
	random := rand.New(rand.NewPCG(1, 2))
	for range 10 {
		must(rig.Step(state.Day - rig.Now()%state.Day - 30*state.Second)) // midnight comes among the sales
		for range random.IntN(100) {
			must(rig.Tell("item.sold", &event.ItemSold{SKU: fmt.Sprint(random.IntN(2 * rates.BestsellerCounters)), Units: random.Int64N(4)}, operatortest.Envelope{}))
			must(rig.Step(state.Second))
		}
		must(rig.Step(rates.BestsellerInterval))
		must(nil, rig.Rows("bestseller", "mugs", func(_ *state.Table, _ string, v state.Visitable) { counts = append(counts, fmt.Sprint(v)) }))
	}
	return counts
}
