package activity

import (
	"cmp"
	"encoding/csv"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// row is one labelled reading of all beacons of the library floor in uci-ibeacon-rssi.
type row struct {
	at   time.Time
	cell string // column letter and row number
	zone string // blocks of 5 by 5 cells
	rssi []state.Decimal
}

// Zones over time, on data that a survey has not seen. The zones are the floor's 12
// blocks of 5 by 5 cells (columns A–E, F–J … and rows 1–5, 6–10, 11–15). The rows are
// sorted by time and cut into walks wherever a minute passes without one; a walk is
// never in two folds, so that no spot is tested with readings of the same minutes. Of
// the ten folds each is left out once: the survey is made of the other nine, the mean
// strength of each beacon in each cell, and each row left out is placed by it and the
// rows before it, none after it.
func TestZonesOverTime(t *testing.T) {
	rows := library(t)
	single, _ := crossValidate(rows, 0)
	over, baseline := crossValidate(rows, smoothingWindow)
	t.Logf("%d rows: strongest beacon %.3f, one reading %.3f, over time %.3f", len(rows), baseline, single, over)
	if over <= 0.75 {
		t.Errorf("zones over time: %.3f right; want more than 0.75", over)
	}
}

// folds deals walks out to ten folds, the longest first, each to the smallest.
func folds(rows []row) (of []int) {
	type walk struct{ from, to int }
	var walks []walk
	for from, i := 0, 1; i <= len(rows); i++ {
		if i == len(rows) || rows[i].at.Sub(rows[i-1].at) > time.Minute {
			walks = append(walks, walk{from, i})
			from = i
		}
	}
	slices.SortStableFunc(walks, func(a, b walk) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
	size := make([]int, 10)
	of = make([]int, len(rows))
	for _, w := range walks {
		least := slices.Index(size, slices.Min(size))
		size[least] += w.to - w.from
		for i := w.from; i < w.to; i++ {
			of[i] = least
		}
	}
	return of
}

// crossValidate is the share of rows whose zone is found, with what was heard up to
// memory before; and by the zone in which the strongest beacon is strongest most often.
func crossValidate(rows []row, memory state.Time) (right, baseline float64) {
	of := folds(rows)
	for fold := range 10 {
		survey, mostly := train(rows, of, fold)
		at := &site{survey: &survey}
		for _, b := range survey.Beacons {
			at.beacons = append(at.beacons, Beacon{Row: b})
		}
		var m Detector
		for i := range rows {
			if of[i] != fold {
				continue
			}
			if i == 0 || of[i-1] != fold || state.Time(rows[i].at.Sub(rows[i-1].at).Microseconds()) > memory {
				m = Detector{}
			}
			var heard []Reading
			for b, rssi := range rows[i].rssi {
				heard = append(heard, Reading{At: 1, Beacon: int64(b), RSSI: rssi})
			}
			if m.likeliestZone(at, heard) == rows[i].zone {
				right++
			}
			if mostly[strongestOf(&rows[i])] == rows[i].zone {
				baseline++
			}
		}
	}
	return right / float64(len(rows)), baseline / float64(len(rows))
}

func strongestOf(r *row) int { return slices.Index(r.rssi, slices.Max(r.rssi)) }

// train makes a survey of all folds but one.
func train(rows []row, of []int, without int) (reference.Survey, map[int]string) {
	type spot struct {
		sum  []state.Decimal
		n    state.Decimal
		zone string
	}
	spots, count := map[string]*spot{}, map[int]map[string]int{}
	for i, r := range rows {
		if of[i] == without {
			continue
		}
		s := spots[r.cell]
		if s == nil {
			s = &spot{sum: make([]state.Decimal, len(r.rssi)), zone: r.zone}
			spots[r.cell] = s
		}
		s.n++
		for b, rssi := range r.rssi {
			s.sum[b] += max(rssi, reference.Unheard)
		}
		b := strongestOf(&r)
		if count[b] == nil {
			count[b] = map[string]int{}
		}
		count[b][r.zone]++
	}
	var e event.Survey
	for _, s := range spots {
		measured := event.SurveySpot{Zone: s.zone}
		for b, sum := range s.sum {
			measured.Heard = append(measured.Heard, event.BeaconHeard{Beacon: "b" + strconv.Itoa(100+b), RSSI: sum / s.n})
		}
		e.Spots = append(e.Spots, measured)
	}
	mostly := map[int]string{}
	for b, zones := range count {
		for zone, n := range zones {
			if best := mostly[b]; n > zones[best] || n == zones[best] && zone < best {
				mostly[b] = zone
			}
		}
	}
	return reference.CompileSurvey(&e), mostly
}

func library(t *testing.T) (rows []row) {
	t.Helper()
	f, err := os.Open(dataset.Path(t, "uci-ibeacon-rssi/iBeacon_RSSI_Labeled.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	records, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	slices.Reverse(records[1:]) // the newest stands first
	for _, r := range records[1:] {
		at, err := time.Parse("1-2-2006 15:04:05", r[1])
		if err != nil {
			at, err = time.Parse("1-2-2006 15:04", r[1])
		}
		if err != nil {
			t.Fatal(err)
		}
		number, err := strconv.Atoi(r[0][1:])
		if err != nil {
			t.Fatal(err)
		}
		next := row{at: at, cell: r[0], zone: string(rune('a'+(r[0][0]-'A')/5)) + strconv.Itoa((number-1)/5)}
		for _, v := range r[2:] {
			dbm, err := strconv.Atoi(v)
			if err != nil {
				t.Fatal(err)
			}
			next.rssi = append(next.rssi, state.Decimal(dbm)*state.One)
		}
		rows = append(rows, next)
	}
	slices.SortStableFunc(rows, func(a, b row) int { return a.at.Compare(b.at) })
	return rows
}
