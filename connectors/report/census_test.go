package report

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"anabranch.dev/state"
)

// Each identifier has a brand of its own, so the report by brand shows which were counted. The home grows large on the way.
func TestMovingIdentifiersAreCountedOnceOrReported(t *testing.T) {
	s, q := openShop(t), Question{Measure: "customers", By: []string{"brand"}}
	const people = 24
	for i := range people {
		s.send("product.viewed", `"customer":[{"type":"cookie","value":"%[1]d"},{"type":"device","value":"%[1]d"}],"sku":"a","brand":"%[1]d"`, i)
	}
	apart, warned := s.copyStages(stageOfHomes, "identifier"), 0
	s.Slow(true)
	for i := range people {
		s.send("identity.linked", `"authenticated":true,"rule":"login","identifiers":[{"type":"account","value":"a"},{"type":"cookie","value":"%d"}]`, i)
		for more := true; more; {
			a := s.compute(s.copyStages(stageOfHomes, "identifier"), q)
			if warned += len(a.Warnings); len(a.Rows) != people && len(a.Warnings) == 0 {
				t.Fatalf("link %d: %d of %d are counted, without a warning", i, len(a.Rows), people)
			}
			var err error
			_, more, err = s.Deliver(func(n int) int { return i % 2 * (n - 1) })
			check(t, err)
		}
	}
	s.Slow(false)
	_, err := s.Step(state.Minute)
	check(t, err)
	joined := s.copyStages(stageOfHomes, "identifier")
	if a := s.compute(joined, q); len(a.Rows) != people || len(a.Warnings) > 0 || warned == 0 {
		t.Errorf("at rest: %d rows, warnings %q, and %d before; want %d, none and some", len(a.Rows), a.Warnings, warned, people)
	}
	maps.Copy(joined, apart) // as if their group had been read earlier
	if a := s.compute(joined, q); !strings.Contains(fmt.Sprint(a.Warnings), "counted twice: 48") {
		t.Errorf("with both homes of each identifier: warnings %q", a.Warnings)
	}
}
