package duetime

import (
	"testing"

	"anabranch.dev/state"
)

func TestZeroIsNeverDue(t *testing.T) {
	for _, c := range []struct {
		a, b, earlier state.Time
		comes         bool
	}{{0, 0, 0, false}, {0, 5, 5, false}, {5, 0, 5, false}, {5, 5, 5, true}, {4, Max, 4, true}, {6, 5, 5, false}} {
		if got := Earlier(c.a, c.b); got != c.earlier {
			t.Errorf("Earlier(%d, %d) = %d; want %d", c.a, c.b, got, c.earlier)
		}
		if got := ComesBy(c.a, c.b); got != c.comes {
			t.Errorf("ComesBy(%d, %d) = %t; want %t", c.a, c.b, got, c.comes)
		}
	}
}
