package main

import (
	"math"
	"path/filepath"
	"testing"

	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
)

func TestForecastsHoldOnEveryMonth(t *testing.T) {
	tier.Require(t, tier.Full) // sells a year's baskets
	data, err := readSales(filepath.Join(dataset.Path(t, "uci-online-retail"), "online_retail.csv.gz"), "2011-06")
	if err != nil {
		t.Fatal(err)
	}
	months, err := measureMonths(data)
	if err != nil || len(months) < 5 {
		t.Fatalf("measureMonths = %d months, %v; want June to October", len(months), err)
	}
	for _, m := range months {
		if math.Abs(m.expected-m.buyers) > m.buyers/5 {
			t.Errorf("%s: expected buyers = %.0f; want within a fifth of %.0f", m.start.Month(), m.expected, m.buyers)
		}
		if score, base := m.scoreBrier(); score >= base {
			t.Errorf("%s: Brier score = %.4f; want less than the base rate's %.4f", m.start.Month(), score, base)
		}
	}
}
