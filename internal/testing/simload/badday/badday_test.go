package badday_test

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/internal/testing/simload/badday"
	"anabranch.dev/internal/testing/tier"
)

// usualSeeds take every path, and bring each policy together with each number of groups.
const usualSeeds = 9

// manySeeds take every path, wherever they begin.
const manySeeds = 60

var (
	first    = flag.Uint64("first", 1, "the first seed")
	seeds    = flag.Uint64("seeds", usualSeeds, "the number of seeds")
	changing = flag.Int("changing", 20, "the number of changing orders per day")
	trace    = flag.Bool("steps", false, "print the trace of the simulator")
)

// runDay lets the seeds take turns with 1, 2 and 4 groups.
func runDay(seed uint64) (*sim.Report, error) {
	cfg := sim.Config{Seed: seed, Groups: []int{4, 1, 2}[seed%3], Replicas: 2, SkipReapplying: seed%10 != 1,
		ReplayCommand: fmt.Sprintf(
			"ANABRANCH_TIER=ci go test ./internal/testing/simload/badday -first %d -seeds 1 -changing %d",
			seed, *changing)}
	if *trace {
		cfg.Trace = os.Stdout
	}
	return badday.Run(cfg, *changing)
}

func listPaths() []string {
	paths := []string{"leader crashed", "node crashed", "leader changed", "cluster down", "broker away", "move done",
		"fee", "discount on one product", "discount on the basket", "coupon.returned", "coupon.retaken", "coupon used again",
		"cancelled whole", "cancelled in part", "collected what was shipped to the store",
		"return against an order", "return against a receipt", "late return against an order", "late return against a receipt",
		"return as a negative line", "return without a document", "returns_not_taken at ignores",
		"never listed", "at its promise: served or cancelled", "at its promise: listed"}
	for prefix, names := range map[string]string{
		"task: ":                  "warehouse serves ignores picks rejects closes late",
		"overdue: ":               "ignores picks closes late",
		"released: ":              "cancelled rejected overdue moved shipped_elsewhere expired",
		"changed: ":               "ready collected pickup_expired sent_to_store held hold_released moved not_moved",
		"person: ":                "move source hold release",
		"allocated after it was ": "failed backordered",
		"listed: ":                "accept_overdue ship_overdue ready_overdue collect_overdue supply_overdue failed expired held promise_passed",
	} {
		for name := range strings.FieldsSeq(names) {
			paths = append(paths, prefix+name)
		}
	}
	for _, name := range []string{"edit", "bundle", "repeated SKU", "discount", "void", "moved", "ship to store",
		"return", "rejected", "cancellation", "line removed", "lines renumbered", "edit after a return",
		"shipped share corrected",
		"damaged return", "return before its shipment", "parcel to the store voided",
		"discount returned before a cancellation"} {
		paths = append(paths, "changing: "+name)
	}
	if *seeds*uint64(*changing) >= 2000 { // about one order in a hundred has this
		paths = append(paths, "changing: bundle regrouped")
	}
	return paths
}

// TestBadDay runs the days, and wants every path taken in them.
func TestBadDay(t *testing.T) {
	tier.Require(t, tier.CI)
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // the heap is small
	total, err := sim.RunSeeds(t.Context(), *first, *seeds, runDay, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(total.String())
	if *seeds < manySeeds && (*first != 1 || *seeds < usualSeeds) {
		return
	}
	orders := int64(*seeds) * int64(*changing)
	for name, percent := range map[string]int64{
		"changing orders": 100, "changing: undone": 65, "changing: moved": 40, "changing: all features": 15,
	} {
		if total.Counts[name]*100 < orders*percent {
			t.Errorf("%s = %d; want at least %d %% of %d", name, total.Counts[name], percent, orders)
		}
	}
	for _, path := range listPaths() {
		if total.Counts[path] == 0 {
			t.Errorf("never happened: %s", path)
		}
	}
}
