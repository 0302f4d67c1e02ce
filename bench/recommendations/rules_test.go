package main

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/app/fit/neighbours"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
)

// To take only seconds, the shop sees the past of a third of the customers, and the test judges those.
func TestRecommendationsBeatSimpleRules(t *testing.T) {
	tier.Require(t, tier.Full)
	data, err := readSales(dataset.Path(t, "uci-online-retail/online_retail.csv.gz"), "2011-09")
	if err != nil {
		t.Fatal(err)
	}
	isLeftOut := func(b neighbours.Basket) bool { return strings.TrimRight(b.Customer, "012") == b.Customer }
	data.later = slices.DeleteFunc(data.later, isLeftOut)
	s, err := openShop(&sales{start: data.start, past: slices.DeleteFunc(slices.Clone(data.past), isLeftOut)}, neighbours.Fit(data.past), "")
	if err != nil {
		t.Fatal(err)
	}
	results, err := compareRules(s, data)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range results[1:] {
		if r.hits >= results[0].hits {
			t.Errorf("%s: %d hits; want fewer than the %d of the recommendations", r.rule, r.hits, results[0].hits)
		}
	}
	data.past = slices.DeleteFunc(data.past, isLeftOut)
	_, all, err := measureChances(s, data)
	if score, base := all.scoreBrier(); err != nil || !(score < base) {
		t.Errorf("Brier score = %.4f, %v; want below the base rate's %.4f", score, err, base)
	}
}
