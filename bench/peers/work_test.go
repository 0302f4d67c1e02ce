package main

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestCheckDecisions(t *testing.T) {
	var records []*kgo.Record
	for i := range skus * locations {
		records = append(records, stockCount(i))
	}
	f, next := floor{available: map[string]*[locations]int{}}, newOrders(5)
	decided, err := f.applyRecords(append(records, next(), next(), next()))
	if err != nil {
		t.Fatal(err)
	}
	two := []decision{{decided[0].Value, time.Now()}, {decided[1].Value, time.Now()}}
	for third, want := range map[string]verdict{
		string(decided[2].Value):      {},
		string(decided[1].Value):      {missing: 1, doubled: 1},
		`{"order":"O2"`:               {missing: 1, malformed: 1},
		`{"order":"O3","lines":[{}]}`: {missing: 1, malformed: 1},
		`{"order":"O2","lines":[{}]}`: {backordered: 1},

		`{"order":"O2","lines":[{"parts":[{"quantity":1000},{"quantity":2}]}]}`: {oversold: 2},
	} {
		if got, _ := checkDecisions(append(slices.Clip(two), decision{[]byte(third), time.Now()}), 3); got != want {
			t.Errorf("checkDecisions(two good ones, %s) = %+v; want %+v", third, got, want)
		}
	}
}
