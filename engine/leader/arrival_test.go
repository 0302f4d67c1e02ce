package leader

import (
	"fmt"
	"testing"

	"anabranch.dev/state"
)

func TestArrivalsOfWrongTimestamps(t *testing.T) {
	const year, absent = 365 * 86400, 0
	for _, c := range []struct {
		name   string
		stamps []float64 // seconds; the outage lasts from 10 to 100
		want   string
	}{
		{"in order", []float64{20, 30, 30, 40}, "[20 30 30 40]"},
		{"jitter", []float64{20, 31, 30, 40}, "[20 31 31 40]"},
		{"a clock ahead", []float64{20, 90, 30, 40}, "[20 30 30 40]"},
		{"a clock behind", []float64{20, 30, 15, 15, 40}, "[20 30 30 30 40]"},
		{"late uploads outnumber the rest", []float64{50, -900, -800, -700}, "[50 50 50 50]"},
		{"all from before the outage", []float64{-900, -800, -700}, "[-900 -800 -700]"},
		{"an older backlog with one true timestamp", []float64{-900, -800, 50, -700, -600}, "[-900 -800 -700 -700 -600]"},
		{"next year", []float64{20, year, 30, year}, "[20 20 30 30]"},
		{"absent", []float64{20, absent, absent, absent, 30}, "[20 20 20 20 30]"},
		{"in the future before the last", []float64{20, 130, 30}, "[20 30 30]"},
		{"slightly in the future", []float64{20, 130}, "[20 100]"},
	} {
		a, pieces := arrivals{resumed: sec(10)}, make([]piece, len(c.stamps))
		for i, stamp := range c.stamps {
			if stamp != absent {
				pieces[i].claimed = a.claimOf(&decodedRecord{produced: sec(stamp)}, sec(10), sec(100))
			}
		}
		a.estimate(pieces, 0, sec(100))
		var got []state.Time
		for _, p := range pieces {
			got = append(got, (p.came-sec(0))/state.Second)
		}
		if text := fmt.Sprintf("%d", got); text != c.want {
			t.Errorf("%s: arrivals of %v = %s; want %s", c.name, c.stamps, text, c.want)
		}
	}
}

func TestEventTimeStandsInForWildTimestamp(t *testing.T) {
	var a arrivals
	if got := a.claimOf(&decodedRecord{produced: 1, time: sec(20)}, 40*state.Day, sec(100)); got != sec(20) {
		t.Errorf("claim = %v; want the event time %v", got, sec(20))
	}
}
