package notation

import (
	"math/big"
	"testing"

	"anabranch.dev/state"
)

func TestParseDecimal(t *testing.T) {
	for _, c := range []struct {
		text  string
		round bool
		want  state.Decimal
		ok    bool
	}{
		{"2.55", false, 2_550_000, true}, {"-0.000001", false, -1, true}, {"7", false, 7_000_000, true},
		{"007", false, 7_000_000, true}, {"1.2500000000", false, 1_250_000, true}, {"-0", false, 0, true},
		{"1000000000000", false, 1_000_000_000_000_000_000, true}, {"1000000000001", false, 0, false},
		{"1.0000001", false, 0, false}, {"1.0000005", true, 1_000_001, true}, {"-1.00000049", true, -1_000_000, true},
		{"0.9999996", true, 1_000_000, true}, {"51.50735091", true, 51_507_351, true},
		{"", false, 0, false}, {"-", false, 0, false}, {".5", false, 0, false}, {"5.", false, 0, false}, {"+5", false, 0, false},
		{"1e3", false, 1_000_000_000, true}, {"-2.5E-6", true, -3, true}, {"1e999", true, 0, false}, {"1.0.0", true, 0, false}, {"1.0000005x", true, 0, false}, {"NaN", false, 0, false}, {"٣", false, 0, false},
	} {
		if got, ok := ParseDecimal([]byte(c.text), c.round); got != c.want && ok || ok != c.ok {
			t.Errorf("ParseDecimal(%q, %v) = %d, %v; want %d, %v", c.text, c.round, got, ok, c.want, c.ok)
		}
	}
}

func TestParseInteger(t *testing.T) {
	for _, c := range []struct {
		text     string
		want     int64
		ok, over bool
	}{
		{"0", 0, true, false}, {"-0", 0, true, false}, {"-12", -12, true, false}, {"0000000000000000000000012", 12, true, false},
		{"999999999999999999", 999999999999999999, true, false}, {"99999999999999999999", 0, false, true},
		{"", 0, false, false}, {"-", 0, false, false}, {"1.0", 1, true, false}, {"1e3", 1000, true, false}, {"15e-1", 0, false, false}, {"1e30", 0, false, true}, {"+1", 0, false, false},
	} {
		if got, ok, over := ParseInteger([]byte(c.text)); got != c.want && ok || ok != c.ok || over != c.over {
			t.Errorf("ParseInteger(%q) = %d, %v, %v; want %d, %v, %v", c.text, got, ok, over, c.want, c.ok, c.over)
		}
	}
}

// FuzzDecimal: what parses is exact by big arithmetic, and prints back the same.
func FuzzDecimal(f *testing.F) {
	for _, s := range []string{"2.55", "-0.000001", "1000000000000", "1.0000001", "1e3", ".", "-"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		d, ok := ParseDecimal([]byte(s), false)
		if !ok {
			return
		}
		exact, fine := new(big.Rat).SetString(s)
		if !fine || exact.Cmp(big.NewRat(int64(d), int64(state.One))) != 0 {
			t.Fatalf("ParseDecimal(%q) = %d millionths; want %v", s, d, exact)
		}
		if back, ok := ParseDecimal(AppendNumber(nil, d), false); !ok || back != d {
			t.Fatalf("ParseDecimal(%s) = %d, %v; want %d", AppendNumber(nil, d), back, ok, d)
		}
		if back, ok := ParseDecimal([]byte(d.String()), true); !ok || back != d {
			t.Fatalf("ParseDecimal(%s) = %d, %v; want %d", d, back, ok, d)
		}
	})
}
