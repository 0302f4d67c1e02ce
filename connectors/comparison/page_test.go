package comparison

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

func TestPageOfALargeChainKeepsTextAsText(t *testing.T) {
	const text = `"><script>`
	side := DifferenceSide{Summary: text, Actions: []ExplainedAction{{Rule: text}},
		Attempts: []ExplainedAttempt{{Because: text, Places: []ExplainedPlace{{Location: text}}, Lines: []ExplainedLine{{SKU: text}}}}}
	r := &Result{PricedBy: text, Warnings: []string{text}}
	for i, cost := range []Amount{"1200.50", "900"} {
		run := Run{Name: text, Money: []Money{{Currency: "EUR", Cost: cost, CostOverTime: []Amount{cost}}},
			Actions: &ActionCounts{ByAction: map[string]int64{text: 1}}, Differences: []Difference{{Order: text, History: side, Trial: side}}}
		for place := range 2000 {
			run.Places = append(run.Places, PlaceLoad{Location: fmt.Sprint("store-", place), Parcels: int64(i * place)})
		}
		r.Runs = append(r.Runs, run)
	}
	encoded, err := r.MarshalHTML()
	if err != nil || len(encoded) > 400<<10 {
		t.Fatalf("MarshalHTML = %d bytes, %v; want at most 400 KiB", len(encoded), err)
	}
	for part, want := range map[string]int{"<script": 0, "://": 0, "NaN": 0, "ZgotmplZ": 0, ">store-1999<": 2, ">store-0<": 1, "<polyline": 2, ">-300.50<": 1} {
		if got := strings.Count(string(encoded), part); got != want {
			t.Errorf("the page has %q %d times; want %d", part, got, want)
		}
	}
}

func TestFigureTexts(t *testing.T) {
	for want, f := range map[string]Figure{
		"1,234,567.00 -50.00 %": {format: asMoney, Values: []float64{2469134, 1234567}},
		"95.50 % +5.50 points":  {format: asRate, Values: []float64{0.9, 0.955}},
		"- ":                    {format: asRate, Values: []float64{1, math.NaN()}},
		"100 new":               {Values: []float64{0, 100}},
		"0.25 ":                 {Values: []float64{0.25, 0.25}},
	} {
		if got := f.Text(1) + " " + f.Change(1); got != want {
			t.Errorf("texts of %v = %q; want %q", f.Values, got, want)
		}
	}
}
