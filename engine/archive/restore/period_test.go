package restore

import (
	"errors"
	"strings"
	"testing"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/state"
)

func TestChoosePeriod(t *testing.T) {
	first := &archive.Timeline{}
	restored := &archive.Timeline{Logs: []*archive.Log{{Spans: []archive.Span{{First: 1, Last: 9}}}}}
	c := &archive.Catalog{Timelines: []*archive.Timeline{first, restored}, Ranges: []*archive.Range{
		{Timeline: first, From: 10, To: 20, EndsInGap: true, Snapshots: []*archive.Snapshot{{Time: 10}}},
		{Timeline: first, From: 30, To: 40, Snapshots: []*archive.Snapshot{{Time: 30}}},
		{Timeline: restored, From: 50, To: 70, Snapshots: []*archive.Snapshot{{Time: 50}, {Time: 60}}},
		{Timeline: restored, From: 69, To: 70, Snapshots: []*archive.Snapshot{{Time: 69}}},
	}}
	for _, test := range []struct {
		start, to, snapshot state.Time
		refusal             string
	}{
		{snapshot: 50},
		{start: 65, to: 99, snapshot: 60},
		{start: 60, snapshot: 50},
		{start: 50, snapshot: 50},
		{start: 15, snapshot: 10},
		{start: 5, to: 15, snapshot: 10},
		{start: 2, to: 5, refusal: "begins at"},
		{to: 35, snapshot: 30},
		{start: 15, to: 35, refusal: "has a gap"},
		{start: 35, to: 55, refusal: "was restored"},
		{start: 25, refusal: "begins at"},
		{start: 80, refusal: "begins at"},
		{to: 5, refusal: "ends at"},
	} {
		_, got, err := choosePeriod(c, test.start, test.to)
		isChosen := err == nil && got.Time == test.snapshot
		isRefused := test.refusal != "" && errors.Is(err, backtest.ErrRefused) && strings.Contains(err.Error(), test.refusal)
		if !isChosen && !isRefused {
			t.Errorf("choosePeriod(%d, %d) = %+v, %v; want %+v", test.start, test.to, got, err, test)
		}
	}
}
