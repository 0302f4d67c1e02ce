package replay

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/proposals"
)

// BenchmarkReviews replays all invoices without and with the periodic reviews of SKUs.
func BenchmarkReviews(b *testing.B) {
	s, err := UCI(dataset.Path(b, "uci-online-retail"), Options{})
	if err != nil {
		b.Fatal(err)
	}
	for _, enabled := range []bool{false, true} {
		b.Run(fmt.Sprint("reviews=", enabled), func(b *testing.B) {
			plan, reviews := retailPlan(b), 0
			stage := plan.Stage(proposals.StageProposal).Decl
			fire := stage.Timers[0].Fire
			stage.Timers[0].Fire = func(c operators.Context, id string) error { reviews++; return fire(c, id) }
			if !enabled {
				for _, in := range stage.Ins {
					in.Handle = func(operators.Context, state.Visitable) error { return nil }
				}
			}
			for b.Loop() {
				m := newMachineOf(b, plan, core.ClockReplay, nil)
				m.run(s)
				b.ReportMetric(float64(m.records), "records/op")
			}
			b.ReportMetric(float64(reviews)/float64(b.N), "reviews/op")
		})
	}
}
