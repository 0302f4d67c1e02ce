package value_test

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/fit/value"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// cdnow is the model of the shop for music, as published.
var cdnow = value.Purchases{R: 0.243, Alpha: 4.414, A: 0.793, B: 2.426}

// alive is how likely a customer is still one, by the formula of the paper.
func alive(m *value.Purchases, x int, last, age float64) float64 {
	if x == 0 {
		return 1
	}
	return 1 / (1 + m.A/(m.B+float64(x)-1)*math.Pow((m.Alpha+age)/(m.Alpha+last), m.R+float64(x)))
}

// TestExpected is the example of the authors' note "Implementing the BG/NBD Model for
// Customer Base Analysis in Excel": two purchases after the first, the last one after
// 30.43 of 38.86 weeks, give 1.226 in the next 39.
func TestExpected(t *testing.T) {
	if got := cdnow.Expected(2, 38.86, 39) * alive(&cdnow, 2, 30.43, 38.86); math.Abs(got-1.226) > 0.001 {
		t.Errorf("Expected = %.4f; want 1.226", got)
	}
}

// TestClusterForeseesTheSame: whole numbers and lines between those of a table come to
// what the formulas say.
func TestClusterForeseesTheSame(t *testing.T) {
	p := policy.Default(policy.NameValue)
	p.Value.Purchases = cdnow.Policy(26)
	r, rng := customer.NewValueRules(p), rand.New(rand.NewPCG(5, 6))
	for range 2_000 {
		age := 1 + rng.Int64N(700)
		var part customer.Partial
		x, last := 0, int64(0)
		for day := range age {
			if day == 0 || rng.Int64N(age) < 8 {
				part.Add(&event.Fact{Kind: "sale.completed", Time: state.Time(20_000+day) * state.Day, Amount: 20 * state.One}, r)
				x, last = x+min(1, int(day)), day
			}
		}
		got := customer.BuildPortrait("", []*customer.Partial{&part}, state.Time(20_000+age)*state.Day, r).Value.Terms
		stays := alive(&cdnow, x, float64(last)/7, float64(age)/7)
		if a := float64(got.Alive) / 1e6; math.Abs(a-stays) > 0.00001 {
			t.Fatalf("%d purchases, last on day %d of %d: alive = %.6f; want %.6f", x, last, age, a, stays)
		}
		want := cdnow.Expected(x, float64(age)/7, 26) * stays
		if n := float64(got.Purchases) / 1e6; math.Abs(n-want) > 0.01*want+0.0001 {
			t.Fatalf("%d purchases, last on day %d of %d: %.5f expected; want %.5f", x, last, age, n, want)
		}
	}
}

func TestJudge(t *testing.T) {
	ten := []float64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}
	if j := value.Judge(ten, ten); j.Spearman != 1 || math.Abs(j.TopTenth-10./55) > 1e-9 {
		t.Errorf("Judge of the truth = %+v", j)
	}
	if j := value.Judge([]float64{10, 9, 8, 7, 6, 5, 4, 3, 2, 1}, ten); j.Spearman != -1 || math.Abs(j.TopTenth-1./55) > 1e-9 {
		t.Errorf("Judge of its opposite = %+v", j)
	}
	if j := value.Judge(make([]float64, 10), ten); math.Abs(j.TopTenth-0.1) > 1e-9 {
		t.Errorf("Judge of equal scores = %+v; want a tenth of the purchases", j)
	}
}

// Where nothing differs, nothing is right or wrong.
func TestJudgeOfEqualCustomers(t *testing.T) {
	for _, bought := range []float64{0, 3} {
		if j := value.Judge([]float64{1, 2, 3}, []float64{bought, bought, bought}); math.IsNaN(j.TopTenth) || j.Spearman != 0 {
			t.Errorf("Judge where all bought %v times = %+v; want numbers, and no correlation", bought, j)
		}
	}
}

func TestTooFew(t *testing.T) {
	lines := []value.Line{{Customer: "a", Time: state.Day, Paid: state.One}, {Customer: "a", Time: 9 * state.Day, Paid: state.One}}
	if _, err := value.Fit(lines, 9, policy.Default(policy.NameValue).Value); !errors.Is(err, value.ErrTooFew) {
		t.Errorf("Fit to one customer = %v; want %v", err, value.ErrTooFew)
	}
}

// everyDays are the purchases of 800 customers until a day: how many days there are
// between those of one is what a function says.
func everyDays(until int, between func(customer int) int) (lines []value.Line) {
	for c := range 800 {
		for day := 20_000; day <= 20_000+until; day += between(c) {
			lines = append(lines, value.Line{Customer: fmt.Sprintf("%03d", c), Time: state.Time(day) * state.Day,
				Channel: "own_store", Units: 1, Paid: state.Decimal(10+(c+day)%9) * state.One})
		}
	}
	return lines
}

// One sale with a wrong date changes nothing of what is learned of all others.
func TestFitWithStray(t *testing.T) {
	base := policy.Default(policy.NameValue).Value
	lines := everyDays(360, func(c int) int { return 7 + c%60 })
	want, err := value.Fit(lines, 20_360, base)
	if err != nil {
		t.Fatal(err)
	}
	got, err := value.Fit(append([]value.Line{{Customer: "", Units: 1, Paid: state.One}}, lines...), 20_360, base)
	if err != nil {
		t.Fatal(err)
	}
	if got.Policy.HalfLifeDays != want.Policy.HalfLifeDays || math.Abs(got.Foresight.Spearman-want.Foresight.Spearman) > 0.01 {
		t.Errorf("with a sale of 1970: half-life %d, %+v; want %d, %+v", got.Policy.HalfLifeDays, got.Foresight,
			want.Policy.HalfLifeDays, want.Foresight)
	}
}

func TestNothingToForesee(t *testing.T) {
	base := policy.Default(policy.NameValue).Value
	if _, err := value.Fit(everyDays(360, func(int) int { return 30 }), 20_360, base); !errors.Is(err, value.ErrAlike) {
		t.Errorf("Fit where all buy equally often = %v; want %v", err, value.ErrAlike)
	}
	if _, err := value.Fit(everyDays(100, func(c int) int { return 7 + c%60 }), 20_360, base); !errors.Is(err, value.ErrAlike) {
		t.Errorf("Fit where nobody buys any more = %v; want %v", err, value.ErrAlike)
	}
}

// A purchase in a currency of small units is many of them.
func TestFitInWon(t *testing.T) {
	lines := everyDays(360, func(c int) int { return 7 + c%60 })
	for i := range lines {
		lines[i].Paid *= 30_000
	}
	f, err := value.Fit(lines, 20_360, policy.Default(policy.NameValue).Value)
	if err != nil {
		t.Fatal(err)
	}
	if faults := policy.Check(&event.PolicyPublished{Name: policy.NameValue, Value: &f.Policy}); len(faults) > 0 {
		t.Errorf("where a purchase is of %.0f, the fitted policy has faults: %q", f.Spend.Mean(), faults)
	}
}

// Where few spend nearly all, no policy comes out that can't be published.
func TestFitWithoutMean(t *testing.T) {
	lines := everyDays(360, func(c int) int { return 7 + c%60 })
	for i := range lines {
		c := i * 7919 % 800 // of no other order
		lines[i].Paid = state.Decimal(float64(state.One) * math.Pow(800/float64(1+c), 2))
	}
	if _, err := value.Fit(lines, 20_360, policy.Default(policy.NameValue).Value); !errors.Is(err, value.ErrNoMean) {
		t.Errorf("Fit to purchases without a mean = %v; want %v", err, value.ErrNoMean)
	}
}

// The expectation is what it is on average over how likely somebody leaves: also where
// all leave alike, which makes A and B large, and where the formula has a gap.
func TestExpectedEverywhere(t *testing.T) {
	for _, m := range []value.Purchases{
		{R: 0.2426, Alpha: 4.4136, A: 0.7929, B: 2.4259}, {R: 0.5, Alpha: 4, A: 1, B: 2}, {R: 0.5, Alpha: 4, A: 3, B: 9},
		{R: 2, Alpha: 4, A: 8000, B: 8000}, {R: 1, Alpha: 0.5, A: 8000, B: 3}, {R: 2, Alpha: 4, A: 80, B: 8000},
	} {
		for _, x := range []int{0, 1, 16} {
			for _, age := range []float64{1, 10, 600} {
				got, want := m.Expected(x, age, 13), averaged(&m, float64(x), age, 13)
				if !(math.Abs(got-want) <= 0.01*want) {
					t.Errorf("%+v: after %d in %v weeks %v; want %v", m, x, age, got, want)
				}
			}
		}
	}
}

// averaged adds up over p, the probability to leave after a purchase, whose logarithm goes
// in small steps: (1 − (1 + p·weeks/(α+age))^−(r+x)) / p by the density of Beta(a, b+x).
func averaged(m *value.Purchases, x, age, weeks float64) float64 {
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
