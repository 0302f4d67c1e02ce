package value_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/app/fit/value"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// cdnow is the model of the shop for music, as published.
var cdnow = value.Purchases{R: 0.243, Alpha: 4.414, A: 0.793, B: 2.426}

// probabilityAlive is the paper's formula for a customer still being active.
func probabilityAlive(m *value.Purchases, x int, last, age float64) float64 {
	if x == 0 {
		return 1
	}
	return 1 / (1 + m.A/(m.B+float64(x)-1)*math.Pow((m.Alpha+age)/(m.Alpha+last), m.R+float64(x)))
}

// TestExpected is the example of the authors' note "Implementing the BG/NBD Model for
// Customer Base Analysis in Excel": two purchases after the first, the last one after
// 30.43 of 38.86 weeks, give 1.226 in the next 39.
func TestExpected(t *testing.T) {
	if got := cdnow.ExpectedDays(2, 38.86, 39) * probabilityAlive(&cdnow, 2, 30.43, 38.86); math.Abs(got-1.226) > 0.001 {
		t.Errorf("Expected = %.4f; want 1.226", got)
	}
}

// The cluster's integer arithmetic and interpolation agree with the formulas.
func TestClusterForeseesTheSame(t *testing.T) {
	p := policy.Default(policy.NameValue)
	p.Value.Purchases = cdnow.ToPolicy(26)
	r, rng := profile.NewValueRules(p), rand.New(rand.NewPCG(5, 6))
	for range 2_000 {
		age := 1 + rng.Int64N(700)
		var part profile.PartialProfile
		x, last := 0, int64(0)
		for day := range age {
			if day == 0 || rng.Int64N(age) < 8 {
				part.AddFact(&event.Fact{Kind: "sale.completed", Time: state.Time(20_000+day) * state.Day, Amount: 20 * state.One}, r)
				x, last = x+min(1, int(day)), day
			}
		}
		got := profile.BuildProfile("", []*profile.PartialProfile{&part}, state.Time(20_000+age)*state.Day, r).Value.Terms
		stays := probabilityAlive(&cdnow, x, float64(last)/7, float64(age)/7)
		if a := float64(got.Alive) / 1e6; math.Abs(a-stays) > 0.00001 {
			t.Fatalf("%d purchases, last on day %d of %d: alive = %.6f; want %.6f", x, last, age, a, stays)
		}
		want := cdnow.ExpectedDays(x, float64(age)/7, 26) * stays
		if n := float64(got.Purchases) / 1e6; math.Abs(n-want) > 0.01*want+0.0001 {
			t.Fatalf("%d purchases, last on day %d of %d: %.5f expected; want %.5f", x, last, age, n, want)
		}
	}
}

// The closed form equals numerical integration, also for large A and B and at its singularity.
func TestExpectedEverywhere(t *testing.T) {
	for _, m := range []value.Purchases{
		{R: 0.2426, Alpha: 4.4136, A: 0.7929, B: 2.4259}, {R: 0.5, Alpha: 4, A: 1, B: 2}, {R: 0.5, Alpha: 4, A: 3, B: 9},
		{R: 2, Alpha: 4, A: 8000, B: 8000}, {R: 1, Alpha: 0.5, A: 8000, B: 3}, {R: 2, Alpha: 4, A: 80, B: 8000},
	} {
		for _, x := range []int{0, 1, 16} {
			for _, age := range []float64{1, 10, 600} {
				got, want := m.ExpectedDays(x, age, 13), integratePurchases(&m, float64(x), age, 13)
				if !(math.Abs(got-want) <= 0.01*want) {
					t.Errorf("%+v: after %d in %v weeks %v; want %v", m, x, age, got, want)
				}
			}
		}
	}
}

// integratePurchases adds up over p, the probability to leave after a purchase, whose logarithm goes
// in small steps: (1 − (1 + p·weeks/(α+age))^−(r+x)) / p by the density of Beta(a, b+x).
func integratePurchases(m *value.Purchases, x, age, weeks float64) float64 {
	sum, weight, middle := 0.0, 0.0, m.A/(m.A+m.B+x)
	const steps = 20_000
	for i := range steps {
		log := -40 * (float64(i) + 0.5) / steps
		p := math.Exp(log)
		// relative to the middle, lest it overflow
		w := math.Exp(m.A*(log-math.Log(middle)) + (m.B+x-1)*(math.Log1p(-p)-math.Log1p(-middle)))
		sum += w * -math.Expm1(-(m.R+x)*math.Log1p(p*weeks/(m.Alpha+age))) / p
		weight += w
	}
	return sum / weight
}
