package media

import (
	"math"
	"math/rand/v2"
	"testing"
)

// The closed form equals the definition, also where paths go in circles.
func TestRemovalEffectsEqualRemoving(t *testing.T) {
	for seed := range uint64(20) {
		r, c := rand.New(rand.NewPCG(seed, 0)), Chain{}
		for range 12 {
			path := make([]string, r.IntN(6))
			for i := range path {
				path[i] = string(rune('a' + r.IntN(6)))
			}
			c.AddPath(path, r.Int64N(5), r.Int64N(50))
		}
		buyWithout := func(removed int) float64 {
			chance := make([]float64, len(c.visits))
			for range 500 {
				for from := range chance {
					sum := c.bought[from]
					for to := range chance {
						sum += c.steps[[2]int{from, to}] * chance[to]
					}
					if from != removed {
						chance[from] = sum / c.visits[from]
					}
				}
			}
			return chance[0]
		}
		effects := c.ComputeRemovalEffects()
		for i, name := range c.Media {
			if want := 1 - buyWithout(i+1)/buyWithout(-1); !(math.Abs(effects[i]-want) < 1e-9) {
				t.Errorf("seed %d: effect of %s = %g; want %g", seed, name, effects[i], want)
			}
		}
	}
}
