package acceptance

import (
	"encoding/csv"
	"maps"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

// A hold-out that has run from the start has every customer and every buyer in exactly one arm.
func TestLiftCountsEveryCustomer(t *testing.T) {
	tier.Require(t, tier.Full)
	t.Parallel()
	const groups = 4
	l := startReportLoad(t, groups)
	publishPolicy(t, l.dev, "actions", jsonObject{"half_value": "100", "hold_outs": []jsonObject{{"hold_out": "half", "share": "0.5"}}})
	l.openShop()
	for round := range reportRounds {
		l.playRound(round)
	}
	code, out := l.dev.RunCommand("report", "lift", "--where", "metric=buyers", "-o", "csv")
	reader := csv.NewReader(strings.NewReader(out))
	reader.Comment = 'w' // the warnings on standard error
	rows, err := reader.ReadAll()
	if code != 0 || err != nil || len(rows) < 3 {
		t.Fatalf("report lift = %d, %v: %s", code, err, out)
	}
	got := batchFigures{}
	for _, row := range rows[1:] {
		for name, cell := range map[string]string{"customers": row[5], "buyers": row[6]} {
			n, err := strconv.ParseFloat(cell, 64)
			if err != nil {
				t.Fatal(err)
			}
			got[name] += n
		}
	}
	all := newReconciler(t, l.dev, l.sent, groups).compare("repurchase", url.Values{"by": {"total"}}).Rows[0]
	if want := (batchFigures{"customers": all[0].(float64), "buyers": all[1].(float64)}); !maps.Equal(got, want) {
		t.Errorf("the arms add up to %v; want %v", got, want)
	}
}
