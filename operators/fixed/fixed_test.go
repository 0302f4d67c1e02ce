package fixed

import (
	"math"
	"testing"

	"pgregory.net/rapid"
)

func TestAgreesWithFloats(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := rapid.Int64Min(0).Draw(t, "a"), rapid.Int64Min(0).Draw(t, "b"), rapid.Int64Min(1).Draw(t, "c")
		check := func(name string, got int64, want, share float64) {
			if math.Abs(float64(got)-want) > 1+want*share {
				t.Errorf("%s = %d; want %g", name, got, want)
			}
		}
		check("MulDiv(a, b, c)", MulDiv(a, b, c), min(math.MaxInt64, float64(a)*float64(b)/float64(c)), 1e-12)
		check("Halve(a, b, c)", Halve(a, b, c), float64(a)*math.Exp2(-float64(b)/float64(c)), 1e-3)
		check("Log2(c)", Log2(uint64(c)), math.Log2(float64(c))*(1<<LogBits), 1e-12)
		if root := uint64(Sqrt(a)); root*root > uint64(a) || (root+1)*(root+1) <= uint64(a) {
			t.Errorf("Sqrt(%d) = %d", a, root)
		}
	})
}
