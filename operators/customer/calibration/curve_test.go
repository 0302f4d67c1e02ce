package calibration

import (
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/state"
)

func TestCurveRisesAndKeepsAllCases(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var tally Tally
		for range rapid.IntRange(0, 12).Draw(t, "kinds") {
			chance := state.Decimal(rapid.Int64Range(0, int64(state.One)).Draw(t, "chance"))
			bought := rapid.IntRange(0, 500).Draw(t, "bought")
			for i := range bought + rapid.IntRange(0, 500).Draw(t, "others") {
				tally.AddCase(chance, i < bought)
			}
		}
		curve, all := Curve{Points: fitPoints(tally)}, sumBands(tally.Bands)
		if all.Bought < minBoughtCases {
			if curve.Points != nil {
				t.Fatalf("fitPoints(%v) = %v; want none", tally, curve.Points)
			}
			return
		}
		if got := sumBands(curve.Points); got != all {
			t.Fatalf("sum of the points = %v; want %v", got, all)
		}
		var last state.Decimal
		for chance := state.Decimal(0); chance <= state.One; chance += state.One / 200 {
			got := curve.CorrectChance(chance)
			if got < last || got > state.One {
				t.Fatalf("CorrectChance(%s) = %s; want %s to 1", chance, got, last)
			}
			last = got
		}
	})
}
