package value_test

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"anabranch.dev/internal/app/fit/value"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestTooFew(t *testing.T) {
	lines := []value.Line{{Customer: "a", Time: state.Day, Paid: state.One}, {Customer: "a", Time: 9 * state.Day, Paid: state.One}}
	if _, err := value.Fit(lines, 9, policy.Default(policy.NameValue).Value); !errors.Is(err, value.ErrTooFew) {
		t.Errorf("Fit to one customer = %v; want %v", err, value.ErrTooFew)
	}
}

// everyDays generates purchases of 800 customers, each at the interval in days that between gives.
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
	if got.Policy.HalfLifeDays != want.Policy.HalfLifeDays || math.Abs(got.Backtest.Spearman-want.Backtest.Spearman) > 0.01 {
		t.Errorf("with a sale of 1970: half-life %d, %+v; want %d, %+v", got.Policy.HalfLifeDays, got.Backtest,
			want.Policy.HalfLifeDays, want.Backtest)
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

// Heavy-tailed spend must not yield an invalid policy.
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
