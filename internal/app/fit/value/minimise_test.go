package value

import (
	"math"
	"testing"
)

func TestFindMinimum(t *testing.T) {
	for name, f := range map[string]func(x, y float64) float64{
		"Rosenbrock's valley": func(x, y float64) float64 { return math.Pow(1-x, 2) + 100*math.Pow(y-x*x, 2) },
		"undefined nearby":    func(x, y float64) float64 { return math.Hypot(x-1, y-1) + 0*math.Sqrt(1.01-x) },
	} {
		at, err := findMinimum(2, func(p []float64) float64 { return f(p[0], p[1]) })
		if err != nil || !(math.Hypot(at[0]-1, at[1]-1) < 1e-6) {
			t.Errorf("%s: minimum at %v, %v; want 1, 1", name, at, err)
		}
	}
	if at, err := findMinimum(2, func([]float64) float64 { return math.NaN() }); err == nil {
		t.Errorf("minimum of an undefined function at %v; want an error", at)
	}
}
