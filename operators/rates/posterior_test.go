package rates_test

import (
	"testing"

	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
)

func TestMean(t *testing.T) {
	type day struct{ yes, no int64 }
	for _, test := range []struct {
		name string
		days map[int64]day // by age
		want state.Decimal
	}{
		{"nothing known", nil, 950_000},
		{"one rejection", map[int64]day{0: {no: 1}}, 904_761},       // 19 / 21
		{"a month later", map[int64]day{30: {no: 1}}, 926_829},      // 19 / 20.5
		{"two months later", map[int64]day{60: {no: 1}}, 938_271},   // 19 / 20.25
		{"half a year later", map[int64]day{180: {no: 1}}, 950_000}, // forgotten
		{"mended by shipments", map[int64]day{0: {yes: 19, no: 1}}, 950_000},
		{"on several days", map[int64]day{0: {yes: 4}, 30: {no: 4}}, 884_615}, // 23 / 26
		{"no end", map[int64]day{0: {yes: 1 << 62, no: 1 << 62}}, 500_000},
	} {
		var p rates.Counts
		for age, d := range test.days {
			p.Add(age, d.yes, d.no)
		}
		if got := p.Mean(rates.Counts{For: 19 * state.One, Against: state.One}); got != test.want {
			t.Errorf("%s: Mean() = %s; want %s", test.name, got, test.want)
		}
	}
}

func decayWeight(age int64) state.Decimal {
	var p rates.Counts
	p.Add(age, 1, 0)
	return p.For
}

func TestWeightFalls(t *testing.T) {
	if got := decayWeight(0); got != state.One {
		t.Errorf("weight(0) = %s; want 1", got)
	}
	for d := range int64(rates.DaysKept) {
		if a, b := decayWeight(d), decayWeight(d+1); b >= a {
			t.Errorf("weight(%d) = %s, weight(%d) = %s; want less", d, a, d+1, b)
		}
		if half := decayWeight(d + rates.HalfLife); half != decayWeight(d)/2 && half != 0 {
			t.Errorf("weight(%d) = %s; want half of weight(%d) = %s", d+rates.HalfLife, half, d, decayWeight(d))
		}
	}
}
