package report

import (
	"slices"
	"testing"

	"anabranch.dev/state"
)

func TestNewFigureShiftsNoOther(t *testing.T) {
	figures := []figure{newCount("ratings", sumRated, ""), newMeanScore("satisfaction", sumScores, sumRated, "")}
	for at := range len(figures) + 1 {
		m := &measure{figures: slices.Insert(slices.Clone(figures), at, newCount("reopened", sumReopened, ""))}
		x := newRow(newSumLayout(m.figures))
		x.add(sumScores.plusWide(state.One.Times(9)), sumReopened.plus(7), sumRated.plus(2))
		s := &scan{query: &query{measure: m}}
		want := slices.Insert([]any{int64(2), "4.50"}, at, any(int64(7)))
		if got := s.appendFigures(nil, x); !slices.Equal(got, want) {
			t.Errorf("cells with a new figure at %d = %v; want %v", at, got, want)
		}
	}
}

func TestSumWithoutAFigurePanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("a row of feedback took clicks; want a panic")
		}
	}()
	newRow(newSumLayout(feedback.figures)).add(sumClicks.plus(1))
}
