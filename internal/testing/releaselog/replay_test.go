package releaselog

import (
	"strings"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
)

// Recordings of operators that have a plan of their own are replayed beside their stories.
func TestReleasedLogs(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"allocation", "coupon", "credit", "epcis", "gate", "imports", "policy", "proposal", "receipt", "reference",
		"retail", "scores", "shelf", "shop", "shop-coupons", "shop-credit", "shop-replay", "shop-segments", "shop-service", "worklist-shop",
		"absence", "bad-day", "capture", "capture-databases", "containers", "gate-steps", "import-marks", "marketing",
		"money", "regulars", "trade", "trend"} {
		t.Run(name, func(t *testing.T) { Replay(t, name, plan) })
	}
}

func TestChangedRowsAreFound(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, table := range plan.Stage(ordering.StageAllocation).Decl.Tables {
		table.Lifetime += state.Day
	}
	for _, path := range []string{"testdata/0.1.0/allocation.gz", "testdata/0.2.0/retail.gz", "testdata/0.3.0/retail.gz",
		"testdata/0.4.0/retail.gz"} {
		if _, err := replayFile(path, plan); err == nil || !strings.Contains(err.Error(), "rows differ") {
			t.Errorf("replay of %s with orders that are kept a day longer = %v; want rows to differ", path, err)
		}
	}
}
