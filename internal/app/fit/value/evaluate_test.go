package value_test

import (
	"math"
	"testing"

	"anabranch.dev/internal/app/fit/value"
)

func TestJudge(t *testing.T) {
	ten := []float64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}
	if j := value.EvaluateScores(ten, ten); j.Spearman != 1 || math.Abs(j.TopTenth-10./55) > 1e-9 {
		t.Errorf("Judge of the truth = %+v", j)
	}
	if j := value.EvaluateScores([]float64{10, 9, 8, 7, 6, 5, 4, 3, 2, 1}, ten); j.Spearman != -1 || math.Abs(j.TopTenth-1./55) > 1e-9 {
		t.Errorf("Judge of its opposite = %+v", j)
	}
	if j := value.EvaluateScores(make([]float64, 10), ten); math.Abs(j.TopTenth-0.1) > 1e-9 {
		t.Errorf("Judge of equal scores = %+v; want a tenth of the purchases", j)
	}
}

// Where nothing differs, nothing is right or wrong.
func TestJudgeOfEqualCustomers(t *testing.T) {
	for _, bought := range []float64{0, 3} {
		if j := value.EvaluateScores([]float64{1, 2, 3}, []float64{bought, bought, bought}); math.IsNaN(j.TopTenth) || j.Spearman != 0 {
			t.Errorf("Judge where all bought %v times = %+v; want numbers, and no correlation", bought, j)
		}
	}
}
