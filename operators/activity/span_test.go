package activity_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/activity"
	"anabranch.dev/state"
)

// The spans are those of the sorted events, whatever order they come in.
func TestSpansDoNotDependOnOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		times := rapid.SliceOfN(rapid.IntRange(0, 300), 1, 40).Draw(t, "times")
		var spans []activity.Span
		for _, at := range times {
			spans, _ = activity.AddSpan(spans, activity.Span{From: state.Time(at), Until: state.Time(at), Count: 1}, 10)
		}
		slices.Sort(times)
		var want []activity.Span
		for i, at := range times {
			if i == 0 || at-times[i-1] > 10 {
				want = append(want, activity.Span{From: state.Time(at)})
			}
			last := &want[len(want)-1]
			last.Until = state.Time(at)
			last.Count++
		}
		if !slices.Equal(spans, want) {
			t.Fatalf("spans of %v = %v; want %v", times, spans, want)
		}
	})
}
