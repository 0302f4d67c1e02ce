package state_test

import (
	"math"
	"math/big"
	"testing"

	"anabranch.dev/state"
)

var edges = []int64{0, 1, -1, 999_999, -1_000_000, 1 << 32, -1 << 32, 1<<62 + 12345, math.MaxInt64, math.MinInt64 + 1, math.MinInt64}

func TestWideDecimalAgreesWithBigNumbers(t *testing.T) {
	var products []state.WideDecimal
	for _, a := range edges {
		for _, b := range edges {
			got := state.Decimal(a).Times(b)
			wantNumber(t, got, new(big.Int).Mul(big.NewInt(a), big.NewInt(b)))
			if fits := new(big.Int).Add(big.NewInt(a), big.NewInt(b)).IsInt64(); state.Decimal(a).CanAdd(state.Decimal(b)) != fits {
				t.Errorf("%d.CanAdd(%d) = %t", a, b, !fits)
			}
			if a != math.MinInt64 || b != math.MinInt64 { // twice that product is beyond 128 bits
				products = append(products, got)
			}
		}
	}
	for _, a := range products {
		wantNumber(t, a.Negate(), new(big.Int).Neg(a.Millionths()))
		for _, b := range products {
			wantNumber(t, a.Add(b), new(big.Int).Add(a.Millionths(), b.Millionths()))
			if want := a.Millionths().Cmp(b.Millionths()) > 0; a.Exceeds(b) != want {
				t.Fatalf("%s.Exceeds(%s) = %t", a, b, !want)
			}
		}
	}
}

func wantNumber(t *testing.T, got state.WideDecimal, want *big.Int) {
	t.Helper()
	_, fits := got.Narrow()
	parsed, ok := state.ParseWideDecimal(got.String())
	if got.Millionths().Cmp(want) != 0 || fits != want.IsInt64() || !ok || parsed != got {
		t.Fatalf("%s (fits: %t) is parsed as %s, %t; want %s millionths", got, fits, parsed, ok, want)
	}
}

func TestWideDecimalText(t *testing.T) {
	for text, want := range map[string]string{
		"0": "0.00", "-0.5": "-0.50", "9223372036854.775808": "9223372036854.775808", "-9300000000000.010": "-9300000000000.01",
		"": "", "-": "", ".5": "", "+1": "", "1e3": "", "1_0": "", "1.-5": "", "1.2.3": "", "0.0000001": "", "1000000000000000000000000000000000": "",
	} {
		if got, ok := state.ParseWideDecimal(text); ok != (want != "") || ok && got.String() != want {
			t.Errorf("ParseWideDecimal(%q) = %s, %t; want %q", text, got, ok, want)
		}
	}
}
