package operators_test

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators"
)

func TestRowNumberIsSixteenHexDigits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.Uint64().Draw(t, "n")
		if got, want := operators.RowNumber(n), fmt.Sprintf("%016x", n); got != want {
			t.Fatalf("RowNumber(%d) = %s; want %s", n, got, want)
		}
	})
}
