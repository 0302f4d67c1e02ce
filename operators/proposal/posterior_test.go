package proposal

import (
	"math"
	"testing"

	"anabranch.dev/state"
)

func TestBoundDemandMatchesFloatingPoint(t *testing.T) {
	for _, demands := range []float64{1, 8, 1000, 1e6} {
		for _, size := range []float64{1, 12, 1e5} {
			p := measureDemand(Pace{Demands: state.Decimal(demands * 1e6), Units: state.Decimal(demands * size * 1e6), Span: 28 * state.Day})
			for _, level := range []float64{0.5, 0.75, 0.9, 0.999} {
				count := demands / 4
				variance := count*size*(size-1) + size*size*(count+count*count/demands)
				want := count*size + math.Sqrt2*math.Erfinv(2*level-1)*math.Sqrt(variance)
				if got := p.boundDemand(7*state.Day, findDeviations(state.Decimal(level*1e6))); math.Abs(float64(got)-want) > 0.5+want/100 {
					t.Errorf("%v demands of %v at level %v: boundDemand = %d; want %.1f", demands, size, level, got, want)
				}
			}
		}
	}
}
