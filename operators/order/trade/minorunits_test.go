package trade_test

import (
	"math/rand/v2"
	"testing"

	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// A share above its weight would make a line negative, and the next proration would panic.
func TestSharesAddUpAndStayWithinTheirWeights(t *testing.T) {
	const cent = state.One / 100
	random := rand.New(rand.NewPCG(1, 0))
	for i := range 10_000 {
		grain := []state.Decimal{cent, 1}[i%2]
		weights, whole := make([]state.Decimal, 1+random.IntN(6)), state.Decimal(0)
		for k := range weights {
			weights[k] = state.Decimal(random.Int64N(int64(4*cent))) / grain * grain
			whole += weights[k]
		}
		amount := state.Decimal(random.Int64N(int64(whole+1))) / grain * grain
		shares, left := trade.DivideInUnits(amount, weights, cent), amount
		for k, share := range shares {
			left -= share
			if share < 0 || share > weights[k] || share%grain != 0 {
				t.Fatalf("DivideInUnits(%s, %v) = %v", amount, weights, shares)
			}
		}
		if left != 0 {
			t.Fatalf("DivideInUnits(%s, %v) = %v, which leaves %s", amount, weights, shares, left)
		}
	}
}
