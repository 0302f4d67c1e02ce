package identity_test

import (
	"fmt"
	"math"
	"testing"

	"anabranch.dev/operators/identity"
)

func TestFormatSequence(t *testing.T) {
	for _, n := range []int64{math.MinInt64, -1, 0, 7, 1234, 1e16 - 1, 1e16, math.MaxInt64} {
		if got, want := identity.FormatSequence(n), fmt.Sprintf("%016d", n); got != want {
			t.Errorf("FormatSequence(%d) = %q; want %q", n, got, want)
		}
	}
}
