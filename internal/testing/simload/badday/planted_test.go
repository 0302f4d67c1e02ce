//go:build plantedbugs

package badday_test

import (
	"errors"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/testing/sim"
)

// TestPlantedBugsOfABadDay checks that a seed which passes in TestBadDay shows all symptoms of each bug.
func TestPlantedBugsOfABadDay(t *testing.T) {
	const seed = 7
	symptoms := map[string][]string{
		"deadline: a location that has picked is not watched": {"passes its promise unseen", "is not listed as", "is not sourced again"},
		"deadline: a miss outlasts its task":                  {"is listed as"},
		"money: a refund ignores the discount": {"total returned is", "report of returns", "credit of sales is", "spending of",
			"net sales of"},
		"coupon: one lost line gives the coupon back": {"is spent: false", "the campaign has"},
	}
	for _, bug := range planted.BadDayBugs {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			_, err := runDay(seed)
			var failure *sim.Failure
			if !errors.As(err, &failure) {
				t.Fatalf("runDay(%d) = %v; want a failure", seed, err)
			}
			for _, symptom := range symptoms[bug] {
				if !strings.Contains(errors.Join(failure.Errs...).Error(), symptom) {
					t.Errorf("seed %d does not fail with %q: %v", seed, symptom, failure.Errs[0])
				}
			}
		})
	}
}
